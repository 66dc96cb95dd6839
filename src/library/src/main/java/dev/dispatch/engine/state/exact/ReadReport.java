package dev.dispatch.engine.state.exact;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;

/**
 * The unknown fields, aliases, defaults, naming mismatches and lost values that one read of a state has found, at any
 * depth.
 */
public final class ReadReport {
    /** An attribute of Jackson's context would cost a copy of the reader and of its configuration for each read. */
    private static final ScopedValue<ReadReport> CURRENT = ScopedValue.newInstance();

    private static final int LONGEST_TEXT = 80;

    // Most reads find nothing, and allocate no collection
    private Set<String> unknown = Set.of();
    private Map<String, Set<String>> namesByAlias = Map.of();

    /** For the text of each stored value that was read as a default, the texts of those defaults. */
    private Map<String, Set<String>> defaults = Map.of();

    private int defaultCount;

    /** Each loss, with the field that first had it. */
    private Map<String, String> losses = Map.of();

    private @Nullable String namingMismatch;

    /** Runs a read, whose deserializers add their findings to this report. */
    public <S> S during(Supplier<S> read) {
        return ScopedValue.where(CURRENT, this).call(read::get);
    }

    /** The report of the read in the calling thread. Outside of such a read, nobody asks for the findings. */
    static ReadReport current() {
        return CURRENT.isBound() ? CURRENT.get() : new ReadReport();
    }

    public boolean hasUnknown() {
        return !unknown.isEmpty();
    }

    public Set<String> unknown() {
        return unknown;
    }

    public boolean isUnknown(String field) {
        return unknown.contains(field);
    }

    void addUnknown(String field) {
        unknown = unknown.isEmpty() ? new HashSet<>() : unknown;
        unknown.add(field);
    }

    void addAlias(String alias, String name) {
        namesByAlias = namesByAlias.isEmpty() ? new HashMap<>() : namesByAlias;
        namesByAlias.computeIfAbsent(alias, key -> new HashSet<>()).add(name);
    }

    public Set<String> namesOf(String alias) {
        return namesByAlias.getOrDefault(alias, Set.of());
    }

    void addDefault(String stored, String written) {
        defaults = defaults.isEmpty() ? new HashMap<>() : defaults;
        defaults.computeIfAbsent(stored, key -> new HashSet<>()).add(written);
        defaultCount += written.equals("null") ? 0 : 1;
    }

    public boolean hasDefaults() {
        return !defaults.isEmpty();
    }

    /** How many values were read as a default so far. Null does not count, because a collection may skip it. */
    int defaultCount() {
        return defaultCount;
    }

    public Set<String> readAsDefaults() {
        return defaults.keySet();
    }

    public Set<String> defaultsOf(String stored) {
        return defaults.getOrDefault(stored, Set.of());
    }

    public boolean isReadAsDefault(JsonNode stored, JsonNode written) {
        return hasDefaults()
                && stored.isValueNode()
                && written.isValueNode()
                && defaultsOf(JsonTrees.text(stored)).contains(JsonTrees.text(written));
    }

    void addNamingMismatch(String reason) {
        if (namingMismatch == null) {
            namingMismatch = reason;
        }
    }

    public @Nullable String namingMismatch() {
        return namingMismatch;
    }

    void addLoss(String loss, String field) {
        losses = losses.isEmpty() ? new LinkedHashMap<>() : losses;
        losses.putIfAbsent(loss, field);
    }

    public boolean hasLoss() {
        return !losses.isEmpty();
    }

    /** Describes the first loss that the other report lacks; null if there is none. */
    public @Nullable String lossBeyond(ReadReport other) {
        return losses.entrySet().stream()
                .filter(loss -> !other.losses.containsKey(loss.getKey()))
                .map(loss -> loss.getValue() + loss.getKey())
                .findFirst()
                .orElse(null);
    }

    public boolean needsNameCheck() {
        return hasUnknown() || namingMismatch != null;
    }

    /** Abbreviates a text for a message, and drops the dot before the first field of a path. */
    public static String shorten(String text) {
        String shown = text.startsWith(".") ? text.substring(1) : text;
        return shown.codePointCount(0, shown.length()) <= LONGEST_TEXT
                ? shown
                : shown.substring(0, shown.offsetByCodePoints(0, LONGEST_TEXT)) + "...";
    }

    /** Notes the fields that no deserializer consumes. */
    static final class Handler extends DeserializationProblemHandler {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context,
                JsonParser json,
                ValueDeserializer<?> deserializer,
                Object bean,
                String name) {
            current().addUnknown(name);
            json.skipChildren();
            return true;
        }
    }
}
