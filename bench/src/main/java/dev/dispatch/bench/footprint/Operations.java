package dev.dispatch.bench.footprint;

import com.sun.management.ThreadMXBean;
import dev.dispatch.bench.footprint.ScaleApplication.Item;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Routes of the {@link ScaleApplication} that call {@link Workers}. */
@RestController
public class Operations {
    private static final int PAGE = 50;

    public record Alarm(long rings) {}

    /** Workers that are all due at each full minute. */
    static final class Alarms implements Worker<Alarm> {
        final Semaphore begun = new Semaphore(0);
        volatile Instant countedAt = Instant.MAX;

        @Override
        public Alarm turn(Alarm alarm, Turn turn) {
            if (turn.dueAt().equals(countedAt)) {
                begun.release();
            }
            return new Alarm(alarm.rings() + 1);
        }

        @Override
        public Schedule schedule(Alarm alarm) {
            return Schedule.cron("0 * * * * *", ZoneOffset.UTC);
        }
    }

    public record Probe() {}

    static final class Probes implements Worker<Probe> {
        final Queue<Long> millis = new ConcurrentLinkedQueue<>();

        @Override
        public Probe turn(Probe probe, Turn turn) {
            millis.add(Duration.between(turn.dueAt(), Instant.now()).toMillis());
            turn.next(Duration.ofMillis(500));
            return probe;
        }
    }

    private final Workers<Item> items;
    private final Workers<Probe> probes;
    private final Probes lateness;
    private final Workers<Alarm> alarms;
    private final Alarms rings;

    Operations(Workers<Item> items, Workers<Alarm> alarms, Alarms rings, Workers<Probe> probes, Probes lateness) {
        this.probes = probes;
        this.lateness = lateness;
        this.items = items;
        this.alarms = alarms;
        this.rings = rings;
    }

    static void registerIn(GenericApplicationContext context) {
        context.registerBean("alarms", Alarms.class, Alarms::new);
        context.registerBean("probes", Probes.class, Probes::new);
        context.registerBean(Operations.class);
    }

    /** {@code count} is the number of items. */
    @PostMapping("/java/{operation}")
    void call(@PathVariable("operation") String operation, @RequestParam("count") int count) {
        WorkerQuery all = WorkerQuery.all();
        switch (operation) {
            case "find" -> items.find("item-1");
            case "update" -> items.update("item-1", Item::next);
            case "count" -> items.count(all);
            case "countByName" -> items.count(all.nameContains("77"));
            case "countByField" -> items.count(all.where("turns", 0));
            case "countByInstance" -> items.countByInstance();
            case "firstPage" -> items.page(all, 0, PAGE);
            case "middlePage" -> items.page(all, count / PAGE / 2, PAGE);
            case "pageByTime" -> items.page(all.orderBy("wakeAt"), 0, PAGE);
            case "stream" -> items.stream().forEach(_ -> {});
            case "eraseAllByName" -> items.eraseAll(all.nameStartsWith("item-2"));
            case "eraseAllByField" -> items.eraseAll(all.where("turns", 0));
            case "erase" -> items.erase("item-2");
            case "terminateAll" -> items.terminateAll(all.where("turns", 0));
            default -> throw new IllegalArgumentException("Unknown operation " + operation);
        }
    }

    /** The bytes that this process has allocated so far. */
    @GetMapping("/allocated")
    long allocated() {
        return ManagementFactory.getPlatformMXBean(ThreadMXBean.class).getTotalThreadAllocatedBytes();
    }

    /** How late the turns of another kind were at the median, and what has become of the queries meanwhile. */
    public record Crowd(double lateSeconds, long answered, long refused) {}

    /** Lets threads repeat a query by a field, while some workers of another kind take turns. */
    @PostMapping("/crowd")
    Crowd crowd(@RequestParam("callers") int callers) {
        LongAdder answered = new LongAdder();
        LongAdder refused = new LongAdder();
        probes.enlist(IntStream.range(0, 20)
                .boxed()
                .collect(Collectors.toMap(number -> "probe-" + number, _ -> new Probe())));
        lateness.millis.clear();
        Instant end = Instant.now().plusSeconds(15);
        try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
            IntStream.range(0, callers)
                    .forEach(_ -> threads.execute(() -> {
                        while (Instant.now().isBefore(end)) {
                            try {
                                items.count(WorkerQuery.all().where("turns", 0));
                                answered.increment();
                            } catch (WorkersUnavailableException _) {
                                refused.increment();
                            }
                        }
                    }));
        }
        List<Long> late = lateness.millis.stream().sorted().toList();
        probes.terminateAll(WorkerQuery.all());
        return new Crowd(late.get(late.size() / 2) / 1e3, answered.sum(), refused.sum());
    }

    /** Enlists workers with a cron, and returns how late the last of their turns begins, in seconds. */
    @PostMapping("/alarms")
    double ring(@RequestParam("count") int count) throws InterruptedException {
        alarms.enlist(IntStream.range(0, count)
                .boxed()
                .collect(Collectors.toMap(number -> "alarm-" + number, _ -> new Alarm(0))));
        Instant dueAt = Instant.now().plusSeconds(61).truncatedTo(ChronoUnit.MINUTES);
        rings.countedAt = dueAt;
        rings.begun.acquire(count);
        return Duration.between(dueAt, Instant.now()).toMillis() / 1e3;
    }
}
