package dev.dispatch.engine.cluster.member.transport;

import dev.dispatch.engine.background.Alarm;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The open invocations of a member. The thread that removes an invocation completes it. Thread-safe. */
final class Invocations {
    private static final long MIN_PAUSE_MILLIS = 100;
    private static final long MAX_PAUSE_MILLIS = 1_000;

    private final Map<Long, Invocation> open = new ConcurrentHashMap<>();
    private final AtomicLong lastId;
    private final Alarm nextCheck = new Alarm(this::failHopeless);
    private volatile long pauseMillis = MIN_PAUSE_MILLIS;

    /** The ids derive from the member, so a response to an earlier process at the same address matches none. */
    Invocations(UUID member) {
        lastId = new AtomicLong(member.getMostSignificantBits() >>> 2);
    }

    /** Returns the id for the frames of the invocation. */
    long add(Invocation invocation) {
        long id = lastId.incrementAndGet();
        open.put(id, invocation);
        nextCheck.set(pauseMillis);
        return id;
    }

    void accept(Frame.Response response) {
        Invocation invocation = open.get(response.id());
        if (invocation != null && invocation.record(response) && open.remove(response.id()) != null) {
            invocation.complete();
        }
    }

    private void failHopeless() {
        long start = System.nanoTime();
        try {
            open.forEach((id, invocation) -> {
                RuntimeException failure = invocation.findFailure();
                if (failure != null && open.remove(id) != null) {
                    invocation.fail(failure);
                }
            });
        } finally {
            // With many open invocations, the checks must not take the time in which those would be answered
            pauseMillis = Math.clamp(
                    20 * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start), MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
            if (!open.isEmpty()) {
                nextCheck.set(pauseMillis);
            }
        }
    }
}
