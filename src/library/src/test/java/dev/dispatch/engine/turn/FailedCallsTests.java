package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.dispatch.engine.background.Meters;
import dev.dispatch.engine.shard.history.FailureGroup;
import dev.dispatch.engine.shard.history.ShardCount;
import dev.dispatch.engine.turn.observation.KindMetrics;
import dev.dispatch.worker.MessageRejectedException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Which failures of messages count as failed calls, and how long their causes stay. */
class FailedCallsTests {
    private final LoopFixture loop = new LoopFixture();
    private final TurnLoop<String> turns;

    FailedCallsTests() {
        loop.settings.put("max-attempts", "1");
        loop.metrics = new KindMetrics(Meters.NONE, loop.kind().name(), false, true, () -> ShardCount.NONE);
        turns = loop.start();
    }

    private void call(String worker, RuntimeException failure) {
        loop.onMessage = turn -> {
            throw failure;
        };
        loop.call(worker, "a");
        loop.pass(10);
    }

    @Test
    void causeCountsItsCallsUntilAnHourAfterTheLastOne() {
        for (String worker : new String[] {"Ada", "Bob"}) {
            call(worker, new IllegalStateException("No price for " + worker));
            loop.now += Duration.ofMinutes(59).toMillis();
        }

        assertThat(turns.failedCalls())
                .extracting(FailureGroup::workers, FailureGroup::message)
                .containsExactly(tuple(2L, "IllegalStateException: No price for Bob"));
        loop.now += Duration.ofMinutes(1).toMillis();
        assertThat(turns.failedCalls()).isEmpty();
    }

    @Test
    void newCauseReplacesTheOldestEvenIfThatIsMoreFrequent() {
        for (int line = 1; line <= 30; line++) {
            RuntimeException failure = new IllegalStateException();
            failure.setStackTrace(new StackTraceElement[] {new StackTraceElement("Shop", "pay", null, line)});
            call("Worker " + line, failure);
            if (line < 30) {
                call("Worker " + line, failure);
            }
        }

        assertThat(turns.failedCalls())
                .extracting(FailureGroup::worker)
                .hasSize(20)
                .contains("Worker 11", "Worker 30");
    }

    @Test
    void callThatFailsDuringAnErasureLeavesNoText() {
        call("Bob", new IllegalArgumentException("No price for Bob"));
        loop.onMessage = turn -> {
            turns.forgetFailedCalls("Ada"::equals);
            throw new IllegalStateException("No price for Ada");
        };

        loop.call("Ada", "a");
        loop.pass(10);

        assertThat(turns.failedCalls()).extracting(FailureGroup::worker).containsExactly("Bob");
    }

    @Test
    void rejectionIsNoFailedCallEvenIfItIsWrapped() {
        call("Ada", new MessageRejectedException(""));
        call("Bob", new IllegalStateException(new MessageRejectedException("Too\nlate") {}));

        assertThat(loop.replies()).hasSize(2);
        assertThat(turns.failedCalls()).isEmpty();
    }

    @Test
    void messageWithoutACallerIsNoFailedCall() {
        loop.onMessage = turn -> {
            throw new IllegalStateException();
        };
        loop.send("a");
        loop.pass(10);

        assertThat(loop.deadLetters()).hasSize(1);
        assertThat(turns.failedCalls()).isEmpty();
    }

    @Test
    void failureThatTheNextOwnerRepeatsIsNoFailedCall() {
        turns.phases().beginStop();
        call("Ada", new IllegalStateException("The pool is closed"));

        assertThat(loop.replies()).isEmpty();
        assertThat(turns.failedCalls()).isEmpty();
    }
}
