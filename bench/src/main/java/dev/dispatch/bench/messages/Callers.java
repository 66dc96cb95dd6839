package dev.dispatch.bench.messages;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Wait;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes the load of one instance on a {@link Bank}, one window at a time, and counts the deposits into each account.
 */
final class Callers {

    private static final int CALLERS = 32;
    private static final int MAILBOX = 1_000;
    private static final int TRANSACTION = 500;
    private static final int OTHER_CALLS_PER_SECOND = 100;
    private static final int MAX_TRIES = 5;

    /** Without a limit, a short window would fill the outbox with work for a much longer time. */
    private static final int MAX_TRANSACTIONS_AHEAD = 8;

    private static final Duration HANDLING_LIMIT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    // Only the first instance sends to the last two ranges. So it knows all predecessors of each deposit there.
    private static final Range BUSY = new Range(0, 1);
    private static final Range CALLED = BUSY.next(10_000);
    private static final Range SENT_TO = CALLED.next(10_000);

    /** Several accounts, because a drain can depend on whether the sender's instance owns the worker. */
    private static final Range DRAINED = SENT_TO.next(30);

    static final int ACCOUNTS = DRAINED.end();

    private final Bank bank;
    private final Executor threads;
    private final int instance;
    private final int instances;
    private final AtomicLongArray deposits = new AtomicLongArray(ACCOUNTS);

    /** {@code threads} must run any number of tasks at once. */
    Callers(Bank bank, Executor threads, int instance, int instances) {
        this.bank = bank;
        this.threads = threads;
        this.instance = instance;
        this.instances = instances;
    }

    Bank bank() {
        return bank;
    }

    /** How many deposits this instance has made into each account. */
    long[] deposits() {
        return IntStream.range(0, ACCOUNTS).mapToLong(deposits::get).toArray();
    }

    /**
     * Begins work for a time, and returns when that work has ended. Throws if a call fails or returns a wrong state.
     */
    Outcome run(MessageShape shape, Duration window) {
        long end = System.nanoTime() + window.toNanos();
        return switch (shape) {
            case BUSY -> callInParallel(BUSY, end);
            case DRAIN -> repeat(end, () -> drain(fill()));
            case SPREAD -> callInParallel(CALLED, end);
            case TRANSACTION -> sendInTransactions(end);
            case SEND -> loop(end, () -> send(SENT_TO.any()));
            case LONE -> loop(end, () -> call(CALLED.any()));
            case BESIDE_BUSY -> whileCallingOthers(instances, () -> callInParallel(BUSY, end));
            case BESIDE_DRAIN ->
                repeat(end, () -> {
                    int account = fill();
                    return whileCallingOthers(1, () -> drain(account));
                });
        };
    }

    private Outcome callInParallel(Range accounts, long end) {
        int ownCallers = CALLERS / instances + (instance < CALLERS % instances ? 1 : 0);
        return inParallel(ownCallers, () -> loop(end, () -> call(accounts.any()))).stream()
                .reduce(Outcome::beside)
                .orElseThrow();
    }

    /** Pauses an account, and fills all but one place of its mailbox. */
    private int fill() {
        int account = DRAINED.any();
        bank.pause(account);
        AtomicInteger left = new AtomicInteger(MAILBOX - 1);
        inParallel(CALLERS, () -> {
            while (left.getAndDecrement() > 0) {
                send(account);
            }
            return account;
        });
        return account;
    }

    /** The call takes the last place of the mailbox, so it returns when all messages are handled and stored. */
    private Outcome drain(int account) {
        long start = System.nanoTime();
        bank.resume(account);
        call(account);
        return new Outcome(MAILBOX, System.nanoTime() - start, List.of());
    }

    private Outcome sendInTransactions(long end) {
        long start = System.nanoTime();
        Queue<Deposit> lastOfEach = new ArrayDeque<>();
        List<Long> waits = new ArrayList<>();
        do {
            if (lastOfEach.size() == MAX_TRANSACTIONS_AHEAD) {
                awaitHandled(lastOfEach.remove());
            }
            List<Deposit> batch = new ArrayList<>();
            while (batch.size() < TRANSACTION) {
                int account = SENT_TO.any();
                batch.add(new Deposit(account, newKey(), deposits.getAndIncrement(account)));
            }
            long begin = System.nanoTime();
            bank.sendInTransaction(batch);
            waits.add(microsSince(begin));
            lastOfEach.add(batch.get(TRANSACTION - 1));
        } while (isBefore(end));
        return new Outcome((long) waits.size() * TRANSACTION, System.nanoTime() - start, waits);
    }

    private void awaitHandled(Deposit deposit) {
        BooleanSupplier isHandled = () -> bank.find(deposit.account()).cents() > deposit.predecessors();
        if (!Wait.isTrueWithin(HANDLING_LIMIT, POLL_INTERVAL, isHandled)) {
            throw new BenchException("%s is not handled within %d s".formatted(deposit, HANDLING_LIMIT.toSeconds()));
        }
    }

    /** Replaces the waits of a load by those of calls to other accounts. The calling instances share the rate. */
    private Outcome whileCallingOthers(int callingInstances, Supplier<Outcome> load) {
        AtomicBoolean isOver = new AtomicBoolean();
        double meanGapNanos = 1e9 * callingInstances / OTHER_CALLS_PER_SECOND;
        CompletableFuture<List<Long>> waits =
                CompletableFuture.supplyAsync(() -> callOthers(meanGapNanos, isOver), threads);
        Outcome outcome;
        try {
            outcome = load.get();
        } finally {
            isOver.set(true);
        }
        return new Outcome(outcome.messages(), outcome.nanos(), waits.join());
    }

    /** Each call has its own thread, and counts from when it was due. So a stall shows in every call that it delays. */
    private List<Long> callOthers(double meanGapNanos, AtomicBoolean isOver) {
        List<CompletableFuture<Long>> calls = new ArrayList<>();
        long next = System.nanoTime();
        while (true) {
            next += (long) (ThreadLocalRandom.current().nextExponential() * meanGapNanos);
            Wait.sleepUntil(next);
            if (isOver.get()) {
                return calls.stream().map(CompletableFuture::join).toList();
            }
            long due = next;
            calls.add(CompletableFuture.supplyAsync(
                    () -> {
                        call(CALLED.any());
                        return microsSince(due);
                    },
                    threads));
        }
    }

    private void call(int account) {
        Deposit deposit = new Deposit(account, newKey(), deposits.get(account));
        // A repeated key returns the present state, so only the first try can check the reply
        retryOnTimeout(() -> checkReply(deposit, bank.call(deposit)), () -> bank.call(deposit));
        deposits.incrementAndGet(account);
    }

    private static void checkReply(Deposit deposit, Account after) {
        if (!after.lastKey().equals(deposit.key())) {
            throw new BenchException(
                    "the call of %s has returned the state after another message: %s".formatted(deposit, after));
        }
    }

    private void send(int account) {
        Deposit deposit = new Deposit(account, newKey(), deposits.get(account));
        Runnable send = () -> bank.send(deposit);
        retryOnTimeout(send, send);
        deposits.incrementAndGet(account);
    }

    /** The compilers of a cold cluster can take both cores for seconds. The retries count as part of the wait. */
    private void retryOnTimeout(Runnable firstTry, Runnable retry) {
        for (int tries = 1; ; tries++) {
            try {
                (tries == 1 ? firstTry : retry).run();
                return;
            } catch (RuntimeException e) {
                if (tries == MAX_TRIES || !bank.isTimeout(e)) {
                    throw e;
                }
                System.err.println("Retrying a deposit: " + e);
            }
        }
    }

    /** Unlike {@link UUID#randomUUID}, it takes no lock that the callers would share. */
    private static String newKey() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    private <T> List<T> inParallel(int count, Supplier<T> task) {
        List<CompletableFuture<T>> tasks = Stream.generate(() -> CompletableFuture.supplyAsync(task, threads))
                .limit(count)
                .toList();
        return tasks.stream().map(CompletableFuture::join).toList();
    }

    /** Times one message after the other. */
    private static Outcome loop(long end, Runnable message) {
        long start = System.nanoTime();
        List<Long> waits = new ArrayList<>();
        do {
            long begin = System.nanoTime();
            message.run();
            waits.add(microsSince(begin));
        } while (isBefore(end));
        return new Outcome(waits.size(), System.nanoTime() - start, waits);
    }

    private static Outcome repeat(long end, Supplier<Outcome> work) {
        Outcome sum = work.get();
        while (isBefore(end)) {
            sum = sum.then(work.get());
        }
        return sum;
    }

    private static boolean isBefore(long nanoTime) {
        return nanoTime - System.nanoTime() > 0;
    }

    private static long microsSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) / 1_000;
    }

    /** The numbers of some accounts, without the end. */
    private record Range(int first, int end) {

        Range next(int count) {
            return new Range(end, end + count);
        }

        int any() {
            return ThreadLocalRandom.current().nextInt(first, end);
        }
    }
}
