package dev.dispatch.worker;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.dispatch.engine.shard.schedule.Cron;
import dev.dispatch.testing.LoggedWarnings;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** When turns come around updates, extra turns, changes of the clocks and extreme values. */
@ExtendWith(OutputCaptureExtension.class)
class ScheduleTests {
    private static final Instant START = Instant.parse("2027-03-01T09:00:00Z");
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Cron.class);

    private final List<Instant> turns = new ArrayList<>();
    private final List<String> ids = new ArrayList<>();
    private Function<String, Schedule> schedule = state -> Schedule.once();
    private BiConsumer<String, Turn> work = (state, turn) -> {};

    private TestWorkers<String> enlistAda(Instant start, Schedule fixed) {
        schedule = state -> fixed;
        return enlistAda(start);
    }

    private TestWorkers<String> enlistAda(Instant start) {
        TestWorkers<String> workers = new TestWorkers<>(
                new Worker<>() {
                    @Override
                    public String turn(String state, Turn turn) {
                        turns.add(turn.dueAt());
                        ids.add(turn.id());
                        work.accept(state, turn);
                        return state;
                    }

                    @Override
                    public Schedule schedule(String state) {
                        return schedule.apply(state);
                    }
                },
                String.class,
                start);
        workers.enlist("Ada", "first");
        return workers;
    }

    private static @Nullable Instant nextTurn(Workers<String> workers) {
        return workers.find("Ada").orElseThrow().nextTurn();
    }

    static Stream<Schedule> schedules() {
        return Stream.of(
                Schedule.at(START),
                Schedule.at(START.plus(ofDays(9))),
                Schedule.every(ofDays(1)),
                Schedule.every(ofSeconds(1)),
                Schedule.cron("0 0 4 * * *", BERLIN),
                Schedule.never());
    }

    @ParameterizedTest
    @MethodSource("schedules")
    void updateKeepsTheDeadlineThatATurnHasChosen(Schedule same) {
        work = (state, turn) -> turn.next(ofSeconds(8));
        TestWorkers<String> workers = enlistAda(START, same);
        workers.run("Ada");
        workers.pass(ofSeconds(3));

        workers.update("Ada", state -> "second");

        assertThat(nextTurn(workers)).isEqualTo(START.plusSeconds(8));
    }

    @ParameterizedTest
    @MethodSource("schedules")
    void updateKeepsARequestedTurn(Schedule next) {
        schedule = state -> state.equals("first") ? Schedule.at(START.plus(ofDays(9))) : next;
        TestWorkers<String> workers = enlistAda(START);
        workers.run("Ada");
        workers.update("Ada", state -> "second");
        workers.pass(Duration.ZERO);
        assertThat(turns).containsExactly(START);
    }

    @Test
    void updateOfTheScheduleReplacesTheDeadlineThatATurnHasChosen() {
        schedule = state -> Schedule.at(state.equals("first") ? START : START.plus(ofDays(1)));
        work = (state, turn) -> turn.next(ofSeconds(8));
        TestWorkers<String> workers = enlistAda(START);
        workers.pass(ofSeconds(3));
        workers.update("Ada", state -> "second");
        assertThat(nextTurn(workers)).isEqualTo(START.plus(ofDays(1)));
    }

    @Test
    void extraTurnLeavesTheRhythm() {
        TestWorkers<String> workers = enlistAda(START, Schedule.every(ofDays(1)));
        workers.pass(ofHours(5));
        workers.run("Ada");
        workers.pass(ofHours(1));
        workers.update("Ada", state -> "second");
        workers.run("Ada");
        workers.pass(ofDays(2));
        assertThat(turns)
                .containsExactly(
                        START,
                        START.plus(ofHours(5)),
                        START.plus(ofHours(6)),
                        START.plus(ofDays(1)),
                        START.plus(ofDays(2)));
    }

    @Test
    void extraTurnThatFailsLeavesTheRhythm() {
        TestWorkers<String> workers = enlistAda(START, Schedule.every(ofDays(1)));
        workers.pass(ofHours(5));
        work = (state, turn) -> failFor(ofMinutes(1), turn);
        workers.run("Ada");
        workers.pass(ofHours(1));
        assertThat(nextTurn(workers)).isEqualTo(START.plus(ofDays(1)));
    }

    static Stream<Schedule> dueAtTen() {
        return Stream.of(
                Schedule.at(START.plus(ofHours(1))),
                Schedule.every(ofHours(1)),
                Schedule.cron("0 0 10 * * *", ZoneOffset.UTC));
    }

    @ParameterizedTest
    @MethodSource("dueAtTen")
    void extraTurnThatOutlastsThePlannedTimeBacksOffAndKeepsThatTurn(Schedule dueAtTen) {
        TestWorkers<String> workers = enlistAda(START, dueAtTen);
        workers.pass(ofMinutes(59));
        work = (state, turn) -> {
            if (turn.dueAt().isBefore(START.plus(ofHours(1))) && turns.size() < 100) {
                failFor(ofMinutes(5), turn);
            }
        };
        workers.run("Ada");
        workers.pass(ofMinutes(30));
        assertThat(turns).hasSizeLessThan(20).endsWith(START.plus(ofHours(1)));
    }

    private static void failFor(Duration time, Turn turn) {
        if (turn.failingFor().compareTo(time) < 0) {
            throw new IllegalStateException("no answer");
        }
    }

    @Test
    void turnThatChoosesItsSuccessorMovesTheRhythm() {
        work = (state, turn) -> turn.next(ofHours(2));
        TestWorkers<String> workers = enlistAda(START, Schedule.every(ofDays(1)));
        workers.pass(ofHours(1));
        work = (state, turn) -> {};
        workers.pass(ofHours(2));
        assertThat(nextTurn(workers)).isEqualTo(START.plus(ofHours(26)));
    }

    /** In Berlin, the clocks go back at 01:00 UTC on October 31st, and forward at 01:00 UTC on March 28th. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 * * * * *      | 2027-10-31 | 240
            0 0 * * * *      | 2027-10-31 |   4
            0 */10 2 * * *   | 2027-10-31 |  12
            0 30 2 * * *     | 2027-10-31 |   1
            0 30 2,3 * * *   | 2027-10-31 |   2
            0 * * * * *      | 2027-03-28 | 240
            0 0 * * * *      | 2027-03-28 |   4
            0 */10 2 * * *   | 2027-03-28 |   6
            0 30 2 * * *     | 2027-03-28 |   1
            """)
    void cronGoesThroughAChangeOfTheClocks(String expression, String day, int turnsInFourHours) {
        Instant start = Instant.parse(day + "T00:00:00Z").minus(ofHours(1)).minusSeconds(1);
        enlistAda(start, Schedule.cron(expression, BERLIN)).pass(ofHours(4));
        assertThat(turns).hasSize(turnsInFourHours).doesNotHaveDuplicates();
    }

    @Test
    void skippedTimeKeepsItsTurnAfterAnUpdateOrAnExtraTurn() {
        Instant tenPastThree = Instant.parse("2027-03-28T01:10:00Z");
        TestWorkers<String> workers = enlistAda(tenPastThree.minus(ofHours(2)), Schedule.cron("0 30 2 * * *", BERLIN));
        workers.pass(ofHours(2));
        workers.update("Ada", state -> "second");
        workers.run("Ada");
        workers.pass(ofHours(1));
        assertThat(turns).containsExactly(tenPastThree, tenPastThree.plus(ofMinutes(20)));
    }

    @Test
    void dateThatDoesNotExistIsLogged(CapturedOutput log) {
        assertThat(nextTurn(enlistAda(START, Schedule.cron("0 7 0 30 2 *", ZoneOffset.UTC))))
                .isNull();
        assertThat(log).containsOnlyOnce("The cron expression '0 7 0 30 2 *' matches no date");
    }

    static Stream<Duration> endless() {
        return Stream.of(Duration.ofMillis(Long.MAX_VALUE), ChronoUnit.FOREVER.getDuration());
    }

    @ParameterizedTest
    @MethodSource("endless")
    void endlessIntervalHasOneTurn(Duration interval) {
        TestWorkers<String> workers = enlistAda(START, Schedule.every(interval));
        assertThat(nextTurn(workers)).isEqualTo(START);
        work = (state, turn) -> work = (again, second) -> second.finish(); // else an overflow would never end
        workers.pass(ofDays(1));
        assertThat(nextTurn(workers)).isNull();
    }

    @ParameterizedTest
    @MethodSource("endless")
    void endlessDelayHasNoTurn(Duration delay) {
        work = (state, turn) -> {
            turn.next(delay);
            work = (again, second) -> second.finish();
        };
        TestWorkers<String> workers = enlistAda(START, Schedule.every(ofSeconds(1)));
        workers.pass(ofDays(1));
        assertThat(nextTurn(workers)).isNull();
    }

    @Test
    void earliestAndLatestTimeMeanNowAndNever() {
        schedule = state -> Schedule.at(state.equals("first") ? Instant.MAX : Instant.MIN);
        TestWorkers<String> workers = enlistAda(START);
        assertThat(nextTurn(workers)).isNull();
        workers.update("Ada", state -> "second");
        workers.pass(ofDays(1));
        assertThat(turns).hasSize(1);
    }

    @Test
    void idOfAFailingTurnSurvivesAnEqualStateInAnotherOrder() {
        record Mail(Set<String> to, Instant at) {}
        TestWorkers<Mail> mails = new TestWorkers<>(
                (mail, turn) -> {
                    ids.add(turn.id());
                    throw new IllegalStateException("no answer");
                },
                Mail.class,
                START);
        for (List<String> to : List.of(List.of("a", "b"), List.of("b", "a"))) {
            mails.put("Ada", new Mail(new LinkedHashSet<>(to), START));
            mails.pass(Duration.ZERO);
        }
        mails.put("Ada", new Mail(Set.of("a", "b"), START.plusSeconds(1)));
        mails.pass(Duration.ZERO);

        assertThat(ids).hasSize(3).startsWith(ids.get(0), ids.get(0)).containsOnlyOnce(ids.get(2));
    }

    @Test
    void workerWithABadScheduleIsNamed() {
        schedule = state -> Schedule.every(Duration.ZERO);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> enlistAda(START))
                .withMessageStartingWith("'Ada' (test): The interval must be");
    }

    @ParameterizedTest
    @MethodSource("schedules")
    void failingTurnKeepsItsIdAfterAnUpdate(Schedule updated) {
        schedule = state -> state.equals("first") ? Schedule.at(START) : updated;
        TestWorkers<String> workers = enlistAda(START);
        work = (state, turn) -> failFor(ofDays(1), turn);
        workers.pass(Duration.ZERO);

        workers.update("Ada", state -> "another address");
        workers.run("Ada");
        workers.pass(Duration.ZERO);

        assertThat(ids).hasSize(2).containsOnly(ids.get(0));
    }

    @Test
    void putOfAnotherStateBeginsAnotherTurn() {
        TestWorkers<String> workers = enlistAda(START, Schedule.at(START));
        work = (state, turn) -> failFor(ofDays(1), turn);
        for (String state : List.of("first", "second", "first")) {
            workers.pass(Duration.ZERO);
            workers.put("Ada", state);
        }
        workers.pass(ofSeconds(1));

        assertThat(ids).hasSize(5);
        assertThat(ids.get(1)).isEqualTo(ids.get(0));
        assertThat(ids.subList(1, 4)).doesNotHaveDuplicates();
        assertThat(ids.get(4)).isEqualTo(ids.get(3));
    }

    @ParameterizedTest
    @ValueSource(longs = {-86_400_000, -1, 1, 86_400_000})
    void stateWithAnotherTimeGivesAnotherTurn(long millis) {
        TestWorkers<Integer> orders = orders(step -> step == 0 ? START : START.plusMillis(millis));

        orders.pass(ofDays(2));

        assertThat(turns).containsExactly(START, START.plusMillis(millis));
    }

    @Test
    void newTimeGivesATurnEvenIfAnExtraTurnWasDueAtThatTime() {
        TestWorkers<Integer> orders = orders(step -> step == 0 ? START.plus(ofDays(1)) : START);

        orders.run("Ada");
        orders.pass(ofDays(2));

        assertThat(turns).containsExactly(START, START);
    }

    /** Each turn moves the order to its next step. */
    private TestWorkers<Integer> orders(Function<Integer, Instant> timeOfStep) {
        TestWorkers<Integer> orders = new TestWorkers<>(
                new Worker<>() {
                    @Override
                    public Integer turn(Integer step, Turn turn) {
                        turns.add(turn.dueAt());
                        return step + 1;
                    }

                    @Override
                    public Schedule schedule(Integer step) {
                        return Schedule.at(timeOfStep.apply(step));
                    }
                },
                Integer.class,
                START);
        orders.enlist("Ada", 0);
        return orders;
    }

    @Test
    void timesBetweenMillisecondsAreRoundedUp() {
        schedule = state -> Schedule.at(START.plusNanos(turns.isEmpty() ? 5_200_000 : 6_200_000));
        enlistAda(START).pass(ofDays(1));
        assertThat(turns).containsExactly(START.plusMillis(6), START.plusMillis(7));
    }

    @Test
    void delayBetweenMillisecondsIsRoundedUp() {
        work = (state, turn) -> turn.next(Duration.ofNanos(1_200_000));
        enlistAda(START, Schedule.once()).pass(Duration.ofMillis(2));
        assertThat(turns).containsExactly(START, START.plusMillis(2));
    }

    @Test
    void clockThatStartsBetweenMillisecondsReachesATimeThatCountsFromItsStart() {
        Instant start = START.plusNanos(200_000);
        enlistAda(start, Schedule.at(start.plus(ofDays(1)))).pass(ofDays(1));
        assertThat(turns).hasSize(1);
    }

    @Test
    void passingTheTimeUntilADeadlineBetweenMillisecondsReachesIt() {
        Instant time = START.plusNanos(5_200_000);
        enlistAda(START, Schedule.at(time)).pass(Duration.between(START, time));
        assertThat(turns).hasSize(1);
    }
}
