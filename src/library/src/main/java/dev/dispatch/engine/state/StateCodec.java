package dev.dispatch.engine.state;

import dev.dispatch.engine.state.check.ComparedFields;
import dev.dispatch.engine.state.check.ProvenStates;
import dev.dispatch.engine.state.check.Refusals;
import dev.dispatch.engine.state.check.RoundTripCheck;
import dev.dispatch.engine.state.check.RoundTripDifference;
import dev.dispatch.engine.state.exact.CustomMapping;
import dev.dispatch.engine.state.exact.ExactDecimals;
import dev.dispatch.engine.state.exact.ExactMapper;
import dev.dispatch.engine.state.exact.ReadReport;
import dev.dispatch.engine.state.unknown.UnknownFields;
import dev.dispatch.worker.Workers;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;

/**
 * Writes the states of a kind as JSON. A state comes back equal, or writing it fails. A stored value is read exactly,
 * or reading it fails. Fields that only another version of the application knows stay as they are. Thread-safe.
 *
 * <p>Stored states and users' SQL depend on the field names of the application's mapper. But a mapper that suits a REST
 * API may round, drop zones or omit empty values. So the codec overrides such settings, and reads a state back to check
 * it, unless that state is {@linkplain ProvenStates proven}.
 */
public final class StateCodec<S> {
    private static final Pattern LINE_BREAK = Pattern.compile("\\s*\\R\\s*");

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /** A state that was read, with what {@link #write(Object, Decoded)} must keep of its JSON. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Decoded<S>(S state, byte[] json, ReadReport report) {}

    /** What errors call the values, such as "state". */
    private final String noun;

    private final Class<?> type;
    private final ComparedFields fields = new ComparedFields();
    private final OtherVersions otherVersions = new OtherVersions();
    private final SingletonSupplier<String> fingerprint;
    private final RoundTripCheck comparison;
    private final ProvenStates proven;
    private final Refusals refusals;
    private final ObjectWriter exactWriter;
    private final SingletonSupplier<ObjectWriter> applicationWriter;
    private final SingletonSupplier<ObjectWriter> filteringWriter;
    private final ObjectReader reader;
    private final ObjectMapper exact;

    /** Checks the names of every object, which is too slow for every read. */
    private final SingletonSupplier<ObjectReader> nameCheckingReader;

    /** Takes the names of fields, the serializers and the modules from the application's mapper. */
    public StateCodec(ObjectMapper mapper, JavaType type) {
        this(mapper, type, false);
    }

    StateCodec(ObjectMapper mapper, JavaType type, boolean isMessage) {
        this.noun = isMessage ? "message" : "state";
        CustomMapping custom = new CustomMapping(mapper);
        ExactMapper mappers = new ExactMapper(type, fields, custom, !isMessage);
        this.exact = mappers.from(mapper, false);
        this.proven = new ProvenStates(exact, custom);
        this.type = type.getRawClass();
        this.fingerprint = SingletonSupplier.of(() -> TypeFingerprint.of(mapper.deserializationConfig(), type));
        this.comparison = new RoundTripCheck(fields, exact);
        this.refusals = new Refusals(mapper);
        this.exactWriter = exact.writerFor(type);
        // Lazy, because for @JsonInclude(NON_DEFAULT) its serializer creates an instance of the class
        this.applicationWriter =
                SingletonSupplier.of(() -> mapper.writerFor(type).without(SerializationFeature.INDENT_OUTPUT));
        this.filteringWriter = SingletonSupplier.of(
                () -> mappers.from(ComputedGetterFilter.addTo(mapper), false).writerFor(type));
        this.reader = exact.readerFor(type);
        this.nameCheckingReader =
                SingletonSupplier.of(() -> mappers.from(mapper, true).readerFor(type));
    }

    /** A text that differs between two versions of the application if their states have different fields. */
    public String fingerprint() {
        return fingerprint.obtain();
    }

    /** The mapper that writes the stored JSON. */
    public ObjectMapper mapper() {
        return exact;
    }

    public JavaType javaType() {
        return reader.getValueType();
    }

    public OtherVersions otherVersions() {
        return otherVersions;
    }

    /**
     * Reads a stored state. Throws an {@link IllegalStateException} if the JSON does not fit the type, or spells its
     * fields in another way.
     */
    public Decoded<S> read(byte[] json) {
        ReadReport report = new ReadReport();
        S state;
        try {
            state = parse(reader, json, report);
        } catch (RuntimeException e) {
            String namingMismatch = namingMismatch(json);
            throw new IllegalStateException(
                    namingMismatch != null ? namingMismatch : cannotRead(Refusals.ofRead(e)), e);
        }
        String namingMismatch = report.needsNameCheck() ? namingMismatch(json) : null;
        if (namingMismatch != null) {
            throw new IllegalStateException(namingMismatch);
        }
        String loss = report.hasLoss() ? report.lossBeyond(reportOfOwnJson(state)) : null;
        if (loss != null) {
            throw new IllegalStateException(cannotRead(loss));
        }
        return new Decoded<>(state, json, report);
    }

    private S parse(ObjectReader reader, byte[] json, ReadReport report) {
        try (JsonParser parser = ExactDecimals.parser(JsonBuffers.parser(reader, json))) {
            return report.during(() -> reader.readValue(parser));
        }
    }

    /** Writes a state. Throws an {@link IllegalArgumentException} if it would not come back as it is. */
    public byte[] write(S state) {
        return writeChecked(state, null, true);
    }

    /**
     * Writes a new state, and carries over the unknown fields of the state {@code before}.
     *
     * @throws UnplacedFieldsException if it cannot tell where such a field belongs
     */
    public byte[] write(S state, Decoded<S> before) {
        return writeChecked(state, before.report.hasUnknown() || before.report.hasDefaults() ? before : null, true);
    }

    /** {@code isStored} is false if the JSON only serves a comparison. */
    private byte[] writeChecked(S state, @Nullable Decoded<S> before, boolean isStored) {
        try {
            return writeChecked(exactWriter, state, before, isStored);
        } catch (IllegalArgumentException refusal) {
            // A deserializer or setter of the application may accept only what the application's mapper writes
            try {
                return writeChecked(applicationWriter.obtain(), state, before, isStored);
            } catch (IllegalArgumentException e) {
                refusal.addSuppressed(e);
                throw refusal;
            }
        }
    }

    /** Writes the JSON, reads it back, and compares that copy with the state. */
    private byte[] writeChecked(ObjectWriter writer, S state, @Nullable Decoded<S> before, boolean isStored) {
        byte[] json;
        Set<String> unplaced = Set.of();
        try {
            if (before == null) {
                json = JsonBuffers.write(writer, state);
            } else {
                UnknownFields unknown = new UnknownFields(writer, before.report);
                // The turn may have changed the former state in place, so that state is read again
                json = unknown.carryOver(before.json, parse(reader, before.json, new ReadReport()), state);
                unplaced = unknown.unplaced();
            }
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    cannotKeep("it cannot be written: %s. Mend that field or getter, or mark it with @JsonIgnore"
                            .formatted(Refusals.reason(e))),
                    e);
        }
        boolean isProvable = before == null && isStored && writer.equals(exactWriter);
        if (isProvable && proven.contains(state, json)) {
            return json;
        }
        RoundTripDifference difference;
        try {
            difference = comparison.between(state, parse(reader, json, new ReadReport()), isStored ? json : null);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(cannotKeep("it cannot be read back: " + refusals.ofReadBack(e)), e);
        }
        if (difference != null) {
            throw new IllegalArgumentException(cannotKeep(refusals.ofDifference(difference)));
        }
        if (!unplaced.isEmpty()) {
            throw new UnplacedFieldsException(unplaced, json);
        }
        if (isProvable) {
            proven.add(state);
        }
        return json;
    }

    /**
     * Whether the JSON has this state, perhaps with the elements of a set in another order. False if it cannot be read.
     */
    public boolean isEqual(S state, byte[] json) {
        try {
            S other = read(json).state();
            // Both ways, as a comparison allows a copy to have a coarser time
            return comparison.between(state, other, null) == null && comparison.between(other, state, null) == null;
        } catch (IllegalStateException unreadable) {
            return false;
        }
    }

    /**
     * Reads JSON that a person has edited. Throws an {@link IllegalArgumentException} if it does not fit the type, or
     * if a part of it would be lost.
     */
    public Decoded<S> readEdited(byte[] json, byte[] before) {
        EditedJson edit = new EditedJson(json);
        Decoded<S> edited;
        try {
            edited = read(json);
        } catch (IllegalStateException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        String loss = edit.findLoss(edited.report, before, write(edited.state));
        if (loss != null) {
            throw new IllegalArgumentException(cannotKeep(loss));
        }
        return edited;
    }

    // JSON that another version of the application has written

    /**
     * Returns the names of the fields that the JSON had, at any depth, and that only another version of the application
     * knows.
     */
    List<String> unknownFields(Decoded<S> decoded) {
        if (!decoded.report.hasUnknown()) {
            return List.of();
        }
        Set<String> own = reportOfOwnJson(decoded.state).unknown();
        return decoded.report.unknown().stream()
                .filter(field -> !own.contains(field))
                .toList();
    }

    /** Reports what only seems to come from another version, because the serializers of this version write it, too. */
    private ReadReport reportOfOwnJson(S state) {
        ReadReport report = new ReadReport();
        try {
            var _ = parse(reader, writeChecked(state, null, false), report);
        } catch (IllegalArgumentException | JacksonException e) {
            // This version cannot have written the state, so the caller reports all that it has found
        }
        return report;
    }

    /**
     * Returns the line with which {@link #read} refuses a state of another naming strategy, or null for any other JSON.
     */
    public @Nullable String namingMismatch(byte[] json) {
        String namingMismatch = inspect(json).namingMismatch();
        return namingMismatch == null ? null : cannotRead(namingMismatch);
    }

    /** Reports all that it can find out, even if a constructor throws. */
    ReadReport inspect(byte[] json) {
        ReadReport report = new ReadReport();
        try {
            var _ = parse(nameCheckingReader.obtain(), json, report);
        } catch (RuntimeException e) {
            // The names were checked before a constructor could miss a value. Other failures are for read to report
        }
        return report;
    }

    // Messages

    /** Writes a message without what only its getters compute, unless it then would not come back as it is. */
    byte[] writeWithoutComputed(S message) {
        byte[] filtered;
        try {
            filtered = writeChecked(filteringWriter.obtain(), message, null, true);
        } catch (IllegalArgumentException refusal) {
            return write(message); // a deserializer of the application may need a computed field
        }
        // The check does not see an excluded field, whose value may travel through a getter
        return fields.skipsFields() && needsGetters(message, filtered) ? write(message) : filtered;
    }

    private boolean needsGetters(S message, byte[] filtered) {
        return ComputedGetterFilter.losesData(
                withGetters(() -> message), filtered, json -> withGetters(() -> parse(reader, json, new ReadReport())));
    }

    /** Returns an empty array if a getter throws. That is no error, because the message need not store that getter. */
    private byte[] withGetters(Supplier<S> message) {
        try {
            return JsonBuffers.write(exactWriter, message.get());
        } catch (JacksonException e) {
            log.debug("Cannot copy the message {} with its getters", type.getSimpleName(), e);
            return new byte[0];
        }
    }

    // The texts of errors

    private String cannotRead(String reason) {
        return oneLine("Cannot read the %s as %s: %s".formatted(noun, type.getSimpleName(), reason));
    }

    private String cannotKeep(String reason) {
        return oneLine("Cannot keep the %s %s: %s".formatted(noun, type.getSimpleName(), reason));
    }

    private static String oneLine(String text) {
        return LINE_BREAK.matcher(text).replaceAll(" ");
    }
}
