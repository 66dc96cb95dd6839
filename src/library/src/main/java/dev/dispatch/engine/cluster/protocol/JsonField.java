package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.grid.roster.FieldValue;
import dev.dispatch.grid.roster.StateField;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Finds one value in the JSON of a state. A roster runs no code of the application, so the caller of a query describes
 * the field by this record.
 *
 * @param path the objects that lead to the field, and then the field itself
 * @param constants of an enum, in their order
 */
public record JsonField(List<Names> path, Type type, List<Names> constants) implements StateField {

    /** The application's own mapper may have written longer values than Jackson reads by default. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .build())
            .build();

    /** The spellings of a field or of a constant, with those that earlier versions of the application have stored. */
    public record Names(List<String> all) {}

    /** What the JSON alone does not say about a value. */
    public enum Type {
        PLAIN,
        /** A state from before the field existed has the value 0 or false. */
        PRIMITIVE,
        INSTANT,
        DURATION
    }

    @Override
    public FieldValue valueIn(Record entry) {
        return valueIn(((WorkerEntry) entry).state());
    }

    /** Stops at the field, so a field near the start of a large state is cheap. */
    public FieldValue valueIn(byte[] state) {
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), state)) {
            json.nextToken();
            for (int depth = 0; depth < path.size(); depth++) {
                if (!json.hasToken(JsonToken.START_OBJECT)) {
                    return FieldValue.NULL;
                }
                if (!enter(json, path.get(depth).all())) {
                    return depth == path.size() - 1 ? absent() : FieldValue.NULL;
                }
            }
            return read(json);
        }
    }

    /** Reads the JSON of a single value of this field. */
    public FieldValue parse(byte[] value) {
        return new JsonField(List.of(), type, constants).valueIn(value);
    }

    /** Moves to the value of a property, and returns false if the present object has none of these names. */
    private static boolean enter(JsonParser json, List<String> names) {
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            json.nextToken();
            if (names.contains(name)) {
                return true;
            }
            json.skipChildren();
        }
        return false;
    }

    private FieldValue absent() {
        return type == Type.PRIMITIVE ? FieldValue.of(0) : FieldValue.NULL;
    }

    private FieldValue read(JsonParser json) {
        return switch (json.currentToken()) {
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new FieldValue(json.getDecimalValue(), null);
            case VALUE_TRUE -> FieldValue.of(1);
            case VALUE_FALSE -> FieldValue.of(0);
            case VALUE_STRING -> read(json.getString());
            default -> absent();
        };
    }

    private FieldValue read(String text) {
        try {
            if (type == Type.INSTANT) {
                Instant time = ZonedDateTime.parse(text).toInstant();
                return FieldValue.of(time.getEpochSecond(), time.getNano());
            }
            if (type == Type.DURATION) {
                Duration duration = Duration.parse(text);
                return FieldValue.of(duration.getSeconds(), duration.getNano());
            }
        } catch (DateTimeException e) {
            return new FieldValue(null, text); // another version has written it, like a constant that is unknown here
        }
        for (int ordinal = 0; ordinal < constants.size(); ordinal++) {
            if (constants.get(ordinal).all().contains(text)) {
                return FieldValue.of(ordinal);
            }
        }
        return new FieldValue(null, text);
    }
}
