package dev.dispatch.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a worker does over time, on the clock of {@link TestWorkers}. */
class TestWorkersTests {
    private static final Instant START = Instant.parse("2027-03-01T00:00:00Z");

    private record Counter(int turns) {}

    private final List<String> log = new ArrayList<>();

    private TestWorkers<Counter> counting(Schedule schedule) {
        return new TestWorkers<>(
                new Worker<>() {
                    @Override
                    public Counter turn(Counter state, Turn turn) {
                        log.add(turn.name() + " at " + turn.dueAt());
                        return new Counter(state.turns() + 1);
                    }

                    @Override
                    public Schedule schedule(Counter state) {
                        return schedule;
                    }
                },
                Counter.class,
                START);
    }

    private static int turns(TestWorkers<Counter> workers, String name) {
        return workers.find(name).orElseThrow().state().turns();
    }

    @Test
    void workerActsInEachIntervalOfThirtyDays() {
        TestWorkers<Counter> workers = counting(Schedule.every(Duration.ofMinutes(10)));
        assertThat(workers.enlist("Ada", new Counter(0))).isTrue();
        assertThat(workers.enlist("Ada", new Counter(7))).isFalse();

        workers.pass(Duration.ofDays(30));

        assertThat(turns(workers, "Ada")).isEqualTo(30 * 24 * 6 + 1);
        assertThat(workers.now()).isEqualTo(START.plus(Duration.ofDays(30)));
    }

    @Test
    void workerWithoutScheduleActsOnceAfterEachChange() {
        TestWorkers<Counter> workers = counting(Schedule.once());
        workers.enlist("Ada", new Counter(0));
        workers.pass(Duration.ofDays(1));
        assertThat(workers.find("Ada").orElseThrow().nextTurn()).isNull();

        workers.update("Ada", state -> new Counter(10));
        workers.pass(Duration.ofDays(1));
        assertThat(turns(workers, "Ada")).isEqualTo(11);

        assertThat(workers.run("Ada")).isTrue();
        workers.pass(Duration.ZERO);
        assertThat(turns(workers, "Ada")).isEqualTo(12);
    }

    @Test
    void turnAtATimeIsTakenOnce() {
        TestWorkers<Counter> workers = counting(Schedule.at(START.plus(Duration.ofDays(3))));
        workers.enlist("Ada", new Counter(0));
        workers.pass(Duration.ofDays(2));
        assertThat(log).isEmpty();
        workers.pass(Duration.ofDays(2));
        workers.update("Ada", UnaryOperator.identity());
        workers.pass(Duration.ofDays(2));
        assertThat(log).containsExactly("Ada at 2027-03-04T00:00:00Z");
    }

    @Test
    void cronFollowsTheClocksOfItsZone() {
        TestWorkers<Counter> workers = counting(Schedule.cron("0 30 2 * * *", ZoneId.of("Europe/Berlin")));
        workers.enlist("Ada", new Counter(0));
        workers.pass(Duration.ofDays(26));
        log.clear();
        workers.pass(Duration.ofDays(4));
        // on the 28th, the clocks go from 02:00 to 03:00
        assertThat(log)
                .containsExactly(
                        "Ada at 2027-03-27T01:30:00Z",
                        "Ada at 2027-03-28T01:30:00Z",
                        "Ada at 2027-03-29T00:30:00Z",
                        "Ada at 2027-03-30T00:30:00Z");
        workers.pass(Duration.ofDays(214));
        log.clear();
        workers.pass(Duration.ofDays(2));
        // on October 31st, they go back from 03:00 to 02:00
        assertThat(log).containsExactly("Ada at 2027-10-31T00:30:00Z", "Ada at 2027-11-01T01:30:00Z");
    }

    @Test
    void updateKeepsTheTurnOfAnOverdueTimeOfCron() {
        TestWorkers<Counter> workers = counting(Schedule.cron("0 30 2 * * *", ZoneId.of("UTC")));
        workers.enlist("Ada", new Counter(0));
        workers.pause("Ada");
        workers.pass(Duration.ofHours(3));
        workers.update("Ada", UnaryOperator.identity());
        workers.resume("Ada");
        workers.pass(Duration.ofDays(1));
        assertThat(log).containsExactly("Ada at 2027-03-01T02:30:00Z", "Ada at 2027-03-02T02:30:00Z");
    }

    @Test
    void rareWorkerTakesNoTurnsFromAFrequentOne() {
        TestWorkers<Counter> workers = new TestWorkers<>(
                (state, turn) -> {
                    turn.next(Duration.ofHours(turn.name().equals("Rare") ? 10 : 1));
                    return new Counter(state.turns() + 1);
                },
                Counter.class,
                START);
        workers.enlist(Map.of("Rare", new Counter(0), "Frequent", new Counter(0)));
        workers.pass(Duration.ofDays(1));
        assertThat(List.of(turns(workers, "Rare"), turns(workers, "Frequent"))).containsExactly(3, 25);
    }

    @Test
    void hugeStateIsRefusedAndChangesNothing() {
        TestWorkers<String> workers = new TestWorkers<>((state, turn) -> state, String.class, START);
        workers.enlist("Ada", "small");
        String huge = "x".repeat(10_000_000);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> workers.enlist("Bob", huge))
                .withMessageContaining("max-state");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> workers.update("Ada", state -> huge))
                .withMessageContaining("max-state");
        assertThat(workers.stream()).extracting(Status::state).containsExactly("small");
    }

    @Test
    void firstTurnsOfManyAreSpreadOverTheInterval() {
        TestWorkers<Counter> workers = counting(Schedule.every(Duration.ofSeconds(4)));
        Map<String, Counter> many = IntStream.range(0, 800)
                .boxed()
                .collect(Collectors.toMap(number -> "Device " + number, number -> new Counter(0)));
        assertThat(workers.enlist(many)).isEqualTo(800);
        workers.pass(Duration.ofSeconds(2));
        assertThat(log).hasSizeBetween(400, 600);
        workers.pass(Duration.ofSeconds(2));
        assertThat(workers.stream())
                .hasSize(800)
                .allSatisfy(device -> assertThat(device.state().turns()).isGreaterThan(0));
    }

    @Test
    void failedTurnIsRetriedWithGrowingPausesUnderTheSameId() {
        AtomicInteger failures = new AtomicInteger(4);
        List<String> ids = new ArrayList<>();
        TestWorkers<Counter> workers = new TestWorkers<>(
                (state, turn) -> {
                    ids.add(turn.id());
                    log.add(turn.failingFor().toString());
                    if (failures.getAndDecrement() > 0) {
                        throw new IllegalStateException("no\nanswer");
                    }
                    return new Counter(state.turns() + 1);
                },
                Counter.class,
                START);
        workers.enlist("Ada", new Counter(0));
        workers.pass(Duration.ofSeconds(3));
        assertThat(workers.find("Ada").orElseThrow())
                .returns("IllegalStateException: no; answer", Status::lastFailure)
                .returns(START.plusSeconds(7), Status::nextTurn)
                .returns(new Counter(0), Status::state);

        workers.pass(Duration.ofMinutes(1));
        assertThat(log).containsExactly("PT0S", "PT1S", "PT3S", "PT7S", "PT15S");
        assertThat(ids).hasSize(5).containsOnly(ids.get(0));
        assertThat(workers.find("Ada").orElseThrow())
                .returns(null, Status::lastFailure)
                .returns(new Counter(1), Status::state);
    }

    @Test
    @SuppressWarnings("NullAway") // returns null on purpose
    void badResultsAreFailures() {
        TestWorkers<String> workers = new TestWorkers<>(
                (state, turn) -> state.equals("null") ? null : "x".repeat(100_000), String.class, START);
        workers.enlist("Null", "null");
        workers.enlist("Large", "large");
        workers.pass(Duration.ZERO);
        assertThat(workers.find("Null").orElseThrow().lastFailure())
                .isEqualTo("IllegalStateException: The turn returned null instead of the new state");
        assertThat(workers.find("Large").orElseThrow().lastFailure())
                .isEqualTo("IllegalArgumentException: A state of 100,002 bytes is too large; "
                        + "dispatch.workers.test.max-state allows 65,536");
    }

    @Test
    void workerThatFillsTheHeapIsPaused() {
        TestWorkers<String> workers = new TestWorkers<>(
                (state, turn) -> {
                    log.add(state);
                    throw new OutOfMemoryError();
                },
                String.class,
                START);
        workers.enlist("Ada", "greedy");
        workers.pass(Duration.ofDays(1));
        assertThat(log).hasSize(3);
        assertThat(workers.find("Ada").orElseThrow().paused()).isTrue();
        assertThat(workers.find("Ada").orElseThrow().lastFailure()).contains("ran out of memory");
    }

    @Test
    void turnChoosesTheNextOneOrTheLast() {
        TestWorkers<Counter> workers = new TestWorkers<>(
                (state, turn) -> {
                    log.add(turn.dueAt().toString());
                    if (state.turns() == 2) {
                        turn.finish();
                    }
                    turn.next(Duration.ofDays(7));
                    return new Counter(state.turns() + 1);
                },
                Counter.class,
                START);
        workers.enlist("Ada", new Counter(0));
        workers.pass(Duration.ofDays(60));
        assertThat(log).containsExactly("2027-03-01T00:00:00Z", "2027-03-08T00:00:00Z", "2027-03-15T00:00:00Z");
        assertThat(workers.find("Ada")).isEmpty();
        assertThat(workers.enlist("Ada", new Counter(0))).isTrue();
    }

    @Test
    void pausedWorkerGoesOnWhenResumed() {
        TestWorkers<Counter> workers = counting(Schedule.every(Duration.ofHours(1)));
        workers.enlist("Ada", new Counter(0));
        workers.pass(Duration.ofMinutes(90));
        assertThat(workers.pause("Ada")).isTrue();
        assertThat(workers.run("Ada")).isFalse();
        workers.pass(Duration.ofDays(1));
        assertThat(turns(workers, "Ada")).isEqualTo(2);
        assertThat(workers.resume("Ada")).isTrue();
        workers.pass(Duration.ofMinutes(1));
        assertThat(turns(workers, "Ada"))
                .as("one turn for all that were missed")
                .isEqualTo(3);
        assertThat(workers.terminate("Ada")).isTrue();
        assertThat(workers.pause("Ada")).isFalse();
    }

    @Test
    void turnCannotUpdateItsOwnWorker() {
        List<TestWorkers<Counter>> workers = new ArrayList<>();
        workers.add(new TestWorkers<>(
                (state, turn) -> {
                    assertThatIllegalStateException()
                            .isThrownBy(() -> workers.get(0).update(turn.name(), UnaryOperator.identity()))
                            .withMessageContaining("cannot be updated from within a turn");
                    return new Counter(1);
                },
                Counter.class,
                START));
        workers.get(0).enlist("Ada", new Counter(0));
        workers.get(0).pass(Duration.ZERO);
        assertThat(turns(workers.get(0), "Ada")).isEqualTo(1);
    }

    @Test
    void failedAssertionOfATurnFailsTheTest() {
        AssertionError failed = new AssertionError("Expected no mail");
        TestWorkers<String> workers = new TestWorkers<>(
                (state, turn) -> {
                    if (turn.name().equals("Ada")) {
                        throw failed;
                    }
                    return "done";
                },
                String.class,
                START);
        workers.enlist(Map.of("Ada", "new", "Bob", "new"));

        assertThatThrownBy(() -> workers.pass(Duration.ofSeconds(5))).isSameAs(failed);

        assertThat(workers.stream()).extracting(Status::state).containsOnly("new", "done");
    }

    @Test
    void dueTurnDoesNotBeginAfterAnotherTurnHasPausedOrTerminatedItsWorker() {
        List<TestWorkers<String>> self = new ArrayList<>();
        TestWorkers<String> workers = new TestWorkers<>(
                (state, turn) -> {
                    log.add(turn.name());
                    if (log.size() == 1) {
                        List<String> others = new ArrayList<>(List.of("Ada", "Bob", "Cy"));
                        others.remove(turn.name());
                        self.get(0).pause(others.get(0));
                        self.get(0).terminate(others.get(1));
                    }
                    return state;
                },
                String.class,
                START);
        self.add(workers);
        workers.enlist(Map.of("Ada", "new", "Bob", "new", "Cy", "new"));

        workers.pass(Duration.ofHours(1));
        assertThat(log).hasSize(1);

        List.of("Ada", "Bob", "Cy").forEach(workers::resume);
        workers.pass(Duration.ofHours(1));
        assertThat(log).hasSize(2).doesNotHaveDuplicates();
    }
}
