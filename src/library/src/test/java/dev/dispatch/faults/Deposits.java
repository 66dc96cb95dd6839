package dev.dispatch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.faults.Accounts.Account;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Makes numbered deposits, and compares the acknowledged ones with the entries of the accounts. Thread-safe, but only
 * one thread may audit.
 */
final class Deposits {
    static final List<String> ACCOUNTS =
            IntStream.range(0, 16).mapToObj(number -> "account-" + number).toList();

    /** Bounds the load of each instance. */
    private static final int OPEN_CALLS = 8;

    /** By then, usually only the store knows the key. */
    private static final long REPEAT_MILLIS = 2_000;

    private final Random random = new Random(0);
    private final BitSet acknowledged = new BitSet();
    private final BitSet applied = new BitSet();
    private final BitSet doubled = new BitSet();
    private final Map<String, Integer> positions = new HashMap<>();
    private List<Way> ways = List.of();
    private boolean usesKeys;
    private int last;

    synchronized void start(Way... chosen) {
        ways = List.of(chosen);
        usesKeys = false;
    }

    /** Half of the messages have a key, and are sent twice. */
    synchronized void startWithKeys(Way... chosen) {
        start(chosen);
        usesKeys = true;
    }

    synchronized void stop() {
        ways = List.of();
    }

    /** Makes a deposit of the steady load, unless that is stopped or the instance is behind. */
    synchronized void offer(Instance instance) {
        if (!ways.isEmpty() && instance.openCalls() < OPEN_CALLS) {
            var _ = deposit(
                    instance, ways.get(random.nextInt(ways.size())), ACCOUNTS.get(random.nextInt(ACCOUNTS.size())));
        }
    }

    /** A deposit that fails may be applied, but only once. */
    synchronized CompletableFuture<Void> deposit(Instance instance, Way way, String account) {
        int entry = ++last;
        boolean hasKey = usesKeys && way != Way.UPDATE && random.nextBoolean();
        String call = "deposit %s %s %d %b".formatted(account, way, entry, hasKey);
        if (hasKey) {
            CompletableFuture.delayedExecutor(REPEAT_MILLIS, TimeUnit.MILLISECONDS)
                    .execute(() -> {
                        var _ = instance.send(call).thenRun(() -> acknowledge(entry));
                    });
        }
        return instance.send(call).thenRun(() -> acknowledge(entry));
    }

    private synchronized void acknowledge(int entry) {
        acknowledged.set(entry);
    }

    synchronized int acknowledged() {
        return acknowledged.cardinality();
    }

    /**
     * Reads the new entries of each account, and trims the older ones. The request queues behind all messages in the
     * mailbox.
     *
     * @return whether all accounts have answered
     */
    boolean audit(Instance instance) {
        for (String account : ACCOUNTS) {
            int position = positions.getOrDefault(account, 0);
            Account state;
            try {
                state = JsonMapper.shared().readValue(instance.ask("trim " + account + " " + position), Account.class);
            } catch (CompletionException unavailable) {
                return false;
            }
            assertThat(state.offset())
                    .as("entries of %s that earlier calls have returned", account)
                    .isEqualTo(position);
            state.entries().forEach(this::noteApplied);
            positions.put(account, position + state.entries().size());
        }
        return true;
    }

    private synchronized void noteApplied(int entry) {
        (applied.get(entry) ? doubled : applied).set(entry);
    }

    /** The acknowledged deposits that no audit has found. */
    synchronized List<Integer> missing() {
        return acknowledged.stream()
                .filter(entry -> !applied.get(entry))
                .boxed()
                .toList();
    }

    synchronized List<Integer> doubled() {
        return doubled.stream().boxed().toList();
    }
}
