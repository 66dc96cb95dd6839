package dev.dispatch.engine.client.beans;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.dispatch.testing.Refusals;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Pipelined;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

class WorkersRegistrarTests {
    private final ApplicationContextRunner runner = new ApplicationContextRunner().withUserConfiguration(Kit.class);

    @AutoConfigureTestWorkers
    static class Kit {}

    record Append(String text) implements WorkerMessage<String> {}

    static class Generic<M extends WorkerMessage<String>> implements Receiver<String, M> {
        @Override
        public String receive(String state, M message, Turn turn) {
            return state + message;
        }
    }

    @Kind("notes")
    static class NoteWorker extends Generic<Append> {}

    static class SecondKind {
        @Bean
        @Kind("drafts")
        NoteWorker draftsWorkers() {
            return new NoteWorker();
        }

        @Bean
        String notes() {
            return "another bean with the name of a kind";
        }
    }

    record Client(
            @Qualifier("notes") TestWorkers<String> first,
            @Qualifier("drafts") TestWorkers<String> second) {}

    @Test
    void kindNamesTheQualifierAndTheSettings() {
        runner.withUserConfiguration(NoteWorker.class, SecondKind.class, Client.class)
                .withPropertyValues("dispatch.workers.drafts.max-state=4B")
                .run(context -> {
                    Client client = context.getBean(Client.class);

                    assertThat(client.first().enlist("a", "long text")).isTrue();
                    assertThatThrownBy(() -> client.second().enlist("a", "long text"))
                            .hasMessageContaining("dispatch.workers.drafts.max-state");
                });
    }

    @Test
    void receiverGetsTheMessagesOfItsGenericSuperclass() {
        runner.withUserConfiguration(NoteWorker.class, SecondKind.class, Client.class)
                .run(context -> {
                    TestWorkers<String> notes = context.getBean(Client.class).first();
                    notes.enlist("a", "");

                    assertThat(notes.call("a", new Append("x"))).isEqualTo("Append[text=x]");
                });
    }

    record Item(int count) implements WorkerMessage<List<Item>> {}

    static class Carts implements Receiver<List<Item>, Item> {
        @Override
        public List<Item> receive(List<Item> cart, Item item, Turn turn) {
            return List.of(new Item(cart.get(0).count() + item.count()));
        }
    }

    static class CartFactory {
        @Bean
        Receiver<List<Item>, Item> carts() {
            return new Carts();
        }
    }

    record Shop(Workers<List<Item>> carts) {}

    @ParameterizedTest
    @ValueSource(classes = {Carts.class, CartFactory.class})
    void receiverKeepsTheTypeOfItsState(Class<?> bean) {
        runner.withUserConfiguration(bean, NoteWorker.class, Shop.class).run(context -> {
            Workers<List<Item>> carts = context.getBean(Shop.class).carts();
            carts.enlist("a", List.of(new Item(1)));

            assertThat(carts.call("a", new Item(2))).containsExactly(new Item(3));
        });
    }

    @Kind("my notes")
    static class BadName extends NoteWorker {}

    static class Duplicate {
        @Bean
        Worker<String> notes() {
            return (state, turn) -> state;
        }
    }

    @Kind("other")
    static class NoWorker {}

    static class HiddenKind {
        @Bean
        Receiver<String, Append> other() {
            return new NoteWorker();
        }
    }

    static class HiddenReceiver {
        @Bean
        Worker<String> other() {
            return new Generic<Append>();
        }
    }

    @Pipelined
    static class PipelinedNotes extends Generic<Append> {}

    static class PipelinedBean {
        @Bean
        @Pipelined
        Receiver<String, Append> other() {
            return new Generic<Append>();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {PipelinedNotes.class, PipelinedBean.class})
    void classOrBeanMethodCanBePipelined(Class<?> bean) {
        runner.withUserConfiguration(NoteWorker.class, bean)
                .run(context -> assertThat(WorkerBean.findAll(context.getBeanFactory()))
                        .map(WorkerBean::isPipelined)
                        .containsExactly(false, true));
    }

    static class HiddenPipelined {
        @Bean
        Receiver<String, Append> other() {
            return new PipelinedNotes();
        }
    }

    static class PipelinedWithoutMessages {
        @Bean
        @Pipelined
        Worker<String> other() {
            return (state, turn) -> state;
        }
    }

    static class Unscheduled extends Generic<Append> {
        @Override
        public String turn(String state, Turn turn) {
            return "turned";
        }
    }

    static class HiddenUnscheduled {
        @Bean
        Receiver<String, Append> other() {
            return new Unscheduled();
        }
    }

    sealed interface Payment extends WorkerMessage<String> {}

    /** Has the getter that Kotlin generates for a property. */
    record CardPayment(String id) implements Payment {
        public String getIdempotencyKey() {
            return id;
        }
    }

    static class Payments extends Generic<Payment> {}

    static Stream<Arguments> invalidBeanRefusesTheStart() {
        return Stream.of(
                arguments(BadName.class, "@Kind(\"my notes\")"),
                arguments(Duplicate.class, "both have the kind 'notes'"),
                arguments(NoWorker.class, "is no Worker"),
                arguments(HiddenKind.class, "hides its @Kind"),
                arguments(HiddenReceiver.class, "hides the type of its messages"),
                arguments(HiddenPipelined.class, "hides its @Pipelined"),
                arguments(PipelinedWithoutMessages.class, "is @Pipelined, but takes no messages"),
                arguments(Generic.class, "must declare the type of its messages"),
                arguments(Unscheduled.class, "Override schedule()"),
                arguments(HiddenUnscheduled.class, "Override schedule()"),
                arguments(Payments.class, "override fun idempotencyKey()"));
    }

    @ParameterizedTest
    @MethodSource
    void invalidBeanRefusesTheStart(Class<?> bean, String reason) {
        runner.withUserConfiguration(NoteWorker.class, bean).run(context -> Refusals.assertRefused(context, reason));
    }
}
