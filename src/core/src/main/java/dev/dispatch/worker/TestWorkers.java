package dev.dispatch.worker;

import dev.dispatch.engine.call.KindWorkers;
import dev.dispatch.engine.testkit.ManualClock;
import dev.dispatch.engine.testkit.ManualRoster;
import java.time.Duration;
import java.time.Instant;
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
 * <p>Workers should read the time from {@link Turn#dueAt}. A turn that fails is retried as in production, but without jitter; {@link Status#lastFailure} says
 * why. {@link AutoConfigureTestWorkers} provides this class in a Spring test.
 */
public final class TestWorkers<S> extends KindWorkers<S> {
    private final ManualClock clock;

    /** With Jackson's default mapper, and the modules on the class path. */
    public TestWorkers(Worker<S> worker, Class<S> state, Instant start) {
        this(worker, state, start, JsonMapper.builder().findAndAddModules().build());
    }

    /** With the mapper of the application, for states that need its settings or serializers. */
    public TestWorkers(Worker<S> worker, Class<S> state, Instant start, JsonMapper mapper) {
        this(ManualRoster.of(worker, state, start, mapper));
    }

    /** Also for {@link AutoConfigureTestWorkers}, by reflection. */
    private TestWorkers(ManualRoster<S> roster) {
        super(roster.kind(), roster, roster.clock()::now);
        this.clock = roster.clock();
    }

    /** The present time of the test. */
    public Instant now() {
        return clock.now();
    }

    /**
     * Advances the clock, and runs each due turn at its deadline. The time is rounded up to a millisecond, as deadlines are.
     *
     * @throws AssertionError if an assertion fails in a turn; the clock then stays at the time of that turn
     */
    public void pass(Duration time) {
        clock.pass(time);
    }
}
