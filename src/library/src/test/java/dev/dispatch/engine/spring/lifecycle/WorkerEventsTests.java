package dev.dispatch.engine.spring.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.poll.ShardEvents;
import dev.dispatch.worker.DeadLetterEvent;
import dev.dispatch.worker.WorkerGaveUpEvent;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationEventPublisher;

class WorkerEventsTests {
    private static final ShardEvents GAVE_UP =
            new ShardEvents(List.of(), List.of(new ShardEvents.GaveUp("Ada", 3, "broken", true)), List.of(), false);

    private final Queue<Object> heard = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    @Test
    void throwingListenerStillGetsTheLaterEventsInOrder() {
        Message message = new Message(UUID.randomUUID(), "Bob", "Payment", new byte[0], "key", 0, null, null);
        Envelope letter = new Envelope(message, 0, Envelope.Status.DEAD, 0, 2, 0, "declined");
        ApplicationEventPublisher throwing = event -> {
            heard.add(event);
            if (event instanceof WorkerGaveUpEvent) {
                throw new AssertionError("a broken listener");
            }
        };
        try (WorkerEvents events = new WorkerEvents(throwing, failures::add)) {
            events.on("accounts", 0, new ShardEvents(List.of(letter), GAVE_UP.gaveUp(), List.of(), false));

            await().untilAsserted(() -> assertThat(heard)
                    .containsExactly(
                            new WorkerGaveUpEvent("accounts", "Ada", 3, "broken"),
                            new DeadLetterEvent(
                                    "accounts", "Bob", message.id().toString(), "Payment", "key", 2, "declined")));
            assertThat(failures).hasSize(1);
        }
    }

    @Test
    void blockedListenerNeitherBlocksTheLoopNorFillsTheHeap() {
        CompletableFuture<Boolean> released = new CompletableFuture<Boolean>().orTimeout(1, TimeUnit.MINUTES);
        try (WorkerEvents events = new WorkerEvents(event -> heard.add(released.join()), failures::add)) {
            for (int count = 0; count < WorkerEvents.CAPACITY + 10; count++) {
                events.on("accounts", 0, GAVE_UP);
            }
            released.complete(true);
            await().until(() -> heard.size() > WorkerEvents.CAPACITY);
        }

        assertThat(heard.size()).isEqualTo(WorkerEvents.CAPACITY + 1);
    }
}
