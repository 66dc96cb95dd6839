package dev.dispatch.bench.footprint;

import dev.dispatch.bench.footprint.ScaleApplication.Item;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.context.support.GenericApplicationContext;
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

    private final Workers<Item> items;
    private final Workers<Alarm> alarms;
    private final Alarms rings;

    Operations(Workers<Item> items, Workers<Alarm> alarms, Alarms rings) {
        this.items = items;
        this.alarms = alarms;
        this.rings = rings;
    }

    static void registerIn(GenericApplicationContext context) {
        context.registerBean("alarms", Alarms.class, Alarms::new);
        context.registerBean(Operations.class);
    }

    /** {@code count} is the number of items. */
    @PostMapping("/java/{operation}")
    void call(@PathVariable("operation") String operation, @RequestParam("count") int count) {
        WorkerQuery all = WorkerQuery.all();
        switch (operation) {
            case "find" -> items.find("item-1");
            case "update" -> items.update("item-1", item -> new Item(item.turns() + 1, item.wakeAt()));
            case "count" -> items.count(all);
            case "countByName" -> items.count(all.nameContains("77"));
            case "countByField" -> items.count(all.where("turns", 0));
            case "countByInstance" -> items.countByInstance();
            case "firstPage" -> items.page(all, 0, PAGE);
            case "middlePage" -> items.page(all, count / PAGE / 2, PAGE);
            case "pageByTime" -> items.page(all.orderBy("wakeAt"), 0, PAGE);
            case "stream" -> items.stream().forEach(_ -> {});
            case "erase" -> items.erase("item-2");
            case "terminateAll" -> items.terminateAll(all.where("turns", 0));
            default -> throw new IllegalArgumentException("Unknown operation " + operation);
        }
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
