package dev.dispatch.engine.shard.schedule;

import static java.time.DayOfWeek.FRIDAY;
import static java.time.DayOfWeek.MONDAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.YearMonth;
import java.time.temporal.TemporalAdjusters;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronTimesTests {

    private static final LocalDate FIRST = LocalDate.of(2027, 1, 1);

    @ParameterizedTest
    @CsvSource({
        "0 30 9 28W * ?, 2027-01-29T00:00, 2027-02-26T09:30",
        "0 30 9 1W * ?, 2027-05-02T12:00, 2027-05-03T09:30"
    })
    void nearestWeekdaySkipsNoMonth(String expression, LocalDateTime after, LocalDateTime next) {
        assertThat(new CronTimes(expression).next(after)).isEqualTo(next);
    }

    @Test
    void weekdayThatNeverComesHasNoTime() {
        assertThat(new CronTimes("0 0 0 30W 2 *").next(FIRST.atStartOfDay())).isNull();
    }

    static Stream<Arguments> days() {
        Stream<Arguments> nearest = IntStream.of(1, 2, 15, 27, 28, 29, 30, 31)
                .mapToObj(number -> day(number + "W * ?", date -> isNearestWeekday(date, number)));
        return Stream.concat(
                nearest,
                Stream.of(
                        day(
                                "1W,15,L * ?",
                                date -> isNearestWeekday(date, 1) || date.getDayOfMonth() == 15 || isLast(date, 0)),
                        day(
                                "1W 5,8 MON",
                                date -> isNearestWeekday(date, 1)
                                        && date.getDayOfWeek() == MONDAY
                                        && List.of(5, 8).contains(date.getMonthValue())),
                        day("L * ?", date -> isLast(date, 0)),
                        day("L-3 * ?", date -> isLast(date, 3)),
                        day("L-27 * ?", date -> isLast(date, 27)),
                        day("L-28 * ?", date -> isLast(date, 28)),
                        day("L-30 * ?", date -> isLast(date, 30)),
                        day("LW * ?", date -> isNearestWeekday(date, date.lengthOfMonth())),
                        day("31 * ?", date -> date.getDayOfMonth() == 31),
                        day("29 2 ?", date -> date.getDayOfMonth() == 29 && date.getMonthValue() == 2),
                        day("13 * FRI", date -> date.getDayOfMonth() == 13 && date.getDayOfWeek() == FRIDAY),
                        day("? * 5L", date -> date.equals(date.with(TemporalAdjusters.lastInMonth(FRIDAY)))),
                        day("? * MON#1", date -> date.getDayOfWeek() == MONDAY && date.getDayOfMonth() <= 7),
                        day("? * MON#5", date -> date.getDayOfWeek() == MONDAY && date.getDayOfMonth() > 28)));
    }

    private static Arguments day(String fields, Predicate<LocalDate> isDue) {
        return Arguments.of(fields, isDue);
    }

    private static boolean isLast(LocalDate date, int before) {
        return date.getDayOfMonth() == date.lengthOfMonth() - before;
    }

    private static boolean isNearestWeekday(LocalDate date, int number) {
        return number <= date.lengthOfMonth()
                && IntStream.rangeClosed(1, date.lengthOfMonth())
                        .mapToObj(YearMonth.from(date)::atDay)
                        .filter(day -> day.getDayOfWeek().compareTo(FRIDAY) <= 0)
                        .min(Comparator.comparingInt(day -> Math.abs(day.getDayOfMonth() - number)))
                        .orElseThrow()
                        .equals(date);
    }

    /** Starts from each morning and each noon of three years. */
    @ParameterizedTest
    @MethodSource("days")
    void nextTimeIsThatOfTheCalendar(String fields, Predicate<LocalDate> isDue) {
        CronTimes times = new CronTimes("0 30 9 " + fields);
        List<LocalDateTime> expected = FIRST.datesUntil(FIRST.plusYears(9))
                .filter(isDue)
                .map(date -> date.atTime(9, 30))
                .toList();

        FIRST.datesUntil(FIRST.plusYears(3))
                .flatMap(date -> Stream.of(date.atTime(6, 0), date.atTime(12, 0)))
                .forEach(after -> assertThat(times.next(after))
                        .as("after %s", after)
                        .isEqualTo(expected.stream()
                                .filter(after::isBefore)
                                .findFirst()
                                .orElseThrow()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*/61 * * * * *",
                "0 */90 * * * *",
                "0 5,10/120 * * * *",
                "0 0 0/25 * * *",
                "0 0 3 */45 * *",
                "0 0 3 1 */13 *",
                "0 0 3 * * MON/14"
            })
    void stepThatIsLongerThanItsFieldIsRefused(String expression) {
        assertThatThrownBy(() -> new CronTimes(expression))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(expression, "use every");
    }

    @ParameterizedTest
    @CsvSource({
        "*/60 * * * * *, 2027-01-01T00:01",
        "0 */45 * * * *, 2027-01-01T00:45",
        "0 0 */24 * * *, 2027-01-02T00:00",
        "0 0 0 */31 * *, 2027-02-01T00:00",
        "0 0 0 1 */12 *, 2028-01-01T00:00",
        "0 0 0 * * */7, 2027-01-04T00:00",
        "@daily, 2027-01-02T00:00"
    })
    void stepThatFitsItsFieldIsAllowed(String expression, LocalDateTime next) {
        assertThat(new CronTimes(expression).next(FIRST.atStartOfDay())).isEqualTo(next);
    }
}
