package dev.dispatch.engine.turn;

import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.worker.TurnResult;
import dev.dispatch.engine.shard.worker.TurnResult.Outcome;
import dev.dispatch.engine.turn.observation.CauseChain;
import dev.dispatch.engine.turn.observation.FailureLog;
import dev.dispatch.engine.turn.observation.KindMetrics;
import dev.dispatch.engine.turn.observation.StackTraceCache;
import dev.dispatch.engine.turn.observation.TracePropagator;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.MDC;

/**
 * Shows the attempts of a kind to the tools of the application: as observations, in the MDC, and in the log if they
 * fail. Thread-safe.
 */
public final class TurnObserver {
    /** Micrometer makes timers of this name, so it must differ from the meters of {@link KindMetrics}. */
    private static final String OBSERVATION = "dispatch.turn";

    private static final String KIND = "worker.kind";
    private static final String NAME = "worker.name";
    private static final String TURN = "turn.id";
    private static final String MESSAGE = "message.type";

    private final String kind;
    private final String spanName;
    private final Supplier<ObservationRegistry> registry;
    private final TracePropagator traces;
    private final FailureLog failures;
    private final FailureLog messageFailures;
    private final FailureLog giveUps;
    private final StackTraceCache stackTraces;

    /** The registry is looked up only in a turn, because its handlers may depend on the workers. */
    public TurnObserver(String kind, Supplier<ObservationRegistry> registry, TracePropagator traces) {
        this.kind = kind;
        this.spanName = "turn " + kind;
        this.registry = registry;
        this.traces = traces;
        this.failures = new FailureLog(kind, System::nanoTime);
        this.messageFailures = new FailureLog(
                kind, "A message to", "More messages to " + kind + " fail or must wait", System::nanoTime);
        this.giveUps =
                new FailureLog(kind, "A turn of", "More turns of " + kind + " use up their attempts", System::nanoTime);
        this.stackTraces = new StackTraceCache(kind);
    }

    public StackTraceCache stackTraces() {
        return stackTraces;
    }

    FailureLog failures() {
        return failures;
    }

    TracePropagator traces() {
        return traces;
    }

    /**
     * Makes the attempt exactly once, also if a handler of observations fails. Replaces the MDC of the calling thread.
     */
    void observe(RunningTurn<?> turn) {
        MDC.setContextMap(Map.of(KIND, kind, NAME, turn.name(), TURN, turn.id()));
        try {
            Observation observation = start(turn);
            try {
                observation.scoped(() -> attempt(turn, observation));
            } finally {
                observation.stop();
            }
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            if (turn.wasAttempted() && !turn.hasResult()) {
                throw e;
            }
            CauseChain causes = CauseChain.of(e);
            failures.log(turn.name(), "could not be observed, and counts all the same: " + causes.message(), causes);
            if (!turn.wasAttempted()) {
                attempt(turn, Observation.NOOP);
            }
        }
    }

    private Observation start(RunningTurn<?> turn) {
        Observation observation = Observation.createNotStarted(OBSERVATION, registry.get());
        if (observation.isNoop()) {
            return observation.start();
        }
        observation
                .contextualName(spanName)
                .lowCardinalityKeyValue("kind", kind)
                .highCardinalityKeyValue(NAME, turn.name())
                .highCardinalityKeyValue(TURN, turn.id());
        Message message = turn.message();
        if (message != null) {
            observation.contextualName("receive " + kind).highCardinalityKeyValue(MESSAGE, message.type());
        }
        String trace = turn.trace();
        if (trace == null) {
            observation.start();
        } else {
            traces.continueIn(trace, observation::start);
        }
        return observation;
    }

    private void attempt(RunningTurn<?> turn, Observation observation) {
        CauseChain causes = turn.callWorker(observation.isNoop() ? null : traces.sampledId());
        TurnResult result = turn.result();
        observation.lowCardinalityKeyValue("outcome", outcomeOf(result));
        FailureLog log = turn.isMessage() ? messageFailures : failures;
        if (result.outcome() == Outcome.POSTPONED) {
            log.log(turn.name(), "waits: " + result.failure());
        } else if (causes != null) {
            // A rejection is no fault of the application. It reaches the caller, or is logged as a dead letter
            if (!turn.isMessage() || causes.rejection() == null) {
                log.log(turn.name(), "failed: " + result.failure(), causes);
                stackTraces.add(causes);
            }
            observation.error(causes.failure());
        } else if (turn.handledFailure() != null) {
            giveUps.log(turn.name(), "was ended by giveUp(): " + turn.handledFailure());
        } else if (turn.isTimedOut()) {
            log.log(
                    turn.name(),
                    "took %d ms, longer than %s; it ended normally, so its result counts"
                            .formatted(result.tookMillis(), turn.timeoutSetting()));
        }
    }

    private static String outcomeOf(TurnResult result) {
        return switch (result.outcome()) {
            case DUPLICATE -> "duplicate";
            case POSTPONED -> "postponed";
            case SNOOZED -> "snoozed";
            default -> result.isFailure() ? "failed" : "completed";
        };
    }
}
