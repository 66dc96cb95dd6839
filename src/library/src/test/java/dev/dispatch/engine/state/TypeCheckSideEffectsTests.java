package dev.dispatch.engine.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The check of types runs no code of the application that may need something from later in the start. A class whose
 * initializer has failed once stays unusable, so each case has its own classes.
 */
class TypeCheckSideEffectsTests {
    private static final String NO_WEB = "--spring.main.web-application-type=none";

    enum Priority {
        HIGH;

        private final String label = Helpdesk.context.orElseThrow().getId();

        @Override
        public String toString() {
            return label;
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Ticket {}

    record Assigned(Priority priority) implements Ticket {}

    static class Tickets implements Worker<Ticket> {
        @Override
        public Ticket turn(Ticket state, Turn turn) {
            return state;
        }
    }

    @AutoConfigureTestWorkers(Tickets.class)
    record Helpdesk(Workers<Ticket> tickets) {
        static volatile Optional<ApplicationContext> context = Optional.empty();
    }

    @Test
    void enumInASubtypeCanUseTheContextThatMainKeeps() {
        try (ConfigurableApplicationContext context = SpringApplication.run(Helpdesk.class, NO_WEB)) {
            Helpdesk.context = Optional.of(context);

            assertThat(context.getBean(Helpdesk.class).tickets().enlist("1", new Assigned(Priority.HIGH)))
                    .isTrue();
        }
    }
}
