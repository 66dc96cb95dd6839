package dev.dispatch.engine.background;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TaskThreadTests {
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final TaskThread thread = new TaskThread("test-", true, failures::add);

    @AfterEach
    void abort() {
        thread.abort();
    }

    @Test
    void repeatedTaskGoesOnAfterAnError() {
        Runnable failing = () -> {
            throw new StackOverflowError();
        };

        Future<?> runs = thread.repeat(failing, Duration.ZERO, Duration.ofMillis(1));

        await().until(() -> failures.size() >= 3);
        assertThat(runs.isDone()).isFalse();
    }

    @Test
    void stopLetsQueuedTasksRunAndDropsLaterOnes() {
        CountDownLatch stopped = new CountDownLatch(1);
        List<String> events = new CopyOnWriteArrayList<>();
        thread.execute(() -> await().until(() -> stopped.getCount() == 0));
        thread.execute(() -> events.add("queued"));

        thread.stop();
        thread.execute(() -> events.add("late"));
        stopped.countDown();

        await().until(() -> !events.isEmpty());
        assertThat(events).containsExactly("queued");
        assertThat(failures).isEmpty();
    }

    @Test
    void abortCancelsATaskThatWaits() {
        Future<?> later = thread.schedule(() -> {}, Duration.ofDays(1));

        thread.abort();

        assertThat(later.isCancelled()).isTrue();
    }
}
