package com.example.patterns;

import com.example.patterns.BatchJoin.Batch;
import com.example.patterns.DelayedMessage.Reminder;
import com.example.patterns.LongTask.Audit;
import com.example.patterns.RequestReply.Order;
import com.example.patterns.RequestReply.Stock;
import com.example.patterns.TenantLimit.Tenant;
import com.example.patterns.TripSaga.Trip;
import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;

/** Sample work for each pattern, for {@code bin/example}. Delete this class in your copy. */
@Configuration
@Profile("demo")
class Demo {
    private static final Duration INTERVAL = Duration.ofSeconds(20);
    private static final int KEPT_ROUNDS = 10;

    record Round(int number) {}

    @Bean
    ApplicationRunner firstRound(Workers<Round> rounds) {
        return arguments -> rounds.enlist("sample-work", new Round(1));
    }

    @Bean
    Worker<Round> samples(
            Workers<Tenant> tenants,
            Workers<Batch> batches,
            Workers<Trip> trips,
            Workers<Reminder> reminders,
            Workers<Audit> audits,
            Workers<Order> orders,
            Workers<Stock> stocks,
            FarReminders farReminders) {
        return (round, turn) -> {
            for (int i = 0; i < 40; i++) {
                tenants.afterTurn(turn).send("Acme", new TenantLimit.Request(turn.id() + i, "orders-" + i));
            }
            tenants.afterTurn(turn).send("Bakery", new TenantLimit.Request(turn.id(), "broken"));
            rotate(batches.afterTurn(turn), "newsletter-", round, Batch.of(500));
            rotate(trips.afterTurn(turn), "lisbon-", round, Trip.to("Lisbon"));
            rotate(trips.afterTurn(turn), "venice-", round, Trip.to("Venice"));
            Reminder reminder =
                    Reminder.of("Alice", "Your cart is waiting", turn.dueAt().plus(INTERVAL));
            rotate(reminders.afterTurn(turn), "cart-", round, reminder);
            rotate(audits.afterTurn(turn), "ledger-", round, Audit.of(60));
            stocks.afterTurn(turn).send("tea", new RequestReply.Restock(turn.id(), 5));
            orders.afterTurn(turn).send("small-" + round.number(), new RequestReply.Place("tea", 5));
            orders.afterTurn(turn).send("large-" + round.number(), new RequestReply.Place("tea", 1000));
            farReminders.add(
                    -round.number(), "Bob", "Your trial ends", turn.dueAt().plus(INTERVAL.multipliedBy(3)));
            turn.next(INTERVAL);
            return new Round(round.number() + 1);
        };
    }

    private static <S> void rotate(OnCommit<S> workers, String prefix, Round round, S state) {
        workers.enlist(prefix + round.number(), state);
        workers.terminate(prefix + (round.number() - KEPT_ROUNDS));
    }
}
