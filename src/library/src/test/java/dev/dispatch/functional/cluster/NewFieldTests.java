package dev.dispatch.functional.cluster;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.StringUtils;

/**
 * A deploy adds a discount to the lines of a cart, and a flat to its address. An old instance replaces the cheese by a
 * television, and the address by another one.
 */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class NewFieldTests {
    private static final NewLine BREAD = new NewLine("bread", 5);
    private static final NewCart DISCOUNTED =
            new NewCart(List.of(new NewLine("cheese", 50), BREAD), new NewAddress("High Street", 7));
    private static final NewCart REPLACED =
            new NewCart(List.of(new NewLine("television", 0), BREAD), new NewAddress("Mill Lane", 0));
    private static final OldCart OLD_REPLACED =
            new OldCart(List.of(new OldLine("television"), new OldLine("bread")), new OldAddress("Mill Lane"));

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final Queue<Attempt> oldAttempts = new ConcurrentLinkedQueue<>();
    private final Queue<Attempt> newAttempts = new ConcurrentLinkedQueue<>();

    record Attempt(String worker, String id, int number) {
        Attempt(Turn turn) {
            this(turn.name(), turn.id(), turn.attempt());
        }
    }

    @EnableAutoConfiguration
    static class Application {}

    record OldLine(String product) {}

    record OldAddress(String street) {}

    record OldCart(List<OldLine> lines, OldAddress address) {}

    record NewLine(String product, int discount) {}

    record NewAddress(String street, int flat) {}

    record NewCart(List<NewLine> lines, NewAddress address) {}

    record Replace<S>(String product) implements WorkerMessage<S> {}

    private class OldCarts implements Receiver<OldCart, Replace<OldCart>> {
        @Override
        public OldCart turn(OldCart cart, Turn turn) {
            oldAttempts.add(new Attempt(turn));
            return OLD_REPLACED;
        }

        @Override
        public OldCart receive(OldCart cart, Replace<OldCart> message, Turn turn) {
            return turn(cart, turn);
        }

        @Override
        public Schedule schedule(OldCart cart) {
            return Schedule.never();
        }
    }

    private class NewCarts implements Receiver<NewCart, Replace<NewCart>> {
        @Override
        public NewCart turn(NewCart cart, Turn turn) {
            newAttempts.add(new Attempt(turn));
            return new NewCart(
                    List.of(new NewLine("television", 0), cart.lines().get(1)), REPLACED.address());
        }

        @Override
        public NewCart receive(NewCart cart, Replace<NewCart> message, Turn turn) {
            return turn(cart, turn);
        }

        @Override
        public Schedule schedule(NewCart cart) {
            return Schedule.never();
        }
    }

    /** The new instance only calls, so the old one owns all carts. */
    @BeforeEach
    void startDeploy() {
        startOld();
        Workers<NewCart> carts = workers(startNew("--dispatch.caller-only=true"), "carts");
        List.of("Ada", "Bob").forEach(name -> carts.enlist(name, DISCOUNTED));
    }

    @Test
    void turnAndMessageWaitForTheNewVersionWithoutCountingOrRepeating(CapturedOutput log) {
        Workers<NewCart> carts = workers(dispatch.instance(1), "carts");
        carts.run("Ada");
        carts.send("Bob", new Replace<>("television"));

        await().until(() -> StringUtils.countOccurrencesOf(log.getAll(), "Ada (carts) waits: ") >= 2
                && StringUtils.countOccurrencesOf(log.getAll(), "Bob (carts) waits: ") >= 2);
        assertThat(log).contains("'discount'");
        assertThat(oldAttempts).extracting(Attempt::worker).containsExactlyInAnyOrder("Ada", "Bob");
        assertThat(carts.stream()).extracting(Status::state).containsExactly(DISCOUNTED, DISCOUNTED);

        startNew();
        dispatch.instance(0).close();
        await().untilAsserted(() ->
                assertThat(carts.stream()).extracting(Status::state).containsExactly(REPLACED, REPLACED));
        assertThat(newAttempts).hasSameElementsAs(oldAttempts);
        assertThat(log).doesNotContain("loses");
    }

    @Test
    void rollbackEndsTheWaitAndLogsEachDroppedField(CapturedOutput log) {
        Workers<OldCart> carts = workers(dispatch.instance(0), "carts");
        carts.run("Ada");
        carts.send("Bob", new Replace<>("television"));
        await().until(() -> oldAttempts.size() == 2);

        startOld(); // an instance of the same version is no reason to wait
        dispatch.instance(1).close();

        await().untilAsserted(() ->
                assertThat(carts.stream()).extracting(Status::state).containsExactly(OLD_REPLACED, OLD_REPLACED));
        assertThat(log).contains("Ada (carts) loses 'discount', 'flat'", "Bob (carts) loses 'discount', 'flat'");
        Workers<NewCart> again = workers(startNew("--dispatch.caller-only=true"), "carts");
        assertThat(again.stream()).extracting(Status::state).containsExactly(REPLACED, REPLACED);
    }

    @Test
    void updateIsRefusedUntilTheDeployHasEnded(CapturedOutput log) {
        Workers<OldCart> carts = workers(dispatch.instance(0), "carts");
        Workers<NewCart> newCarts = workers(dispatch.instance(1), "carts");

        assertThatExceptionOfType(WorkersUnavailableException.class)
                .isThrownBy(() -> carts.update("Ada", cart -> OLD_REPLACED))
                .withMessageContainingAll("Ada", "'discount'", "after the deploy", "'id'");
        assertThat(newCarts.find("Ada").map(Status::state)).contains(DISCOUNTED);

        carts.update("Bob", cart -> new OldCart(cart.lines().subList(1, 2), cart.address()));
        assertThat(newCarts.find("Bob").map(Status::state)).contains(new NewCart(List.of(BREAD), DISCOUNTED.address()));

        dispatch.instance(1).close();
        await().ignoreException(WorkersUnavailableException.class)
                .until(() -> carts.update("Ada", cart -> OLD_REPLACED).equals(OLD_REPLACED));
        assertThat(log).containsOnlyOnce(" loses ").contains("Ada (carts) loses 'discount'");
    }

    private void startOld() {
        dispatch.application(Application.class)
                .beans(context -> context.registerBean("carts", OldCarts.class, OldCarts::new))
                .properties("logging.level.dev.dispatch.worker.Workers=warn")
                .run();
    }

    private ConfigurableApplicationContext startNew(String... settings) {
        return dispatch.application(Application.class)
                .beans(context -> context.registerBean("carts", NewCarts.class, NewCarts::new))
                .properties("logging.level.dev.dispatch.worker.Workers=warn")
                .run(settings);
    }
}
