package dev.dispatch.functional.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Follow-ups and keys in a store that is not the database of the application. */
@Slow
class FollowUpChainTests {

    /** If each hop waited for a poll of the outbox, the chain would outlast the wait for it. */
    private static final int HOPS = 40;

    record Count(int value) {}

    record Hop(int left, String idempotencyKey) implements WorkerMessage<Count> {}

    static class Counter implements Receiver<Count, Hop> {

        private final Workers<Count> counters;

        Counter(Workers<Count> counters) {
            this.counters = counters;
        }

        @Override
        public Count initial(String name) {
            return new Count(0);
        }

        @Override
        public Count receive(Count count, Hop hop, Turn turn) {
            if (hop.left() > 0) {
                counters.afterTurn(turn)
                        .send("Link " + (hop.left() - 1), new Hop(hop.left() - 1, hop.idempotencyKey()));
            }
            return new Count(count.value() + 1);
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @Test
    void saveWakesTheTargetsOfItsFollowUpsAndStoresTheKeys(@TempDir Path folder) {
        ConfigurableApplicationContext instance = ItemApplication.in(dispatch)
                .beans(context -> context.registerBean("counters", Counter.class))
                .run("--dispatch.store.type=sqlite", "--dispatch.store.file=" + folder.resolve("workers.db"));
        Workers<Count> counters = instance.getBean(Counter.class).counters;

        counters.send("First", new Hop(HOPS, "chain"));

        await().until(() -> counters.find("Link 0").isPresent());
        assertThat(counters.call("First", new Hop(0, "chain"))).isEqualTo(new Count(1));
        assertThat(counters.call("First", new Hop(0, "other"))).isEqualTo(new Count(2));
    }
}
