package dev.dispatch.engine.shard.schedule;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.TextStyle;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.CronExpression;

/** Puts the common forms of cron expressions into words. */
final class CronDescription {
    private static final Map<String, String> MACROS = Map.of(
            "@yearly", "On 1 January at 00:00",
            "@annually", "On 1 January at 00:00",
            "@monthly", "On day 1 of each month at 00:00",
            "@weekly", "On Sunday at 00:00",
            "@daily", "Daily at 00:00",
            "@midnight", "Daily at 00:00",
            "@hourly", "Every hour");
    private static final List<String> UNITS = List.of("second", "minute", "hour");

    private CronDescription() {}

    /** Takes a valid expression; returns null if it has no common form. */
    static @Nullable String of(String expression) {
        String plain = expression.strip().toLowerCase(Locale.ROOT).replace('?', '*');
        String[] fields = plain.split(" +", -1);
        if (fields.length != 6 || !fields[4].equals("*")) {
            return MACROS.get(plain);
        }
        int[] time = Stream.of(fields)
                .limit(3)
                .takeWhile(field -> field.matches("\\d\\d?"))
                .mapToInt(Integer::parseInt)
                .toArray();
        if (time.length < 3) {
            return interval(fields, time.length);
        }
        String days = days(fields[3], fields[5]);
        return days == null ? null : days + " at " + LocalTime.of(time[2], time[1], time[0]);
    }

    /** The fields before {@code unit} have one value each. */
    private static @Nullable String interval(String[] fields, int unit) {
        if (!fields[unit].matches("\\*|[*0]/\\d\\d?")
                || !Stream.of(fields).skip(unit + 1L).allMatch("*"::equals)) {
            return null;
        }
        int step = fields[unit].equals("*") ? 1 : Integer.parseInt(fields[unit].substring(2));
        // Steps start again with each minute, hour or day, so others have uneven gaps
        boolean isEven = (unit == 2 ? 24 : 60) % step == 0;
        return isEven ? Every.inWords(List.of(Every.amount(step, UNITS.get(unit)))) : null;
    }

    private static @Nullable String days(String ofMonth, String ofWeek) {
        if (!ofMonth.equals("*")) {
            // Some months have no later day
            boolean isMonthly = ofWeek.equals("*") && ofMonth.matches("[1-9]|1\\d|2[0-8]");
            return isMonthly ? "On day " + ofMonth + " of each month" : null;
        }
        if (ofWeek.contains("l") || ofWeek.contains("#")) {
            return null; // not in each week
        }
        CronExpression midnights = CronExpression.parse("0 0 0 * * " + ofWeek);
        Set<DayOfWeek> days = EnumSet.noneOf(DayOfWeek.class);
        Stream.iterate(midnights.next(LocalDate.EPOCH.atStartOfDay()), Objects::nonNull, midnights::next)
                .limit(7)
                .forEach(midnight -> days.add(midnight.getDayOfWeek()));
        if (days.size() == 7) {
            return "Daily";
        }
        if (days.equals(EnumSet.range(DayOfWeek.MONDAY, DayOfWeek.FRIDAY))) {
            return "On weekdays";
        }
        return days.stream()
                .map(day -> day.getDisplayName(TextStyle.FULL, Locale.ENGLISH))
                .collect(Collectors.joining(", ", "On ", ""));
    }
}
