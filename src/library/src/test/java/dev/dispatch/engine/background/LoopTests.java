package dev.dispatch.engine.background;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoopTests {
    private final AtomicInteger steps = new AtomicInteger();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final Loop loop = new Loop("test", this::step, 1, failures::add);

    private long step() {
        steps.incrementAndGet();
        loop.runTasks();
        return Long.MAX_VALUE;
    }

    @AfterEach
    void stop() {
        loop.stop();
        assertThat(loop.awaitEnd(Duration.ofMinutes(1))).isTrue();
    }

    @Test
    void wakeUpSurvivesAWaitWithinTheStep() {
        loop.execute(() -> {
            loop.wake();
            LockSupport.parkNanos(1);
        });
        loop.start();

        await().until(() -> steps.get() == 2);
    }

    @Test
    void errorIsReportedAndTheStepIsRetried() {
        loop.execute(() -> {
            throw new LinkageError("planted");
        });
        loop.start();

        await().until(() -> steps.get() == 2);
        assertThat(failures).singleElement().isInstanceOf(LinkageError.class);
    }

    @Test
    void forgottenWakeUpDoesNotEndThePause() {
        loop.execute(() -> {
            loop.wake();
            loop.forgetWakeUps();
        });
        loop.start();

        await().during(Duration.ofMillis(100)).until(() -> steps.get() == 1);
    }

    @Test
    void abortInterruptsTheStep() {
        loop.execute(() -> {
            while (!Thread.interrupted()) {
                LockSupport.park();
            }
        });
        loop.start();
        await().until(() -> steps.get() == 1);
        assertThat(loop.awaitEnd(Duration.ZERO)).isFalse();

        loop.abort();

        assertThat(loop.awaitEnd(Duration.ofMinutes(1))).isTrue();
        assertThat(steps).hasValue(1);
    }
}
