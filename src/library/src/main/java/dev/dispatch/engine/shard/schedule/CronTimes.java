package dev.dispatch.engine.shard.schedule;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;

/**
 * The local times of a cron expression. Spring finds them, except for days such as {@code 28W} and {@code L-28}. For
 * those, it skips some months, or returns a time of the past. Immutable.
 */
final class CronTimes {

    /** How many values each field has, from the seconds to the days of the week. */
    private static final int[] FIELD_SIZES = {60, 60, 24, 31, 12, 7};

    private static final List<String> FIELD_UNITS =
            List.of("seconds", "minutes", "hours", "days", "months", "days of the week");

    private static final int DAY_OF_MONTH = 3;

    /** Each combination of a date and a day of the week comes back within this time. */
    private static final int CYCLE_YEARS = 40;

    private static final Pattern NEAREST_WEEKDAY = Pattern.compile("\\d+W");

    private static final Pattern BEFORE_LAST_DAY = Pattern.compile("L-\\d+");

    private final CronExpression times;

    /** If there are any, {@link #times} has each day of the month, and a date must pass one of these tests. */
    private final List<Predicate<LocalDate>> days = new ArrayList<>();

    /** @throws IllegalArgumentException if the expression is malformed, or has a step that is too long */
    CronTimes(String expression) {
        CronExpression whole = CronExpression.parse(expression);
        String[] fields = StringUtils.tokenizeToStringArray(expression, " ");
        boolean isMacro = fields.length != FIELD_SIZES.length;
        if (!isMacro) {
            requireShortSteps(expression, fields);
        }
        if (isMacro
                || Stream.of(NEAREST_WEEKDAY, BEFORE_LAST_DAY)
                        .noneMatch(day -> day.matcher(fields[DAY_OF_MONTH]).find())) {
            times = whole;
        } else {
            for (String day : StringUtils.commaDelimitedListToStringArray(fields[DAY_OF_MONTH])) {
                days.add(dayTest(day));
            }
            fields[DAY_OF_MONTH] = "*";
            times = CronExpression.parse(String.join(" ", fields));
        }
    }

    private static void requireShortSteps(String expression, String[] fields) {
        for (int field = 0; field < fields.length; field++) {
            for (String item : StringUtils.commaDelimitedListToStringArray(fields[field])) {
                int slash = item.indexOf('/');
                int step = slash < 0 ? 1 : Integer.parseInt(item.substring(slash + 1));
                if (step > FIELD_SIZES[field]) {
                    throw new CronStepException(expression, step, FIELD_UNITS.get(field), FIELD_SIZES[field]);
                }
            }
        }
    }

    private static Predicate<LocalDate> dayTest(String day) {
        if (NEAREST_WEEKDAY.matcher(day).matches()) {
            int number = Integer.parseInt(day.replace("W", ""));
            return date -> number <= date.lengthOfMonth() && date.equals(nearestWeekday(date.withDayOfMonth(number)));
        }
        if (BEFORE_LAST_DAY.matcher(day).matches()) {
            int offset = Integer.parseInt(day.replace("L", ""));
            return date -> date.getDayOfMonth() == date.lengthOfMonth() + offset;
        }
        CronExpression midnights = CronExpression.parse("0 0 0 " + day + " * *");
        return date ->
                date.atStartOfDay().equals(midnights.next(date.atStartOfDay().minusSeconds(1)));
    }

    /** The nearest day from Monday to Friday in the same month. */
    private static LocalDate nearestWeekday(LocalDate date) {
        return switch (date.getDayOfWeek()) {
            case SATURDAY -> date.plusDays(date.getDayOfMonth() == 1 ? 2 : -1);
            case SUNDAY -> date.plusDays(date.getDayOfMonth() == date.lengthOfMonth() ? -2 : 1);
            default -> date;
        };
    }

    /** The first time after this one; null if there is none. */
    @Nullable
    LocalDateTime next(LocalDateTime after) {
        LocalDateTime time = times.next(after);
        while (time != null && !isOnItsDay(time.toLocalDate())) {
            time = time.getYear() - after.getYear() > CYCLE_YEARS ? null : times.next(time.with(LocalTime.MAX));
        }
        return time;
    }

    private boolean isOnItsDay(LocalDate date) {
        return days.isEmpty() || days.stream().anyMatch(day -> day.test(date));
    }
}
