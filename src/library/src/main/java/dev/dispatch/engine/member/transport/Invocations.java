package dev.dispatch.engine.member.transport;

import dev.dispatch.engine.time.Alarm;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The open invocations of a member. The thread that removes an invocation completes it. Thread-safe. */
final class Invocations {
    private static final long CHECK_MILLIS = 100;

    private final Map<Long, Invocation> open = new ConcurrentHashMap<>();
    private final AtomicLong lastId;
    private final Alarm nextCheck = new Alarm(this::failHopeless);

    /** The ids derive from the member, so a response to an earlier process at the same address matches none. */
    Invocations(UUID member) {
        lastId = new AtomicLong(member.getMostSignificantBits() >>> 2);
    }

    /** Returns the id for the frames of the invocation. */
    long add(Invocation invocation) {
        long id = lastId.incrementAndGet();
        open.put(id, invocation);
        nextCheck.set(CHECK_MILLIS);
        return id;
    }

    void accept(Frame.Response response) {
        Invocation invocation = open.get(response.id());
        if (invocation != null && invocation.record(response) && open.remove(response.id()) != null) {
            invocation.complete();
        }
    }

    private void failHopeless() {
        open.forEach((id, invocation) -> {
            nextCheck.set(CHECK_MILLIS); // the checks end when no invocation is open
            RuntimeException failure = invocation.findFailure();
            if (failure != null && open.remove(id) != null) {
                invocation.fail(failure);
            }
        });
    }
}
