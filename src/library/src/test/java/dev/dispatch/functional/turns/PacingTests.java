package dev.dispatch.functional.turns;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.worker.Pipelined;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;

/** Workers and jobs that snooze, in an application with a store. */
@ExtendWith(OutputCaptureExtension.class)
class PacingTests {
    private static final Duration DAY = Duration.ofDays(1);

    record Merchant(List<Integer> numbers, List<Instant> times) {}

    /** A negative number snoozes for a day. */
    record Webhook(int number) implements WorkerMessage<Merchant> {}

    @Pipelined
    record MerchantWorker(Attempts attempts) implements Receiver<Merchant, Webhook> {
        @Override
        public Merchant receive(Merchant merchant, Webhook webhook, Turn turn) {
            Instant now = Instant.now();
            Duration wait = Duration.between(now, merchant.times().getLast().plusMillis(100));
            if (webhook.number() < 0 || wait.isPositive()) {
                attempts.ofMessages().add(turn.id());
                turn.snooze(webhook.number() < 0 ? DAY : wait);
                return merchant;
            }
            return new Merchant(plus(merchant.numbers(), webhook.number()), plus(merchant.times(), now));
        }

        @Override
        public Merchant initial(String name) {
            return new Merchant(List.of(), List.of(Instant.EPOCH));
        }

        private static <T> List<T> plus(List<T> list, T last) {
            return Stream.concat(list.stream(), Stream.of(last)).toList();
        }
    }

    record Attempts(List<String> ofMessages, List<String> ofJob) {}

    record Report(Attempts attempts) {
        @Recurring(name = "report", every = "1s")
        void write(Turn turn) {
            attempts.ofJob().add(turn.id() + " " + turn.dueAt());
            turn.snooze(DAY);
        }
    }

    @Import({EngineInternals.EngineOnly.class, Report.class})
    static class Shop {
        @Bean
        MerchantWorker merchants(Attempts attempts) {
            return new MerchantWorker(attempts);
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final Attempts attempts = new Attempts(new CopyOnWriteArrayList<>(), new CopyOnWriteArrayList<>());

    private Workers<Merchant> start() {
        return workers(
                dispatch.application(Shop.class)
                        .storingIn(dispatch.pool(dispatch.memoryDatabase()))
                        .singleton("attempts", attempts)
                        .run("--dispatch.workers.merchants.max-attempts=1"),
                "merchants");
    }

    @Test
    void pipelinedMailboxKeepsItsOrderAndACallWaitsForItsTurn(CapturedOutput log) {
        Workers<Merchant> merchants = start();
        merchants.enlist("Ada", new Merchant(List.of(), List.of(Instant.EPOCH)));
        merchants.pause("Ada");
        IntStream.range(0, 10).forEach(number -> merchants.send("Ada", new Webhook(number)));
        merchants.resume("Ada");

        Merchant ada = merchants.call("Ada", new Webhook(10));

        assertThat(ada.numbers()).isEqualTo(IntStream.rangeClosed(0, 10).boxed().toList());
        assertThat(log).doesNotContain("A message to", "A turn of");
    }

    @Test
    void snoozeOfAMessageAndOfAJobSurvivesARestart() {
        start().send("Ada", new Webhook(-1));
        await().until(() ->
                attempts.ofMessages().size() == 1 && attempts.ofJob().size() == 1);

        dispatch.closeInstances();
        Workers<Merchant> merchants = start();

        JdbcTemplate store = new JdbcTemplate(dispatch.pool(dispatch.memoryDatabase()));
        long tonight = Instant.now().plus(DAY.dividedBy(2)).toEpochMilli();
        assertThat(store.queryForObject("SELECT due_at FROM dispatch_messages", Long.class))
                .isGreaterThan(tonight);
        assertThat(store.queryForObject("SELECT next_turn_at FROM dispatch_workers WHERE name = 'report'", Long.class))
                .isGreaterThan(tonight);
        merchants.call("Bob", new Webhook(1));
        assertThat(attempts.ofMessages()).hasSize(1);

        EngineInternals.kind(dispatch.instance(0), "recurring").bean().run("report");
        await().until(() -> attempts.ofJob().size() == 2);
        assertThat(attempts.ofJob().getLast()).isEqualTo(attempts.ofJob().getFirst());
    }
}
