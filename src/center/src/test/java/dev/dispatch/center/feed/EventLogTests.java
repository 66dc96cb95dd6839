package dev.dispatch.center.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.ringbuffer.ReadResultSet;
import com.hazelcast.ringbuffer.Ringbuffer;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.testing.PatientWaits;
import dev.dispatch.testing.Slow;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

@CenterTest
@Slow
class EventLogTests {
    private final Ringbuffer<String> ring;
    private final EventLog<String> log;

    EventLogTests(HazelcastInstance center) {
        ring = mock(delegatesTo(center.getRingbuffer("test-" + UUID.randomUUID())));
        HazelcastInstance hazelcast = mock();
        when(hazelcast.getConfig()).thenReturn(new Config());
        when(hazelcast.<String>getRingbuffer("log")).thenReturn(ring);
        log = new EventLog<>(hazelcast, "log", "feed", task -> failure -> {});
        log.add("first");
        log.add("second");
        await().untilAsserted(() -> assertThat(log.latest().join()).containsExactly("second", "first"));
    }

    @Test
    void readsDoNotWaitLongForUnreachableOwner() {
        CompletableFuture<ReadResultSet<String>> answer = new CompletableFuture<>();
        doReturn(answer).when(ring).readManyAsync(anyLong(), anyInt(), anyInt(), any());

        long start = System.nanoTime();
        for (int i = 0; i < 200; i++) {
            assertThat(log.latest().join()).containsExactly("second", "first");
        }

        // over three minutes, if each call waited as long as the first
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(PatientWaits.LIMIT);
        answer.cancel(false);
    }

    /** As when all centers that held it are lost. */
    @Test
    void cacheIsClearedWhenRingBufferIsLost() {
        ring.destroy();

        log.add("third");

        await().untilAsserted(() -> assertThat(log.latest().join()).containsExactly("third"));
    }
}
