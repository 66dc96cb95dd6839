package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.protocol.Committer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Holds turns back until the store knows that they begin. If such a turn then crashes all instances, the next load
 * counts that crash. The wait is short, because turns must go on without the store. Only the thread of the
 * {@link TurnLoop} calls it.
 */
final class UnrecordedTurns {
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long POLL_MILLIS = 2;

    private record Batch(List<? extends RunningTurn<?>> turns, BooleanSupplier mayBegin) {}

    private final String kind;
    private final TurnExecutor executor;
    private final LongSupplier nanoTime;
    private final List<Batch> waiting = new ArrayList<>();

    UnrecordedTurns(String kind, TurnExecutor executor, LongSupplier nanoTime) {
        this.kind = kind;
        this.executor = executor;
        this.nanoTime = nanoTime;
    }

    /** Asks for the save of a roster, and holds its turns until the store has the mark with this number. */
    void hold(List<? extends RunningTurn<?>> turns, int roster, long number, Committer committer) {
        long start = nanoTime.getAsLong();
        committer.requestSave(kind, roster);
        waiting.add(new Batch(
                turns,
                () -> committer.savedNumber(kind, roster) >= number
                        || committer.outage() != null
                        || nanoTime.getAsLong() - start > MAX_WAIT_NANOS));
    }

    /** Submits the turns that may begin. Returns the longest sleep until the next call, in milliseconds. */
    long release() {
        for (Iterator<Batch> all = waiting.iterator(); all.hasNext(); ) {
            Batch batch = all.next();
            if (batch.mayBegin().getAsBoolean()) {
                all.remove();
                executor.submit(batch.turns());
            }
        }
        return waiting.isEmpty() ? Long.MAX_VALUE : POLL_MILLIS;
    }
}
