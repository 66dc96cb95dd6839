package dev.dispatch.engine.model.state;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;

/** The unknown fields, aliases, naming mismatches and lost values that one read of a state has found, at any depth. */
final class ReadReport {
    private final Set<String> unknown = new HashSet<>();
    private final Map<String, Set<String>> namesByAlias = new HashMap<>();
    private @Nullable String namingMismatch;

    /** Each loss, with the field that first had it. Most reads have none, and allocate no map. */
    private Map<String, String> losses = Map.of();

    static ReadReport of(DeserializationContext context) {
        // A deserializer of the application may start a read of its own
        return context.getAttribute(ReadReport.class) instanceof ReadReport report ? report : new ReadReport();
    }

    boolean hasUnknown() {
        return !unknown.isEmpty();
    }

    Set<String> unknown() {
        return unknown;
    }

    boolean isUnknown(String field) {
        return unknown.contains(field);
    }

    void addUnknown(String field) {
        unknown.add(field);
    }

    void addAlias(String alias, String name) {
        namesByAlias.computeIfAbsent(alias, key -> new HashSet<>()).add(name);
    }

    Set<String> namesOf(String alias) {
        return namesByAlias.getOrDefault(alias, Set.of());
    }

    void addNamingMismatch(String reason) {
        if (namingMismatch == null) {
            namingMismatch = reason;
        }
    }

    @Nullable
    String namingMismatch() {
        return namingMismatch;
    }

    void addLoss(String loss, String field) {
        if (losses.isEmpty()) {
            losses = new LinkedHashMap<>();
        }
        losses.putIfAbsent(loss, field);
    }

    boolean hasLoss() {
        return !losses.isEmpty();
    }

    /** Describes the first loss that the other report lacks; null if there is none. */
    @Nullable
    String lossBeyond(ReadReport other) {
        return losses.entrySet().stream()
                .filter(loss -> !other.losses.containsKey(loss.getKey()))
                .map(loss -> loss.getValue() + loss.getKey())
                .findFirst()
                .orElse(null);
    }

    boolean needsNameCheck() {
        return hasUnknown() || namingMismatch != null;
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
            of(context).addUnknown(name);
            json.skipChildren();
            return true;
        }
    }
}
