package dev.dispatch.bench.footprint;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.dispatch.worker.DeadLetterEvent;
import dev.dispatch.worker.MessageRejectedException;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** A web application whose routes create many workers or dead letters. It can have many kinds without workers. */
@EnableAutoConfiguration(excludeName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
@RestController
public class ScaleApplication {
    private static final int SENDERS = 200;
    private static final int LETTERS_PER_WORKER = 3;

    /** A worker that repeats every 4 s, or sleeps until a time. */
    public record Item(
            long turns,
            @Nullable Instant wakeAt,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String text) {
        Item next() {
            return new Item(turns + 1, wakeAt, text);
        }
    }

    public record Inbox(long messages) {}

    public record Letter(int number) implements WorkerMessage<Inbox> {}

    static final class Items implements Worker<Item> {
        @Override
        public Item turn(Item item, Turn turn) {
            return item.next();
        }

        @Override
        public Schedule schedule(Item item) {
            Instant wakeAt = item.wakeAt();
            return wakeAt == null ? Schedule.every(Duration.ofSeconds(4)) : Schedule.at(wakeAt);
        }
    }

    static final class Inboxes implements Receiver<Inbox, Letter> {
        @Override
        public Inbox initial(String name) {
            return new Inbox(0);
        }

        @Override
        public Inbox receive(Inbox inbox, Letter letter, Turn turn) {
            throw new MessageRejectedException("unwanted");
        }
    }

    private final Workers<Item> items;
    private final Workers<Inbox> inboxes;
    private final Semaphore deadLetters = new Semaphore(0);
    private volatile boolean isReady;

    ScaleApplication(Workers<Item> items, Workers<Inbox> inboxes) {
        this.items = items;
        this.inboxes = inboxes;
    }

    /**
     * Starts the application. The setting {@code bench.kinds} is the number of its kinds, and {@code bench.operations}
     * adds the {@link Operations}.
     */
    public static void main(String[] arguments) {
        new SpringApplicationBuilder(ScaleApplication.class)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean("items", Items.class, Items::new);
                    context.registerBean("inboxes", Inboxes.class, Inboxes::new);
                    int kinds = context.getEnvironment().getProperty("bench.kinds", Integer.class, 2);
                    for (int kind = 2; kind < kinds; kind++) {
                        context.registerBean("idle" + kind, Counters.Counter.class, Counters.Counter::new);
                    }
                    if (context.getEnvironment().getProperty("bench.operations", Boolean.class, false)) {
                        Operations.registerIn(context);
                    }
                })
                .run(arguments);
    }

    @EventListener(ApplicationReadyEvent.class)
    void onReady() {
        isReady = true;
    }

    @GetMapping("/ready")
    ResponseEntity<Void> ready() {
        return ResponseEntity.status(isReady ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE)
                .build();
    }

    /** Enlists workers with one call. */
    @PostMapping("/items")
    long enlist(
            @RequestParam("from") int from,
            @RequestParam("count") int count,
            @RequestParam("asleep") boolean asleep,
            @RequestParam(name = "bytes", defaultValue = "0") int bytes) {
        Item item = new Item(
                0, asleep ? Instant.now().plus(Duration.ofDays(14)) : null, bytes == 0 ? null : "x".repeat(bytes));
        Map<String, Item> states = new HashMap<>();
        for (int number = from; number < from + count; number++) {
            states.put("item-" + number, item);
        }
        return items.enlist(states);
    }

    /** Sends messages, and returns when all of them are dead letters. */
    @PostMapping("/letters")
    void send(@RequestParam("count") int count) throws InterruptedException {
        try (ExecutorService senders = Executors.newFixedThreadPool(SENDERS)) {
            for (int number = 0; number < count; number++) {
                Letter letter = new Letter(number);
                senders.execute(() -> inboxes.send("inbox-" + letter.number() / LETTERS_PER_WORKER, letter));
            }
        }
        deadLetters.acquire(count);
    }

    @EventListener
    void on(DeadLetterEvent event) {
        deadLetters.release();
    }
}
