package dev.dispatch.center.superhero.page.live;

import static org.awaitility.Awaitility.await;

import dev.dispatch.center.cluster.TaskFailures;
import dev.dispatch.center.superhero.page.Sections;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.testing.Slow;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.cumulative.CumulativeCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.messaging.Message;
import org.springframework.messaging.simp.stomp.StompCommand;
import org.springframework.messaging.simp.stomp.StompHeaderAccessor;
import org.springframework.messaging.support.ExecutorSubscribableChannel;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.test.util.ReflectionTestUtils;

@CenterTest
@Slow
record BroadcastFailureTests(Sections sections, MeterRegistry meters, TaskFailures failures) {
    @Test
    void broadcastThatFailsIsCountedAndContinuesUntilItsViewersHaveGone() {
        double before = count();
        List<Message<?>> received = new CopyOnWriteArrayList<>();
        ExecutorSubscribableChannel inbound = new ExecutorSubscribableChannel();
        LiveUpdates registry = new LiveUpdates(
                sections, new FailingOnce(), inbound, (message, timeout) -> received.add(message), failures);
        inbound.send(frame(StompCommand.CONNECT));

        inbound.send(frame(StompCommand.SUBSCRIBE));

        await().until(() -> !received.isEmpty());
        await().until(() -> count() == before + 1);

        inbound.send(frame(StompCommand.UNSUBSCRIBE));
        await().until(() -> Map.of().equals(ReflectionTestUtils.getField(registry, "broadcasts")));
        registry.stop();
    }

    private double count() {
        return meters.get("dispatch.task.failures")
                .tag("task", "live")
                .counter()
                .count();
    }

    private static Message<byte[]> frame(StompCommand command) {
        StompHeaderAccessor frame = StompHeaderAccessor.create(command);
        frame.setSessionId("1");
        frame.setSubscriptionId("0");
        frame.setDestination("/topic/centers");
        return MessageBuilder.createMessage(new byte[0], frame.getMessageHeaders());
    }

    /** Its counter of pushes fails once. */
    private static class FailingOnce extends SimpleMeterRegistry {
        @Override
        protected Counter newCounter(Meter.Id id) {
            return new CumulativeCounter(id) {
                private boolean failed;

                @Override
                public void increment(double amount) {
                    if (!failed) {
                        failed = true;
                        throw new LinkageError("planted");
                    }
                    super.increment(amount);
                }
            };
        }
    }
}
