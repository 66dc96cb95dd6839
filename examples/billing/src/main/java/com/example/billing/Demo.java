package com.example.billing;

import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/** Sample customers that renew and pay, for {@code bin/example}. Delete this class in your copy. */
@Component
@Profile("demo")
class Demo implements ApplicationRunner {
    private static final long PRICE = 900;
    private static final List<String> CUSTOMERS = List.of(
            "Alice", "Bruno", "Chen", "Dara", "Emil", "Farah", "Goran", "Hana", "Ivan", "Jade", "Kofi", "Lena", "Mateo",
            "Nora", "Omar", "Priya", "Quinn", "Rosa", "Sven", "Tara");

    private final Workers<Subscription> subscriptions;

    Demo(Workers<Subscription> subscriptions) {
        this.subscriptions = subscriptions;
    }

    /** Each instance runs this at its start. That is safe, because {@code enlist} skips names that are taken. */
    @Override
    public void run(ApplicationArguments arguments) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Map<String, Subscription> samples = new HashMap<>();
        for (int i = 0; i < CUSTOMERS.size(); i++) {
            samples.put(CUSTOMERS.get(i), new Subscription(PRICE, 0, now.plusSeconds(i / 2), false));
        }
        subscriptions.enlist(samples);
    }

    /** Plays the payment provider: each customer who owes money pays one price. */
    @Recurring(name = "sample-payments", every = "5s")
    void pay(Turn turn) {
        for (String customer : CUSTOMERS) {
            if (subscriptions
                    .find(customer)
                    .filter(found -> found.state().balance() < 0)
                    .isPresent()) {
                subscriptions.afterTurn(turn).send(customer, new Subscription.Payment(turn.id(), PRICE));
            }
        }
    }
}
