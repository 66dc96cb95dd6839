package dev.dispatch.engine.turn.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.schedule.WallClock;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.ManualRuns;
import dev.dispatch.engine.shard.worker.TurnHolds;
import dev.dispatch.engine.shard.worker.WaitReason;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.testkit.ManualShard;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.test.util.ReflectionTestUtils;

/** What becomes of waiting workers when a deploy changes their schedule, or leaves it as it is. */
@ExtendWith(OutputCaptureExtension.class)
class ScheduleReviewTests {
    private static final Instant START = Instant.parse("2027-03-01T09:00:00Z");
    private static final Schedule YEARLY = Schedule.cron("0 0 0 1 7 *", ZoneOffset.UTC);
    private static final Schedule EVERY_TWO_SECONDS = Schedule.cron("*/2 * * * * *", ZoneOffset.UTC);
    private static final UUID THIS_INSTANCE = new UUID(0, 1);

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final List<Instant> turns = new ArrayList<>();
    private Supplier<Schedule> schedule = Schedule::once;
    private Consumer<Turn> work = turn -> {};

    private final TestWorkers<Integer> workers = new TestWorkers<>(
            new Worker<>() {
                @Override
                public Integer turn(Integer state, Turn turn) {
                    turns.add(turn.dueAt());
                    work.accept(turn);
                    return state + 1;
                }

                @Override
                public Schedule schedule(Integer state) {
                    return schedule.get();
                }
            },
            Integer.class,
            START);

    private static Object field(Object holder, String name) {
        return Objects.requireNonNull(ReflectionTestUtils.getField(holder, name));
    }

    private ScheduleReview<?> newInstance() {
        ManualShard<?> shard = (ManualShard<?>) field(workers, "shards");
        return new ScheduleReview<>(shard.kind(), shard, new WallClock(workers::now));
    }

    private void enlistAda(Schedule first, Duration time) {
        schedule = () -> first;
        workers.enlist("Ada", 0);
        workers.pass(time);
        turns.clear();
    }

    private void deploy(Schedule next) {
        schedule = () -> next;
        restart();
    }

    private void restart() {
        newInstance().run(Set.of(0), THIS_INSTANCE, List.of(THIS_INSTANCE));
    }

    private @Nullable Instant nextTurn() {
        return workers.find("Ada").orElseThrow().nextTurn();
    }

    @Test
    void newCronAppliesWithoutCatchingUp() {
        enlistAda(YEARLY, ofDays(30));
        deploy(EVERY_TWO_SECONDS);
        workers.pass(ofSeconds(5));
        assertThat(turns)
                .containsExactly(
                        START.plus(ofDays(30)).plusSeconds(2),
                        START.plus(ofDays(30)).plusSeconds(4));
    }

    private void deployAsJob(Schedule next) {
        schedule = () -> next;
        ManualShard<?> shard = (ManualShard<?>) field(workers, "shards");
        WorkerKind<?> jobs = shard.kind()
                .asRecurring(
                        Map.of("Ada", shard.kind().settings()), workers.now().toEpochMilli());
        new ScheduleReview<>(jobs, shard, new WallClock(workers::now))
                .run(Set.of(0), THIS_INSTANCE, List.of(THIS_INSTANCE));
    }

    private void pauseForAnHour() {
        workers.pause("Ada");
        workers.pass(ofHours(1));
    }

    @Test
    void pausedJobDropsTheRunThatItsFormerCronHasMissed() {
        enlistAda(EVERY_TWO_SECONDS, Duration.ZERO);
        pauseForAnHour();
        deployAsJob(YEARLY);
        workers.resume("Ada");
        assertThat(nextTurn()).isEqualTo("2027-07-01T00:00:00Z");
    }

    @Test
    void overdueJobKeepsTheRunThatACallerHasAskedFor() {
        enlistAda(EVERY_TWO_SECONDS, Duration.ZERO);
        pauseForAnHour();
        workers.resume("Ada");
        workers.run("Ada");
        deployAsJob(YEARLY);
        workers.pass(ofSeconds(1));
        assertThat(turns).hasSize(1);
    }

    @Test
    void failingJobKeepsItsRetry() {
        work = turn -> {
            throw new IllegalStateException("Status 503");
        };
        enlistAda(EVERY_TWO_SECONDS, ofSeconds(2));
        pauseForAnHour();
        deployAsJob(YEARLY);
        workers.resume("Ada");
        workers.pass(Duration.ZERO);
        assertThat(turns).containsExactly(START.plusSeconds(2));
    }

    @Test
    void newIntervalCountsFromTheLastTurn() {
        enlistAda(Schedule.every(ofDays(1)), ofHours(1));
        deploy(Schedule.every(ofHours(3)));
        assertThat(nextTurn()).isEqualTo(START.plus(ofHours(3)));
        deploy(Schedule.every(ofDays(7)));
        assertThat(nextTurn()).isEqualTo(START.plus(ofDays(7)));
    }

    @Test
    void workersThatAShorterIntervalMakesOverdueAreSpreadOverIt() {
        schedule = () -> Schedule.every(ofDays(1));
        IntStream.range(0, 2_500).forEach(number -> workers.enlist("Device " + number, 0));
        workers.pass(ofHours(5));
        turns.clear();

        deploy(Schedule.every(ofMinutes(10)));

        workers.pass(ofMinutes(1));
        assertThat(turns).hasSizeBetween(150, 350);
        workers.pass(ofMinutes(9));
        assertThat(workers.stream()).hasSize(2_500).allMatch(device -> device.state() >= 2);
    }

    @Test
    void scheduleCanBeSwitchedOffAndOn() {
        enlistAda(Schedule.every(ofDays(1)), ofHours(1));
        deploy(Schedule.never());
        assertThat(nextTurn()).isNull();
        deploy(Schedule.once());
        assertThat(nextTurn()).isNull();
        deploy(Schedule.every(ofDays(1)));
        assertThat(nextTurn()).isEqualTo(START.plus(ofDays(1)));
    }

    @Test
    void deadlineThatATurnHasChosenStays() {
        work = turn -> turn.next(ofDays(3));
        enlistAda(Schedule.every(ofDays(1)), ofHours(1));
        deploy(EVERY_TWO_SECONDS);
        workers.update("Ada", state -> 7);
        assertThat(nextTurn()).isEqualTo(START.plus(ofDays(3)));
    }

    @Test
    void timeIsBroughtForwardAtOnceAndPostponedByAnUpdate() {
        enlistAda(Schedule.at(START.plus(ofDays(14))), ofHours(1));
        deploy(Schedule.at(START.plus(ofDays(7))));
        assertThat(nextTurn()).isEqualTo(START.plus(ofDays(7)));
        deploy(Schedule.at(START.plus(ofDays(30))));
        assertThat(nextTurn()).isEqualTo(START.plus(ofDays(7)));
        workers.update("Ada", state -> state);
        assertThat(nextTurn()).isEqualTo(START.plus(ofDays(30)));
    }

    @Test
    void timeThatFollowsTheClockIsNotPostponedByRestarts() {
        schedule = () -> Schedule.at(workers.now().plus(ofDays(3)));
        workers.enlist("Ada", 0);
        workers.pass(ofDays(2));
        restart();
        assertThat(nextTurn()).isEqualTo(START.plus(ofDays(3)));
    }

    @Test
    void turnAtATimeIsNotRepeated() {
        enlistAda(Schedule.at(START), ofDays(5));
        deploy(Schedule.at(START.plus(ofDays(2))));
        assertThat(nextTurn()).isNull();
        deploy(Schedule.at(START.minus(ofDays(2))));
        workers.update("Ada", state -> state);
        assertThat(nextTurn()).isNull();
    }

    @Test
    void shardIsReviewedAgainWhenAnOlderVersionHasLeft() {
        ScheduleReview<?> review = newInstance();
        review.run(Set.of(0), THIS_INSTANCE, List.of(new UUID(0, 2), THIS_INSTANCE));
        enlistAda(YEARLY, Duration.ZERO); // at the other instance
        schedule = () -> EVERY_TWO_SECONDS;
        review.run(Set.of(0), THIS_INSTANCE, List.of(new UUID(0, 2), THIS_INSTANCE));
        assertThat(nextTurn()).isAfter(START.plus(ofDays(100)));

        review.run(Set.of(0), THIS_INSTANCE, List.of(THIS_INSTANCE));
        review.run(Set.of(0), THIS_INSTANCE, List.of(THIS_INSTANCE));
        assertThat(nextTurn()).isEqualTo(START.plusSeconds(2));
    }

    @Test
    void olderInstanceLeavesTheDeadlinesOfTheNewVersion() {
        enlistAda(Schedule.at(START.plus(ofDays(30))), Duration.ZERO);
        schedule = () -> Schedule.at(START.plus(ofDays(14)));
        newInstance().run(Set.of(0), THIS_INSTANCE, List.of(THIS_INSTANCE, new UUID(0, 2)));
        assertThat(nextTurn()).isEqualTo(START.plus(ofDays(30)));
    }

    @Test
    void timeBeforeTheLastTurnKeepsTheWaitingOne() {
        schedule = () -> Schedule.at(START.plus(ofDays(turns.isEmpty() ? 11 : 14)));
        workers.enlist("Ada", 0);
        workers.pass(ofDays(12));
        deploy(Schedule.at(START.plus(ofDays(10))));
        assertThat(nextTurn()).isEqualTo(START.plus(ofDays(14)));
    }

    @Test
    void workerThatHasChosenToSleepForeverIsNotWoken() {
        work = turn -> turn.next(Duration.ofMillis(Long.MAX_VALUE));
        enlistAda(Schedule.every(ofDays(1)), ofHours(1));
        deploy(Schedule.every(ofDays(2)));
        assertThat(nextTurn()).isNull();
    }

    @Test
    void changeDuringAReviewIsNotOverwritten() {
        enlistAda(YEARLY, Duration.ZERO);
        schedule = () -> {
            schedule = () -> EVERY_TWO_SECONDS;
            workers.run("Ada");
            return EVERY_TWO_SECONDS;
        };
        restart();
        assertThat(nextTurn()).isEqualTo(START);
    }

    /** As a store of V1 holds it. */
    private void restore(String name, String state, long lastDueAt, Instant next) {
        restore(name, state, lastDueAt, new Deadline(next.toEpochMilli(), Deadline.UNKNOWN, Deadline.NEVER));
    }

    private void restore(String name, String state, long lastDueAt, Deadline next) {
        WorkerEntry task = new WorkerEntry(
                state.getBytes(UTF_8),
                1,
                lastDueAt,
                0,
                TurnHolds.NONE,
                ManualRuns.NONE,
                WaitReason.SCHEDULE,
                0,
                null,
                null,
                next.schedule(),
                next.plannedAt(),
                0,
                null,
                null);
        ((Shard) field(field(workers, "shards"), "shard"))
                .restore(new WorkerSnapshot(name, task, 1, 0, next.at(), 0, null));
    }

    @Test
    void releasedWorkerKeepsItsDeadlineAndFollowsLaterDeploys() {
        restore("Ada", "0", START.minus(ofHours(1)).toEpochMilli(), START.plus(ofHours(23)));
        restore("Chosen", "0", START.minus(ofHours(1)).toEpochMilli(), START.plus(ofHours(50)));
        deploy(Schedule.every(ofDays(1)));
        assertThat(nextTurn()).isEqualTo(START.plus(ofHours(23)));

        deploy(Schedule.every(ofHours(2)));
        assertThat(nextTurn()).isEqualTo(START.plus(ofHours(1)));
        assertThat(workers.find("Chosen").orElseThrow().nextTurn()).isEqualTo(START.plus(ofHours(50)));
    }

    @Test
    void releasedWorkerWithoutATurnGetsTheNewSchedule() {
        restore("Ada", "0", WorkerEntry.NO_TURN, Instant.parse("2027-07-01T00:00:00Z"));
        deploy(EVERY_TWO_SECONDS);
        assertThat(nextTurn()).isEqualTo(START.plusSeconds(2));
    }

    @Test
    void updateOfAReleasedWorkerKeepsTheDeadlineThatATurnHasChosen() {
        restore("Ada", "0", START.toEpochMilli(), START.plusSeconds(8));
        schedule = () -> Schedule.at(START);
        workers.update("Ada", state -> 7);
        assertThat(nextTurn()).isEqualTo(START.plusSeconds(8));
    }

    /** A released version gave no further turn if a turn had moved the time to an earlier one. */
    @Test
    void upgradeWakesNoWorkerWhoseTimeIsBeforeItsLastTurn() {
        Instant earlier = START.minus(ofHours(1));
        restore("Ada", "0", START.toEpochMilli(), Deadline.planned(Deadline.NEVER, earlier.toEpochMilli() << 3 | 3));

        deploy(Schedule.at(earlier));
        workers.pass(ofDays(1));

        assertThat(turns).isEmpty();
    }

    @Test
    void unreadableStateIsNamedAndHindersNoOther(CapturedOutput log) {
        restore("Aaron", "\"text\"", WorkerEntry.NO_TURN, START.plus(ofDays(1)));
        enlistAda(YEARLY, Duration.ZERO);
        deploy(EVERY_TWO_SECONDS);
        assertThat(nextTurn()).isEqualTo(START.plusSeconds(2));
        assertThat(log).contains("First failure: Aaron (test): Cannot read the state as Integer");
    }

    @ParameterizedTest
    @ValueSource(ints = {-60, 60})
    void timeThatAReleasedVersionHasTruncatedHasOneTurnThatIsNotEarly(int seconds) {
        Instant truncated = START.plusSeconds(seconds);
        long millis = truncated.toEpochMilli();
        restore("Ada", "0", WorkerEntry.NO_TURN, Deadline.planned(millis, millis << 3 | 3));
        restore("Older", "0", WorkerEntry.NO_TURN, truncated);

        deploy(Schedule.at(truncated.plusNanos(200_000)));
        workers.pass(ofSeconds(60));
        assertThat(turns).allMatch(dueAt -> !dueAt.isAfter(workers.now()));
        workers.pass(ofDays(1));
        restart();
        workers.put("Ada", 7);
        workers.pass(ofDays(1));

        assertThat(turns).hasSize(2).containsOnly(truncated.plusMillis(1));
    }

    @Test
    void turnThatAReleasedVersionHasTakenAtATruncatedTimeIsNotRepeated() {
        long millis = START.toEpochMilli();
        restore("Ada", "0", millis, Deadline.planned(Deadline.NEVER, millis << 3 | 3));
        restore("Older", "0", millis, Deadline.planned(Deadline.NEVER, Deadline.UNKNOWN));

        deploy(Schedule.at(START.plusNanos(200_000)));
        workers.put("Ada", 7);
        workers.put("Older", 7);
        workers.pass(ofDays(1));

        assertThat(turns).isEmpty();
    }
}
