package dev.dispatch.engine.state.exact;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.math.BigDecimal;
import java.time.Duration;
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
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.ext.javatime.deser.InstantDeserializer;
import tools.jackson.databind.ext.javatime.deser.LocalDateDeserializer;
import tools.jackson.databind.ext.javatime.deser.LocalDateTimeDeserializer;
import tools.jackson.databind.ext.javatime.deser.LocalTimeDeserializer;

/**
 * Checks that a time has lost nothing of its stored text, and that the unit of a stored number is certain.
 *
 * @param isIso whether texts are in ISO 8601. In a pattern of the application, T and Z can be literals
 * @param zones the zones in which Jackson writes a {@code Date}. An {@code Instant} may drop only their offsets
 * @param hasUnit whether the application has said in which unit the field counts an integer
 */
@SuppressWarnings("JavaUtilDate") // states may have them
record ExactTimes(boolean isIso, List<TimeZone> zones, boolean hasUnit) implements LossDetector.Rule {
    private static final Set<Object> ISO = Set.of(
            LocalDateDeserializer.INSTANCE,
            LocalTimeDeserializer.INSTANCE,
            LocalDateTimeDeserializer.INSTANCE,
            InstantDeserializer.INSTANT);

    /** Jackson reads a number as seconds or as milliseconds, depending on its settings. */
    private static final List<Class<?>> FROM_TIMESTAMPS =
            List.of(Duration.class, Instant.class, OffsetDateTime.class, ZonedDateTime.class);

    private static final Pattern FINER_THAN_MILLIS = Pattern.compile(":\\d\\d\\.\\d{3}0*[1-9]");
    private static final Pattern MIDNIGHT = Pattern.compile("T[0:.]+Z?$");
    private static final Pattern OFFSET = Pattern.compile("[-+][:\\d]+$");

    private static final Pattern INTEGER = Pattern.compile("-?\\d+");
    private static final int DECIMALS_OF_SECONDS = 9;

    /** Returns null if the type is no time, or has nothing to check. */
    static @Nullable ExactTimes of(Class<?> type, Object deserializer, SerializationConfig application) {
        boolean isIso = ISO.contains(deserializer);
        if (isDate(type)) { // always in milliseconds
            boolean isWrittenAsNumber = application.isEnabled(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                    || application.isEnabled(DateTimeFeature.WRITE_DATE_KEYS_AS_TIMESTAMPS);
            return new ExactTimes(isIso, List.of(), isWrittenAsNumber);
        }
        if (FROM_TIMESTAMPS.contains(type)) {
            return new ExactTimes(
                    isIso, List.of(), !application.isEnabled(DateTimeFeature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS));
        }
        return isIso || type == LocalDate.class ? new ExactTimes(isIso, List.of(), false) : null;
    }

    private static boolean isDate(Class<?> type) {
        return Date.class.isAssignableFrom(type) || Calendar.class.isAssignableFrom(type);
    }

    ExactTimes forField(Class<?> type, JsonFormat.Value format, TimeZone zone) {
        Boolean countsSeconds = format.getFeature(JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS);
        boolean declaresUnit = FROM_TIMESTAMPS.contains(type)
                ? countsSeconds != null || (type == Duration.class && format.hasPattern())
                : format.getShape().isNumeric() || (isDate(type) && Boolean.FALSE.equals(countsSeconds));
        return new ExactTimes(
                isIso && !format.hasPattern(),
                format.hasTimeZone() ? List.of(zone, format.getTimeZone()) : List.of(zone),
                hasUnit || declaresUnit);
    }

    /** Jackson writes a time as seconds with nine decimals, so the unit of such a number is certain. */
    static boolean isWrittenAsSeconds(String text) {
        return NumberInput.looksLikeValidNumber(text) && new BigDecimal(text).scale() == DECIMALS_OF_SECONDS;
    }

    /** Jackson applies a declared unit only to an integer. Zero is the same in each unit. */
    private boolean lacksUnit(String text) {
        return NumberInput.looksLikeValidNumber(text)
                && !(hasUnit && INTEGER.matcher(text).matches())
                && !isWrittenAsSeconds(text)
                && !ExactNumbers.isSameAmount("0", text);
    }

    @Override
    public boolean holds(Object time, String text) {
        if (lacksUnit(text)) {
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
        if (!lacksUnit(text)) {
            return "";
        }
        String remedy = time instanceof LocalDate || !INTEGER.matcher(text).matches()
                ? "Convert"
                : "For milliseconds, add @JsonFormat(without = READ_DATE_TIMESTAMPS_AS_NANOSECONDS). Otherwise convert";
        return ", because the number has no unit. %s the number with @JsonDeserialize".formatted(remedy);
    }

    private boolean hasImpliedOffset(Instant time, String text) {
        Matcher offset = OFFSET.matcher(text);
        long millis = offset.find() ? ZoneOffset.of(offset.group()).getTotalSeconds() * 1_000L : 0;
        return millis == 0 || zones.stream().anyMatch(zone -> zone.getOffset(time.toEpochMilli()) == millis);
    }
}
