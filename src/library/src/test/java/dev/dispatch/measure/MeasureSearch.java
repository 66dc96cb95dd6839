package dev.dispatch.measure;

import dev.dispatch.engine.boot.EngineInternals;
import dev.dispatch.engine.call.KindClient;
import dev.dispatch.engine.cluster.PageRequest;
import dev.dispatch.engine.cluster.WorkerPager;
import dev.dispatch.engine.cluster.protocol.RosterQuery;
import dev.dispatch.engine.model.roster.WorkerOrder;
import dev.dispatch.engine.model.roster.WorkerSearch;
import dev.dispatch.engine.model.roster.WorkerSearch.Filter;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** Measures how a search of 200,000 states of about 1 kB delays turns, on one instance without a store. */
public final class MeasureSearch {
    private static final int WORKERS = 200_000;
    private static final int BATCH = 5_000;
    private static final int SEARCHES = 5;
    private static final String ITEMS =
            Stream.generate(UUID::randomUUID).limit(26).map(UUID::toString).collect(Collectors.joining(" "));
    private static final LongAccumulator lateness = new LongAccumulator(Math::max, 0);

    private MeasureSearch() {}

    /** An order without a customer takes a turn every 20 ms, and all others sleep. */
    record Order(String customer, String items) {}

    @Import(EngineInternals.EngineOnly.class)
    static class Application {
        @Bean
        Worker<Order> orders() {
            return new Worker<>() {
                @Override
                public Order turn(Order order, Turn turn) {
                    lateness.accumulate(
                            System.currentTimeMillis() - turn.dueAt().toEpochMilli());
                    turn.next(Duration.ofMillis(20));
                    return order;
                }

                @Override
                public Schedule schedule(Order order) {
                    return order.customer().isEmpty() ? Schedule.every(Duration.ofSeconds(1)) : Schedule.never();
                }
            };
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        try (ConfigurableApplicationContext application =
                MeasuredInstance.builder(Application.class, FreePorts.first()).run()) {
            enlist(DispatchExtension.workers(application, "orders"));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(3_000));
            lateness.reset();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5_000));
            System.out.printf("No search: turns up to %d ms late%n", lateness.get());
            KindClient<?> kind = EngineInternals.kind(application, "orders");
            for (String text : List.of("c4711@example.com", "nobody", "example.com")) {
                Filter filter = new Filter(Filter.Condition.ANY, 0, 0, text);
                measureProcessorTime(kind, filter);
                measureLateness(kind, filter);
            }
        }
    }

    private static void enlist(Workers<Order> orders) {
        for (int from = 0; from < WORKERS; from += BATCH) {
            orders.enlist(IntStream.range(from, from + BATCH)
                    .boxed()
                    .collect(Collectors.toMap(number -> "Order " + number, MeasureSearch::order)));
        }
        IntStream.range(0, 10).forEach(number -> orders.enlist("Probe " + number, new Order("", "")));
        System.gc(); // or the first collection would copy the new states during a search
    }

    private static Order order(int number) {
        return new Order("c" + number / 10 + "@example.com", ITEMS);
    }

    private static void measureLateness(KindClient<?> kind, Filter filter) throws InterruptedException {
        lateness.reset();
        long start = System.nanoTime();
        long found = 0;
        for (int search = 0; search < SEARCHES; search++) {
            found = kind.page(PageRequest.DEFAULT, filter).totalElements();
        }
        double millis = (System.nanoTime() - start) / 1e6 / SEARCHES;
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200)); // for the turns that the last search has delayed
        System.out.printf(
                "%s: %d found in %.0f ms; turns up to %d ms late%n", filter.state(), found, millis, lateness.get());
    }

    /**
     * Prints for how long the search of one roster occupies its partition thread. The first call includes the warm-up
     * of the JVM.
     */
    private static void measureProcessorTime(KindClient<?> kind, Filter filter) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long[] ids = Stream.of(threads.dumpAllThreads(false, false, 0))
                .filter(thread -> thread.getThreadName().contains("partition-operation"))
                .mapToLong(ThreadInfo::getThreadId)
                .toArray();
        WorkerSearch query = new WorkerSearch("", WorkerOrder.NAME, false, null, filter);
        LongSummaryStatistics nanos = new LongSummaryStatistics();
        lateness.reset();
        for (int key : kind.rosters().keys()) {
            long before = Arrays.stream(ids).map(threads::getThreadCpuTime).sum();
            WorkerPager.queryWithPauses(
                    kind.rosters(), Set.of(key), new RosterQuery.SelectWorkers(query, PageRequest.DEFAULT.size()));
            nanos.accept(Arrays.stream(ids).map(threads::getThreadCpuTime).sum() - before);
        }
        System.out.printf(
                "%s: processor time for a roster %.1f ms, at most %.1f ms; turns up to %d ms late%n",
                filter.state(), nanos.getAverage() / 1e6, nanos.getMax() / 1e6, lateness.get());
    }
}
