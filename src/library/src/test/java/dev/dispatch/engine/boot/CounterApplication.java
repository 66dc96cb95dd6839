package dev.dispatch.engine.boot;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An application whose receiver runs a query for each message. Only the profile {@code jobs} has recurring jobs. */
@ImportAutoConfiguration({
    WorkersAutoConfiguration.class,
    ApplicationAvailabilityAutoConfiguration.class,
    JacksonAutoConfiguration.class
})
class CounterApplication {
    record Add(int amount) implements WorkerMessage<Integer> {}

    static class Counters implements Receiver<Integer, Add> {
        final AtomicInteger scheduledTurns = new AtomicInteger();
        private final JdbcTemplate sql;

        Counters(DataSource database) {
            sql = new JdbcTemplate(database);
        }

        @Override
        public Integer initial(String name) {
            return 0;
        }

        @Override
        public Integer receive(Integer count, Add add, Turn turn) {
            sql.execute("SELECT 1");
            return count + add.amount();
        }

        @Override
        public Integer turn(Integer count, Turn turn) {
            scheduledTurns.incrementAndGet();
            return count;
        }

        @Override
        public Schedule schedule(Integer count) {
            return Schedule.every(Duration.ofSeconds(1));
        }
    }

    static class Jobs {
        final Set<String> ran = ConcurrentHashMap.newKeySet();

        @Recurring(every = "1s")
        void audit() {
            ran.add("audit");
        }

        @Recurring(every = "1s")
        void bill() {
            ran.add("bill");
        }

        @Recurring(every = "1s")
        void clean() {
            ran.add("clean");
        }

        @Recurring(every = "1s")
        void digest() {
            ran.add("digest");
        }
    }

    /** Starts instances with one database, and closes them. */
    static final class Cluster implements AutoCloseable {
        private final int port = FreePorts.first();
        private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        private final List<ConfigurableApplicationContext> instances = new ArrayList<>();

        ConfigurableApplicationContext start(String... settings) {
            return start(beans -> {}, settings);
        }

        ConfigurableApplicationContext start(Consumer<GenericApplicationContext> beans, String... settings) {
            ConfigurableApplicationContext instance = new SpringApplicationBuilder(CounterApplication.class)
                    .web(WebApplicationType.NONE)
                    .registerShutdownHook(false)
                    .initializers(context -> beans.accept((GenericApplicationContext) context))
                    .properties(
                            "spring.config.name=none",
                            "database=" + url,
                            "dispatch.store.type=application",
                            "dispatch.cluster.name=counters-" + port,
                            "dispatch.cluster.port=" + port,
                            "dispatch.cluster.members=127.0.0.1:%d,127.0.0.1:%d".formatted(port, port + 1))
                    .run(settings);
            instances.add(instance);
            return instance;
        }

        @Override
        public void close() {
            instances.forEach(ConfigurableApplicationContext::close);
        }
    }

    static Workers<Integer> countersOf(ApplicationContext instance) {
        return DeviceApplication.workers(instance, "counters");
    }

    static TransactionTemplate transactionsOf(ApplicationContext instance) {
        return new TransactionTemplate(new DataSourceTransactionManager(instance.getBean(DataSource.class)));
    }

    @Bean
    HikariDataSource dataSource(Environment settings) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(settings.getRequiredProperty("database"));
        return pool;
    }

    @Bean
    Counters counters(DataSource database) {
        return new Counters(database);
    }

    @Bean
    @Profile("jobs")
    Jobs jobs() {
        return new Jobs();
    }
}
