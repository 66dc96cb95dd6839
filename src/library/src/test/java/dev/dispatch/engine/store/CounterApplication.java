package dev.dispatch.engine.store;

import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.time.Duration;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** An application whose workers count their turns, and which keeps them in its own database. */
@EnableAutoConfiguration
class CounterApplication {
    static final Counter ASLEEP = new Counter(false, 0, 0);
    static final Counter BUSY = new Counter(true, 0, 0);

    record Counter(boolean busy, long turns, long updates) {
        Counter updated() {
            return new Counter(busy, turns, updates + 1);
        }
    }

    /** What each turn does besides counting. */
    volatile Consumer<Turn> work = turn -> {};

    /** Starts an instance of the cluster that begins at this port. It does not close the database. */
    static ConfigurableApplicationContext start(DataSource database, int port, String... arguments) {
        return new SpringApplicationBuilder(CounterApplication.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .initializers(context -> context.getBeanFactory().registerSingleton("database", database))
                .properties(
                        "spring.config.name=none",
                        "logging.level.dev.dispatch=warn",
                        "dispatch.store.type=application",
                        "dispatch.cluster.name=counters-" + port,
                        "dispatch.cluster.port=" + port,
                        "dispatch.cluster.members=127.0.0.1:" + port)
                .run(arguments);
    }

    @Bean
    Worker<Counter> counters() {
        return new Worker<>() {
            @Override
            public Counter turn(Counter counter, Turn turn) {
                work.accept(turn);
                return new Counter(counter.busy(), counter.turns() + 1, counter.updates());
            }

            @Override
            public Schedule schedule(Counter counter) {
                return counter.busy() ? Schedule.every(Duration.ofMillis(100)) : Schedule.never();
            }
        };
    }
}
