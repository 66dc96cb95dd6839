package dev.dispatch.worker;

import dev.dispatch.engine.client.KindWorkers;
import dev.dispatch.engine.testkit.ManualClock;
import dev.dispatch.engine.testkit.ManualShard;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs workers in a unit test, without network and threads. Time stands still until the test lets it pass:
 *
 * <pre>{@code
 * TestWorkers<Trial> trials = new TestWorkers<>(new TrialWorker(mails), Trial.class, Instant.parse("2027-01-01T00:00:00Z"));
 * trials.enlist("Ada", new Trial("ada@example.org"));
 * trials.pass(Duration.ofDays(30));
 * }</pre>
 *
 * <p>Workers should read the time from {@link Turn#dueAt}. A turn that fails is retried as in production, but without
 * jitter; {@link Status#lastFailure} says why. {@link AutoConfigureTestWorkers} provides this class in a Spring test.
 *
 * <p>A message waits until the next {@link #pass}, for which {@code Duration.ZERO} is enough. {@code call} does that by
 * itself, so it also runs whatever else is due. It throws at once where it would have to wait.
 *
 * <p>{@link #step} takes one turn while the time stands still, and {@link #jump} lets time pass without turns.
 *
 * <p>The listeners of {@link #watch} wait for {@code pass} or {@code step}, which run them at their start and after
 * each turn or message.
 */
public final class TestWorkers<S> extends KindWorkers<S> {
    private final ManualShard<S> shard;

    /** With Jackson's default mapper, and the modules on the class path. */
    public TestWorkers(Worker<S> worker, Class<S> state, Instant start) {
        this(worker, state, start, defaultMapper());
    }

    /** With the mapper of the application, for states that need its settings or serializers. */
    public TestWorkers(Worker<S> worker, Class<S> state, Instant start, JsonMapper mapper) {
        this(ManualShard.of(worker, state, new ManualClock(start), mapper));
    }

    /**
     * Shares the clock of another kind. Then {@link #pass} runs the workers of both, and {@link #afterTurn} works
     * between them.
     */
    public TestWorkers(Worker<S> worker, Class<S> state, TestWorkers<?> other) {
        this(worker, state, other, defaultMapper());
    }

    /** Shares the clock of another kind, and uses the mapper of the application. */
    public TestWorkers(Worker<S> worker, Class<S> state, TestWorkers<?> other, JsonMapper mapper) {
        this(ManualShard.of(worker, state, other.shard.clock(), mapper));
    }

    /** Also for {@link AutoConfigureTestWorkers}, by reflection. */
    private TestWorkers(ManualShard<S> shard) {
        super(shard, shard.clock()::now);
        this.shard = shard;
        shard.clock().add(watches);
    }

    private static JsonMapper defaultMapper() {
        return JsonMapper.builder().findAndAddModules().build();
    }

    @Override
    public OnCommit<S> afterTurn(Turn turn) {
        shard.clock().requireOwnTurn();
        return super.afterTurn(turn);
    }

    /** Sets {@code max-attempts} for the turns and messages of this kind, and returns this object. */
    public TestWorkers<S> maxAttempts(int attempts) {
        shard.setMaxAttempts(attempts);
        return this;
    }

    /** The dead letters of this kind, the oldest first. */
    public List<DeadLetterEvent> deadLetters() {
        return shard.deadLetters();
    }

    /** A clock in UTC that always shows {@link #now}, for the code under test. */
    public Clock clock() {
        return shard.clock().asClock();
    }

    /** The present time of the test. */
    public Instant now() {
        return shard.clock().now();
    }

    /**
     * Advances the clock, and runs each due turn and message at its deadline. The time is rounded up to a millisecond,
     * as deadlines are.
     *
     * @throws AssertionError if an assertion fails in a turn or a listener; the clock then stays at that time
     */
    public void pass(Duration time) {
        shard.clock().pass(time);
    }

    /**
     * Advances the clock without running anything, as in an outage of all instances. The overdue turns and messages of
     * all kinds wait for the next {@link #pass} or {@link #step}.
     *
     * @throws IllegalArgumentException if the time is negative
     */
    public void jump(Duration time) {
        shard.clock().jump(time);
    }

    /**
     * Runs one attempt of the turn or message of this kind that has been due for longest. The clock stands still. Other
     * kinds get the changes of {@link #afterTurn}, but run nothing, so a test can choose the order of the kinds.
     *
     * @return false if nothing of this kind is due
     * @throws AssertionError if an assertion fails in the turn or a listener
     */
    public boolean step() {
        return shard.clock().step(shard);
    }
}
