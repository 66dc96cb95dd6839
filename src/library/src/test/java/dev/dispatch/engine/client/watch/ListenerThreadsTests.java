package dev.dispatch.engine.client.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.StringUtils;

/** Real threads, but the test moves the clock and runs each check. */
@ExtendWith(OutputCaptureExtension.class)
class ListenerThreadsTests {
    private static final String WARNING = "Watch listeners of lots are stalled";

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final Queue<Thread> created = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> checks = new ConcurrentLinkedQueue<>();
    private final AtomicLong nanos = new AtomicLong();
    private final ListenerThreads threads = new ListenerThreads("lots", this::start, checks::add, nanos::get);
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    @AfterEach
    void stop() {
        end.complete(true);
    }

    /** Returns when the listener waits or has returned, so that the clock never moves before a call has begun. */
    private void start(Runnable task) {
        Thread thread = Thread.ofVirtual().unstarted(task);
        created.add(thread);
        thread.start();
        while (thread.getState() == Thread.State.RUNNABLE) {
            LockSupport.parkNanos(10_000);
        }
    }

    private void add(int count, Runnable listener) {
        for (int number = 0; number < count; number++) {
            threads.execute(listener);
        }
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
        Runnable check = checks.poll();
        if (check != null) {
            check.run();
        }
    }

    private void passSeconds(int seconds) {
        for (int second = 0; second < seconds; second++) {
            pass(Duration.ofSeconds(1));
        }
    }

    /** Waits until so many calls have begun in all, and so many of them are still running. */
    private void awaitCalls(int begun, int running) {
        await().until(() -> created.size() == begun
                && created.stream().filter(Thread::isAlive).count() == running);
    }

    @ParameterizedTest
    @CsvSource({"15, 0, 0", "16, 40, 1", "17, 40, 1", "200, 51, 1", "255, 54, 1"})
    void crowdOfStalledListenersDelaysAnotherLittleOverASecond(int stalled, int checks, int lines, CapturedOutput log) {
        CompletableFuture<Boolean> other = new CompletableFuture<>();
        add(stalled, end::join);
        add(1, () -> other.complete(true));

        for (int check = 0; check < checks; check++) {
            pass(Duration.ofMillis(ListenerThreads.CHECK_MILLIS));
        }

        await().until(other::isDone);
        assertThat(StringUtils.countOccurrencesOf(log.toString(), WARNING)).isEqualTo(lines);
    }

    /** The usual time is an average, so a single slow call barely raises it. */
    @ParameterizedTest
    @CsvSource({"1, 37, 38", "16, 386, 387"})
    void listenersBesideACrowdGetTwiceTheUsualTime(int slowCalls, int tooEarly, int enough) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        add(slowCalls, answer::join);
        pass(Duration.ofMillis(300));
        answer.complete(true);
        awaitCalls(slowCalls, 0);
        add(1_000, end::join);
        passSeconds(1);

        pass(Duration.ofMillis(tooEarly));
        assertThat(created).hasSize(slowCalls + 32);
        pass(Duration.ofMillis(enough - tooEarly));
        assertThat(created).hasSize(slowCalls + 48);
    }

    @Test
    void listenersThatTakeLessThanASecondRun16AtATime(CapturedOutput log) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        add(16, answer::join);
        add(1_000, end::join);

        pass(Duration.ofMillis(999));
        assertThat(created).hasSize(16);
        answer.complete(true);
        awaitCalls(32, 16);
        pass(Duration.ofMillis(999));

        assertThat(created).hasSize(32);
        assertThat(log).doesNotContain(WARNING);
    }

    @Test
    void listenersBesideStalledOnesRun16AtATime() {
        add(200, end::join);
        passSeconds(13);

        add(1_000, end::join);

        assertThat(created).hasSize(216);
    }

    @Test
    void slowListenersThatReturnLeaveNoExtraRoom() {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        add(16, answer::join);
        add(1_000, end::join);
        passSeconds(1);

        answer.complete(true);

        awaitCalls(32, 16);
    }

    @Test
    void atMost256ListenersRunAndTheRestFollowWhenTheyReturn() {
        add(1_000, end::join);

        passSeconds(60);
        assertThat(created).hasSize(256);

        end.complete(true);
        awaitCalls(1_000, 0);
        passSeconds(1);
        assertThat(checks).isEmpty();
    }

    @Test
    void listenersThatStallAMomentApartCauseTheWarning(CapturedOutput log) {
        add(1, end::join);
        pass(Duration.ofMillis(500));
        add(16, end::join);
        pass(Duration.ofMillis(500));
        assertThat(log).doesNotContain(WARNING);

        pass(Duration.ofMillis(500));

        assertThat(log).containsOnlyOnce(WARNING);
    }

    @Test
    void listenerWaitsUntilAThreadCanBeStarted() {
        AtomicBoolean hasThreads = new AtomicBoolean();
        Executor limited = task -> {
            if (!hasThreads.get()) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            start(task);
        };
        new ListenerThreads("lots", limited, checks::add, nanos::get).execute(end::join);
        passSeconds(1);

        hasThreads.set(true);
        passSeconds(1);

        awaitCalls(1, 1);
    }

    @Test
    void warningRepeatsAfterTenMinutes(CapturedOutput log) {
        add(16, end::join);
        passSeconds(1);
        pass(Duration.ofMinutes(9));
        assertThat(log).containsOnlyOnce(WARNING);

        pass(Duration.ofMinutes(1));

        assertThat(StringUtils.countOccurrencesOf(log.toString(), WARNING)).isEqualTo(2);
    }
}
