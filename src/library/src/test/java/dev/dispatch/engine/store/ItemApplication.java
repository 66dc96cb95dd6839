package dev.dispatch.engine.store;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;

/** An application like the one that wrote the released stores. It keeps its workers in its own database. */
@EnableAutoConfiguration
class ItemApplication {
    record Item(String shape, long period, long count, long at) {}

    static class ItemWorker implements Worker<Item> {
        /** The id of each worker's last attempt, by name. */
        final Map<String, String> ids = new ConcurrentHashMap<>();

        @Override
        public Item turn(Item item, Turn turn) {
            ids.put(turn.name(), turn.id());
            if (item.shape().equals("fail")) {
                throw new IllegalStateException("Could not send");
            }
            return new Item(item.shape(), item.period(), item.count() + 1, item.at());
        }

        @Override
        public Schedule schedule(Item item) {
            return item.shape().equals("every")
                    ? Schedule.every(Duration.ofMillis(item.period()))
                    : Schedule.at(Instant.parse("2099-01-01T00:00:00Z"));
        }
    }

    /** An instance on a database, which it does not close. */
    static SpringApplicationBuilder on(DataSource database) {
        return alone().initializers((GenericApplicationContext context) ->
                        context.getBeanFactory().registerSingleton("database", database))
                .properties("dispatch.store.type=application");
    }

    /** An instance with a cluster of its own. */
    static SpringApplicationBuilder alone() {
        int port = FreePorts.first();
        return new SpringApplicationBuilder(ItemApplication.class)
                .registerShutdownHook(false)
                .properties(
                        "spring.config.name=none",
                        "dispatch.cluster.name=items-" + port,
                        "dispatch.cluster.port=" + port,
                        "dispatch.cluster.members=127.0.0.1:" + port,
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "dispatch.web.local=true",
                        "springdoc.api-docs.enabled=false");
    }

    /** A pool with the defaults of Spring Boot. */
    static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setUsername(PostgresqlServer.USER);
        pool.setPassword(PostgresqlServer.PASSWORD);
        return pool;
    }

    @Bean
    ItemWorker items() {
        return new ItemWorker();
    }
}
