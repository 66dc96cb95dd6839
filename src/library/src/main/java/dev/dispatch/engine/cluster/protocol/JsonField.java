package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.shard.query.FieldValue;
import dev.dispatch.engine.shard.query.StateField;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Finds one value in the JSON of a state. A shard runs no code of the application, so the caller of a query describes
 * the field by this record.
 *
 * @param path the objects that lead to the field, and then the field itself
 * @param endsInKeys whether the last step stands for keys of maps. Each of its dots leads into an object, or is part of
 *     a key
 * @param constants of an enum, in their order
 * @param ifAbsent the value in a state from before the field existed
 */
public record JsonField(List<Names> path, boolean endsInKeys, Type type, List<Names> constants, FieldValue ifAbsent)
        implements StateField {

    /** The application's own mapper may have written longer values than Jackson reads by default. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .build())
            .build();

    /** Larger than each finite double. */
    private static final BigDecimal INFINITY = BigDecimal.ONE.scaleByPowerOfTen(400);

    /** The spellings of a field or of a constant, with those that earlier versions of the application have stored. */
    public record Names(List<String> all) {}

    /** What a string in the JSON stands for. */
    public enum Type {
        TEXT,
        NUMBER,
        INSTANT,
        ZONED_TIME,
        LOCAL_DATE_TIME,
        LOCAL_DATE,
        DURATION
    }

    /** Stops at the field, so a field near the start of a large state is cheap. */
    @Override
    public FieldValue valueIn(byte[] state) {
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), state)) {
            json.nextToken();
            return path.isEmpty()
                    ? read(json)
                    : Objects.requireNonNullElse(find(json, 0, path.getFirst().all()), FieldValue.NULL);
        }
    }

    /** Reads the JSON of a single value of this field. */
    public FieldValue parse(byte[] value) {
        return new JsonField(List.of(), false, type, constants, FieldValue.NULL).valueIn(value);
    }

    /** Looks for a step of the path in the present value. Returns null at the end of the value if it lacks the step. */
    private @Nullable FieldValue find(JsonParser json, int depth, List<String> step) {
        if (!json.hasToken(JsonToken.START_OBJECT)) {
            json.skipChildren();
            return null;
        }
        boolean isLast = depth == path.size() - 1;
        String keys = step.getFirst();
        boolean hasDots = isLast && endsInKeys && keys.contains(".");
        FieldValue found = isLast && !ifAbsent.equals(FieldValue.NULL) ? ifAbsent : null;
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            json.nextToken();
            if (step.contains(name)) {
                found = isLast
                        ? read(json)
                        : find(json, depth + 1, path.get(depth + 1).all());
                if (!hasDots) {
                    return found;
                }
            } else if (hasDots && keys.startsWith(name + ".")) {
                FieldValue nested = find(json, depth, List.of(keys.substring(name.length() + 1)));
                if (nested != null) {
                    return nested; // it wins over a key with dots
                }
            }
            json.skipChildren();
        }
        return found;
    }

    private FieldValue read(JsonParser json) {
        JsonToken token = json.currentToken();
        if (token.isStructStart()) {
            return FieldValue.COMPOSITE;
        }
        if (token == JsonToken.VALUE_NULL) {
            return ifAbsent;
        }
        for (int ordinal = 0; ordinal < constants.size(); ordinal++) {
            if (constants.get(ordinal).all().contains(json.getString())) {
                return FieldValue.of(ordinal);
            }
        }
        if (token.isBoolean()) {
            return json.getBooleanValue() ? FieldValue.TRUE : FieldValue.FALSE;
        }
        // A number that is no known constant must not pass for an ordinal
        return token.isNumeric() && constants.isEmpty()
                ? new FieldValue(json.getDecimalValue(), null)
                : read(json.getString());
    }

    private FieldValue read(String text) {
        try {
            return switch (type) {
                case TEXT -> new FieldValue(null, text);
                case NUMBER -> new FieldValue(number(text), null);
                case INSTANT -> of(Instant.parse(text));
                case ZONED_TIME -> of(ZonedDateTime.parse(text).toInstant());
                case LOCAL_DATE_TIME -> of(LocalDateTime.parse(text).toInstant(ZoneOffset.UTC));
                case LOCAL_DATE -> FieldValue.of(LocalDate.parse(text).toEpochDay());
                case DURATION -> of(Duration.parse(text));
            };
        } catch (DateTimeException | NumberFormatException e) {
            return new FieldValue(null, text); // for example NaN, or a time in a format of the application
        }
    }

    private static BigDecimal number(String text) {
        return switch (text) {
            case "Infinity" -> INFINITY;
            case "-Infinity" -> INFINITY.negate();
            default -> new BigDecimal(text);
        };
    }

    private static FieldValue of(Instant time) {
        return FieldValue.of(time.getEpochSecond(), time.getNano());
    }

    private static FieldValue of(Duration duration) {
        return FieldValue.of(duration.getSeconds(), duration.getNano());
    }
}
