package dev.dispatch.faults;

import static java.util.stream.Collectors.toMap;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.IntStream;
import org.springframework.beans.factory.BeanRegistrar;
import org.springframework.beans.factory.BeanRegistry;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;

/** An application with 30 kinds, in a process of its own. Each kind is a shelf. */
@EnableAutoConfiguration
@Import(ShelfApplication.Shelves.class)
class ShelfApplication {
    private static final int KINDS = 30;

    /** Only takes up memory. */
    private static final Item BOOK = new Item("x".repeat(10_000));

    /** Takes a turn each second. */
    private static final Item CLOCK = new Item("");

    private static final LongAccumulator LATEST_TURN = new LongAccumulator(Math::max, 0);

    record Item(String text) {}

    static class Shelf implements Worker<Item> {
        @Override
        public Item turn(Item item, Turn turn) {
            LATEST_TURN.accumulate(System.currentTimeMillis() - turn.dueAt().toEpochMilli());
            return item;
        }

        @Override
        public Schedule schedule(Item item) {
            return item.equals(CLOCK) ? Schedule.every(Duration.ofSeconds(1)) : Schedule.never();
        }
    }

    static class Shelves implements BeanRegistrar {
        @Override
        public void register(BeanRegistry registry, Environment environment) {
            IntStream.range(0, KINDS).forEach(number -> registry.registerBean("shelf" + number, Shelf.class));
        }
    }

    public static void main(String[] arguments) {
        HarnessPipe.run(ShelfApplication.class, (context, call, words) -> answer(shelves(context), call), arguments);
    }

    @Bean
    HikariDataSource pool(@Value("${url}") String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setUsername(PostgresqlServer.USER);
        pool.setPassword(PostgresqlServer.PASSWORD);
        return pool;
    }

    private static List<Workers<Item>> shelves(ApplicationContext context) {
        return context
                .<Workers<Item>>getBeanProvider(ResolvableType.forClassWithGenerics(Workers.class, Item.class))
                .stream()
                .toList();
    }

    private static long answer(List<Workers<Item>> shelves, String call) {
        return switch (call) {
            case "enlist-clocks" -> enlistOnEach(shelves, "clock", 4, CLOCK);
            case "fill" -> { // ends with the refusal
                for (int row = 0; ; row++) {
                    enlistOnEach(shelves, "book-" + row, 50, BOOK);
                }
            }
            case "count" -> shelves.stream().flatMap(Workers::stream).count();
            case "latest-turn" -> LATEST_TURN.getThenReset();
            default -> throw new IllegalArgumentException("There is no call " + call);
        };
    }

    private static long enlistOnEach(List<Workers<Item>> shelves, String prefix, int count, Item item) {
        Map<String, Item> items =
                IntStream.range(0, count).boxed().collect(toMap(number -> prefix + "-" + number, number -> item));
        return shelves.stream().mapToLong(shelf -> shelf.enlist(items)).sum();
    }
}
