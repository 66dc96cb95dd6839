package dev.dispatch.engine.turn.limits;

import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.worker.Pipelined;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The further messages with which one attempt of a {@link Pipelined} kind may go on. They share the token and the
 * thread of that attempt, but each has a result of its own. Only that thread calls this class.
 */
public final class Pipeline {
    /** No further message begins after this much work. That bounds what a crash repeats, and how long others wait. */
    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A waiting message, with the lookup of its idempotency key. */
    public record Item(Envelope envelope, LongFunction<Optional<UsedKey>> storedKey) {}

    private final Iterator<Item> items;
    private final BooleanSupplier mayGoOn;
    private long workNanos;

    public Pipeline(List<Item> items, BooleanSupplier mayGoOn) {
        this.items = items.iterator();
        this.mayGoOn = mayGoOn;
    }

    /**
     * Returns the next message; null if the pipeline ends here.
     *
     * @param nanosOfLast the work for the last message. It excludes the lookup of keys, or a distant database would end
     *     each pipeline after its first message
     */
    @Nullable
    public Item next(long nanosOfLast) {
        workNanos += nanosOfLast;
        return workNanos < MAX_NANOS && items.hasNext() && mayGoOn.getAsBoolean() ? items.next() : null;
    }
}
