package dev.dispatch.engine.turn;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyMap;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.cluster.shards.ShardClient;
import dev.dispatch.engine.shard.schedule.WallClock;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.NewWorkers;
import dev.dispatch.engine.turn.deploy.ScheduleReview;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.Schedule;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.Assert;

/** Deadlines that a wrong clock, or the former rules of a time zone, have set. */
class CorrectedDeadlineTests {

    private static final Instant START = Instant.parse("2027-03-01T05:00:00Z");
    private static final UUID SELF = new UUID(0, 1);

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final LoopFixture loop = new LoopFixture();
    private final WallClock clock = new WallClock(() -> Instant.ofEpochMilli(loop.now));
    private final ShardClient shards = mock();
    private final ScheduleReview<String> review = new ScheduleReview<>(loop.kind(), shards, clock);
    private final List<Instant> turns = new ArrayList<>();

    @BeforeEach
    void connectReview() {
        loop.now = START.toEpochMilli();
        loop.onTurn = turn -> turns.add(turn.dueAt());
        when(shards.pages(LoopFixture.SHARD)).then(call -> Stream.of(loop.shard.living()));
        when(shards.change(anyMap()))
                .then(call -> Objects.requireNonNull(call.<Map<Integer, ShardCommand<Integer>>>getArgument(0)
                                .get(LoopFixture.SHARD))
                        .run(loop.shard, loop.now));
    }

    private void use(String schedule) {
        loop.schedule = state -> schedule.startsWith("P")
                ? Schedule.every(Duration.parse(schedule))
                : schedule.equals("once") ? Schedule.once() : Schedule.cron(schedule, ZoneOffset.UTC);
    }

    private void start(String schedule) {
        use(schedule);
        loop.enlist("Ada");
        loop.start();
    }

    /** Another instance is the youngest, so only a step of the clock makes this one review. */
    private void run(Duration time) {
        for (long seconds = 0; seconds < time.toSeconds(); seconds += 2) {
            review.run(Set.of(LoopFixture.SHARD), SELF, List.of(SELF, new UUID(0, 2)));
            loop.pass(2_000);
        }
    }

    private void reviewAsAfterARestart() {
        new ScheduleReview<>(loop.kind(), shards, clock).run(Set.of(LoopFixture.SHARD), SELF, List.of(SELF));
    }

    private void step(Duration by) {
        loop.now += by.toMillis();
        loop.clockStep += by.toMillis();
    }

    private void haveWrongClock(Duration error) {
        step(error);
        run(ofSeconds(6));
        step(error.negated());
    }

    private Instant nextTurn() {
        return Instant.ofEpochMilli(loop.ada().nextTurnAt());
    }

    private void assertTurnsGoOn() {
        run(ofSeconds(4));
        turns.clear();
        run(ofSeconds(10));
        assertThat(turns).hasSizeBetween(4, 6);
    }

    @ParameterizedTest
    @CsvSource({"PT2S, PT20S", "PT2S, PT1H", "PT2S, P1D", "PT2S, P3650D", "*/2 * * * * *, P1D"})
    void turnsGoOnAfterTheClockWasAhead(String schedule, Duration error) {
        start(schedule);
        run(ofSeconds(4));

        haveWrongClock(error);

        assertTurnsGoOn();
        assertThat(turns).doesNotHaveDuplicates().allMatch(START.plusSeconds(30)::isAfter);
    }

    @Test
    void delayThatATurnHasChosenGoesOn() {
        loop.onTurn = turn -> {
            turns.add(turn.dueAt());
            turn.next(ofSeconds(2));
        };
        start("once");

        haveWrongClock(ofDays(1));

        assertTurnsGoOn();
    }

    @Test
    void retriesGoOn() {
        loop.onTurn = turn -> {
            turns.add(turn.dueAt());
            turn.retryAfter(ofSeconds(2));
            throw new IllegalStateException("Not yet");
        };
        start("once");

        haveWrongClock(ofDays(1));

        assertTurnsGoOn();
    }

    @ParameterizedTest
    @ValueSource(strings = {"once", "PT2S", "*/2 * * * * *"})
    void firstTurnOfAWorkerFromAClockThatWasAheadComesAfterARestart(String schedule) {
        step(ofDays(1));
        use(schedule);
        loop.enlist("Ada");
        step(ofDays(-1));
        loop.start();

        reviewAsAfterARestart();
        loop.pass(3_000);

        assertThat(turns).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "PT1H, 2027-03-01T06:00:00Z, 2027-03-01T07:00:00Z",
        "0 0 * * * *, 2027-03-01T06:00:00Z, 2027-03-01T07:00:00Z",
        "0 1 6 * * *, 2027-03-01T06:01:00Z, 2027-03-02T06:01:00Z"
    })
    void turnThatTheWrongClockHasBroughtForwardIsNotRepeated(String schedule, Instant early, Instant next) {
        start(schedule);
        turns.clear();

        haveWrongClock(ofDays(3));
        run(ofSeconds(6));

        assertThat(turns).containsExactly(early);
        assertThat(nextTurn()).isEqualTo(next);
    }

    @ParameterizedTest
    @CsvSource({"PT1H, PT3H", "PT1H, P20000D", "0 1 6 * * *, P1D", "0 1 6 * * *, P3D", "0 1 5 * * *, P20000D"})
    void clockThatIsBehindForAWhileAddsNoTurn(String schedule, Duration error) {
        start(schedule);
        run(ofMinutes(2));
        Instant planned = nextTurn();
        turns.clear();

        haveWrongClock(error.negated());
        run(ofSeconds(6));

        assertThat(turns).isEmpty();
        assertThat(nextTurn()).isEqualTo(planned);
    }

    @ParameterizedTest
    @CsvSource({
        "once, PT6H, false",
        "once, P30D, false",
        "0 0 3 * * *, PT25S, false",
        "PT1M, PT6H, false",
        "once, PT1H, true"
    })
    void clockThatIsBehindForAWhileChangesNoDelay(String schedule, Duration delay, boolean fails) {
        loop.onTurn = turn -> {
            turns.add(turn.dueAt());
            turn.next(delay);
            turn.retryAfter(delay);
            Assert.state(!fails, "Not yet");
        };
        start(schedule);
        if (turns.isEmpty()) {
            loop.pass(loop.ada().nextTurnAt() - loop.now);
        }
        Instant chosen = nextTurn();
        turns.clear();

        haveWrongClock(ofDays(-365));
        run(ofSeconds(6));
        reviewAsAfterARestart();

        assertThat(nextTurn()).isEqualTo(chosen);
        assertThat(turns).isEmpty();
    }

    @Test
    void timeThatIsComputedFromTheClockGoesOn() {
        loop.schedule = state -> Schedule.at(Instant.ofEpochMilli(loop.now + 2_000));
        loop.enlist("Ada");
        loop.start();

        haveWrongClock(ofDays(1));

        assertTurnsGoOn();
    }

    @Test
    void missedRunKeepsItsAlignedTimeInARetry() {
        storeDeadline("0 1 6 * * *", Instant.parse("2027-03-01T05:01:00Z"));
        loop.now += ofHours(2).toMillis();
        loop.onTurn = turn -> {
            turns.add(turn.dueAt());
            Assert.state(turn.attempt() > 1, "Not yet");
        };

        loop.start();
        loop.pass(5_000);

        assertThat(turns).hasSize(2).containsOnly(Instant.parse("2027-03-01T06:01:00Z"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 9})
    void smallStepBackRepeatsNoPeriod(int seconds) {
        start("* * * * * *");
        run(ofSeconds(20));

        step(ofSeconds(-seconds));
        reviewAsAfterARestart();
        run(ofSeconds(20));

        assertThat(turns).doesNotHaveDuplicates().isSorted();
    }

    private void storeDeadline(String schedule, Instant deadline) {
        use(schedule);
        WorkerKind<String> kind = loop.kind();
        NewWorker worker = new NewWorker("Ada", kind.write(""), kind.timing("").planned(deadline.toEpochMilli()));
        loop.shard.commands().enlist(UUID.randomUUID(), NewWorkers.of(List.of(worker)), loop.now);
    }

    /** The former rules of the zone have given the stored time. The instance starts at another time each. */
    @ParameterizedTest
    @CsvSource({
        "05:01, 0, false",
        "05:01, 0, true",
        "05:01, 30, true",
        "05:01, 90, true",
        "07:01, 0, true",
        "07:01, 90, true"
    })
    void dailyJobRunsOnceWhenItsZoneHasAnotherOffset(String stored, int minutesUntilStart, boolean isReviewed) {
        storeDeadline("0 1 6 * * *", Instant.parse("2027-03-01T" + stored + ":00Z"));
        loop.now += ofMinutes(minutesUntilStart).toMillis();
        if (isReviewed) {
            reviewAsAfterARestart();
        }

        loop.start();
        loop.pass(ofHours(3).toMillis());

        assertThat(turns).containsExactly(Instant.parse("2027-03-01T06:01:00Z"));
        assertThat(nextTurn()).isEqualTo(Instant.parse("2027-03-02T06:01:00Z"));
    }

    @Test
    void storedDeadlineThatSkipsAMonthIsPulledIn() {
        storeDeadline("0 30 9 28W * ?", Instant.parse("2027-04-28T09:30:00Z"));

        reviewAsAfterARestart();

        assertThat(nextTurn()).isEqualTo(Instant.parse("2027-03-29T09:30:00Z"));
    }

    @Test
    void storedWorkerWithARefusedCronFailsBeforeItsTurn() {
        storeDeadline("0 * * * * *", START);
        use("0 */90 * * * *");

        loop.start();
        loop.pass(10_000);

        assertThat(turns).isEmpty();
        assertThat(Objects.requireNonNull(loop.ada().entry().failure()).message())
                .contains("use every");
    }
}
