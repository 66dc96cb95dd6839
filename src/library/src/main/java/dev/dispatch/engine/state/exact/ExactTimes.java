package dev.dispatch.engine.state.exact;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.NumberInput;
import tools.jackson.databind.ext.javatime.deser.InstantDeserializer;
import tools.jackson.databind.ext.javatime.deser.LocalDateDeserializer;
import tools.jackson.databind.ext.javatime.deser.LocalDateTimeDeserializer;
import tools.jackson.databind.ext.javatime.deser.LocalTimeDeserializer;

/**
 * Checks that a time has lost nothing of its stored text, and that a stored number was read in the right unit.
 *
 * @param isIso whether texts are in ISO 8601. In a pattern of the application, T and Z can be literals
 * @param zones the zones in which Jackson writes a {@code Date}. An {@code Instant} may drop only their offsets
 */
@SuppressWarnings("JavaUtilDate") // states may have them
record ExactTimes(boolean isIso, List<TimeZone> zones) implements LossDetector.Rule {
    private static final Set<Object> ISO = Set.of(
            LocalDateDeserializer.INSTANCE,
            LocalTimeDeserializer.INSTANCE,
            LocalDateTimeDeserializer.INSTANCE,
            InstantDeserializer.INSTANT);

    private static final List<Class<?>> READ_FROM_NUMBERS = List.of(
            Instant.class, OffsetDateTime.class, ZonedDateTime.class, LocalDate.class, Date.class, Calendar.class);

    private static final Pattern FINER_THAN_MILLIS = Pattern.compile(":\\d\\d\\.\\d{3}0*[1-9]");
    private static final Pattern MIDNIGHT = Pattern.compile("T[0:.]+Z?$");
    private static final Pattern OFFSET = Pattern.compile("[-+][:\\d]+$");

    /** Jackson writes a time as seconds with nine decimals, so the unit of such a number is certain. */
    private static final Pattern WRITTEN_AS_SECONDS = Pattern.compile("-?\\d+\\.\\d{9}");

    private static final long SECONDS_PER_YEAR = 31_556_952;
    private static final long LAST_PLAUSIBLE_YEAR = 10_000;

    /** Later times stand for "never", such as {@code Instant.MAX} and {@code Long.MAX_VALUE} milliseconds. */
    private static final long YEAR_OF_NEVER = 290_000_000;

    /** Returns null if the type is no time, or has nothing to check. */
    static @Nullable ExactTimes of(Class<?> type, Object deserializer) {
        boolean isIso = ISO.contains(deserializer);
        return isIso || READ_FROM_NUMBERS.stream().anyMatch(time -> time.isAssignableFrom(type))
                ? new ExactTimes(isIso, List.of())
                : null;
    }

    ExactTimes forField(JsonFormat.Value format, TimeZone zone) {
        return new ExactTimes(
                isIso && !format.hasPattern(),
                format.hasTimeZone() ? List.of(zone, format.getTimeZone()) : List.of(zone));
    }

    @Override
    public boolean holds(Object time, String text) {
        if (hasWrongUnit(time, text)) {
            return false;
        }
        if (time instanceof Date || time instanceof Calendar) {
            return !FINER_THAN_MILLIS.matcher(text).find();
        }
        if (!isIso || !text.contains("T")) {
            return true;
        }
        if (time instanceof Instant instant) {
            return text.endsWith("Z") || hasImpliedOffset(instant, text);
        }
        if (time instanceof LocalDate) {
            return text.startsWith(time.toString()) && MIDNIGHT.matcher(text).find();
        }
        return time instanceof LocalDateTime && !text.endsWith("Z");
    }

    @Override
    public String explain(Object time, String text) {
        if (!hasWrongUnit(time, text)) {
            return "";
        }
        String remedy = time instanceof Instant || time instanceof OffsetDateTime || time instanceof ZonedDateTime
                ? "For milliseconds, add @JsonFormat(without = READ_DATE_TIMESTAMPS_AS_NANOSECONDS). Otherwise convert"
                : "Convert";
        return ", which would be about the year %s. %s the number with @JsonDeserialize".formatted(year(time), remedy);
    }

    private boolean hasImpliedOffset(Instant time, String text) {
        Matcher offset = OFFSET.matcher(text);
        long millis = offset.find() ? ZoneOffset.of(offset.group()).getTotalSeconds() * 1_000L : 0;
        return millis == 0 || zones.stream().anyMatch(zone -> zone.getOffset(time.toEpochMilli()) == millis);
    }

    private static boolean hasWrongUnit(Object time, String text) {
        long year = year(time);
        return (year < 0 || year > LAST_PLAUSIBLE_YEAR)
                && Math.abs(year) < YEAR_OF_NEVER
                && NumberInput.looksLikeValidNumber(text)
                && !WRITTEN_AS_SECONDS.matcher(text).matches();
    }

    /** The approximate year; 0 for the types that Jackson does not read from a number. */
    private static long year(Object time) {
        if (time instanceof Instant instant) {
            return LocalDate.EPOCH.getYear() + instant.getEpochSecond() / SECONDS_PER_YEAR;
        }
        if (time instanceof Date date) {
            return year(Instant.ofEpochMilli(date.getTime()));
        }
        if (time instanceof Calendar calendar) {
            return year(calendar.toInstant());
        }
        if (time instanceof OffsetDateTime offset) {
            return offset.getYear();
        }
        if (time instanceof ZonedDateTime zoned) {
            return zoned.getYear();
        }
        return time instanceof LocalDate date ? date.getYear() : 0;
    }
}
