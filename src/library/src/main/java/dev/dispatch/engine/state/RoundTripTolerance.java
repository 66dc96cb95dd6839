package dev.dispatch.engine.state;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/**
 * The changes of a value that are not refused, because they are harmless or the application has asked for them.
 * {@link ExactMapper} never truncates a time or changes a scale, so only a format or serializer of the application
 * does.
 */
@SuppressWarnings("JavaUtilDate") // states may have them
final class RoundTripTolerance {
    private static final Set<Object> EMPTY = Set.of(
            "",
            Optional.empty(),
            OptionalInt.empty(),
            OptionalLong.empty(),
            OptionalDouble.empty(),
            NullNode.getInstance());
    private static final Set<Class<?>> NUMBERS = Set.of(
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            BigInteger.class,
            Float.class,
            Double.class,
            BigDecimal.class);

    private RoundTripTolerance() {}

    static boolean allows(@Nullable Object value, @Nullable Object copy) {
        if (value == null || copy == null) {
            return copy != null && isEmpty(copy);
        }
        if (value instanceof JsonNode tree && copy instanceof JsonNode other) {
            return tree.equals(RoundTripTolerance::compareLeaves, other);
        }
        if (value instanceof Number number && copy instanceof Number other) {
            return (other instanceof BigDecimal || !(number instanceof BigDecimal)) && isSameAmount(number, other);
        }
        if (value instanceof Calendar time && copy instanceof Calendar other) {
            return time.toInstant().equals(other.toInstant())
                    && time.getTimeZone().hasSameRules(other.getTimeZone());
        }
        if (value instanceof Date date && copy instanceof Date other) {
            return isTruncated(date, other);
        }
        return value.getClass() == copy.getClass() && isTruncatedTime(value, copy);
    }

    /** Jackson reads a null as an empty {@code Optional}, and as any empty value with {@code Nulls.AS_EMPTY}. */
    private static boolean isEmpty(Object copy) {
        return copy instanceof Collection<?> elements
                ? elements.isEmpty()
                : copy instanceof Map<?, ?> map
                        ? map.isEmpty()
                        : copy instanceof AtomicReference<?> reference ? reference.get() == null : EMPTY.contains(copy);
    }

    private static int compareLeaves(JsonNode leaf, JsonNode other) {
        return leaf.equals(other)
                        || (leaf.isNumber()
                                && other.isNumber()
                                && isSameAmount(leaf.numberValue(), other.numberValue()))
                ? 0
                : 1;
    }

    private static boolean isSameAmount(Number number, Number other) {
        return NUMBERS.contains(number.getClass())
                && NUMBERS.contains(other.getClass())
                && ExactNumbers.isSameAmount(number.toString(), other.toString());
    }

    private static boolean isTruncated(Date date, Date copy) {
        long lost = date.getTime() - copy.getTime();
        if (lost == 0) {
            return date.compareTo(copy) == 0; // Jackson drops the microseconds of a Timestamp
        }
        // A day begins at a quarter of an hour in every zone, and lasts up to 25 hours
        boolean isDay = lost >= 0
                && lost < Duration.ofHours(25).toMillis()
                && copy.getTime() % Duration.ofMinutes(15).toMillis() == 0;
        return isDay || isTruncatedTime(Instant.ofEpochMilli(date.getTime()), Instant.ofEpochMilli(copy.getTime()));
    }

    private static boolean isTruncatedTime(Object value, Object copy) {
        if (value instanceof ZonedDateTime time) {
            return isTruncated(unit -> time.truncatedTo(unit).toInstant(), ((ZonedDateTime) copy).toInstant());
        }
        if (value instanceof OffsetDateTime time) {
            return isTruncated(unit -> time.truncatedTo(unit).toInstant(), ((OffsetDateTime) copy).toInstant());
        }
        return (value instanceof Instant instant && isTruncated(instant::truncatedTo, copy))
                || (value instanceof LocalDateTime dateTime && isTruncated(dateTime::truncatedTo, copy))
                || (value instanceof LocalTime time && isTruncated(time::truncatedTo, copy))
                || (value instanceof OffsetTime offsetTime && isTruncated(offsetTime::truncatedTo, copy))
                || (value instanceof Duration duration && isTruncated(duration::truncatedTo, copy));
    }

    private static boolean isTruncated(Function<ChronoUnit, Object> truncate, Object copy) {
        return Stream.of(
                        ChronoUnit.NANOS,
                        ChronoUnit.MICROS,
                        ChronoUnit.MILLIS,
                        ChronoUnit.SECONDS,
                        ChronoUnit.MINUTES,
                        ChronoUnit.HOURS,
                        ChronoUnit.DAYS)
                .map(truncate)
                .anyMatch(copy::equals);
    }
}
