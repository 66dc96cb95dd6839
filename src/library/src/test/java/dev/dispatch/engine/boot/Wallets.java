package dev.dispatch.engine.boot;

import dev.dispatch.worker.Kind;
import dev.dispatch.worker.MessageRejectedException;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.PropertySource;
import org.springframework.util.Assert;

/** Adds a kind with messages, and a job that always fails, to the {@link DeviceApplication}. */
@Kind("wallets")
@PropertySource("classpath:wallets.properties")
public class Wallets implements Receiver<Wallets.Wallet, Wallets.Deposit> {
    public static final String ARGUMENT = "--spring.main.sources=" + Wallets.class.getName();

    public record Wallet(List<String> notes, boolean renews) {
        public static final Wallet EMPTY = new Wallet(List.of(), false);
        public static final Wallet RENEWING = new Wallet(List.of(), true);
    }

    /** The note "slow" waits for {@link #slow}, and "flaky" fails with a long backoff. */
    public record Deposit(String note, long cents) implements WorkerMessage<Wallet> {
        @Override
        public String idempotencyKey() {
            return note;
        }
    }

    public final Semaphore slow = new Semaphore(0);

    /** While the bank is closed, turns fail and messages are rejected. */
    public volatile boolean isOpen = true;

    @Override
    public Wallet receive(Wallet wallet, Deposit deposit, Turn turn) throws InterruptedException {
        if (!isOpen) {
            throw new MessageRejectedException("Refused " + deposit.note());
        }
        if (deposit.note().equals("slow")) {
            slow.acquire();
        }
        turn.retryAfter(Duration.ofHours(1));
        Assert.state(!deposit.note().equals("flaky"), "The bank is busy");
        return new Wallet(
                Stream.concat(wallet.notes().stream(), Stream.of(deposit.note()))
                        .toList(),
                wallet.renews());
    }

    @Override
    public @Nullable Wallet initial(String name) {
        return name.equals("Unknown") ? null : Wallet.EMPTY;
    }

    @Override
    public Wallet turn(Wallet wallet, Turn turn) {
        turn.retryAfter(Duration.ofMillis(1));
        Assert.state(isOpen, "The bank is closed");
        return wallet;
    }

    @Override
    public Schedule schedule(Wallet wallet) {
        return wallet.renews() ? Schedule.every(Duration.ofDays(30)) : Schedule.never();
    }

    @Recurring(name = "audit", every = "24h")
    void audit() {
        throw new IllegalStateException("The books do not balance");
    }
}
