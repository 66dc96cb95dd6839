package dev.dispatch.engine.call.watch;

import dev.dispatch.worker.Workers;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the listeners of one kind on 16 threads, and adds a thread for each stalled listener. A listener stalls, for
 * example, when it writes to a viewer that has stopped reading. Thread-safe.
 *
 * <p>A listener that computes or uses the database does not count as stalled, because further threads would take
 * processors and connections from the application. Its stack trace shows what it does.
 *
 * <p>Time counts in checks, which run only while a listener waits for a thread. So a listener that delays no other does
 * not count as stalled, and neither does one that a pause of the JVM has held up.
 */
final class ListenerThreads implements Executor {
    static final int THREADS = 16;
    static final int MAX_THREADS = 256;
    static final long CHECK_MILLIS = 25;

    /** A listener has stalled after 1 s. */
    static final int STALL_CHECKS = 40;

    /**
     * Viewers often stall in crowds, and each thread finds only one of them at a time. So once 16 have stalled, further
     * ones count after 50 ms. Otherwise 200 of them would delay the others for 12 s.
     */
    private static final int CROWD_STALL_CHECKS = 2;

    /** A stack trace briefly stops all threads. So below the stall limit, take one only once in this many checks. */
    private static final int CHECKS_PER_STACK_TRACE = 10;

    /** After 10 s, listeners that get no further threads cause the warning too. */
    static final int LONG_CALL_CHECKS = 400;

    private static final long WARNING_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /** One call of a listener. */
    private static final class Call {
        final Thread thread = Thread.currentThread();

        /** The checks since the call began. */
        long age;

        /** The checks since the call was last seen to compute or to use the database. */
        long blocked;

        boolean hasBlockedLong;
        boolean isStalled;
    }

    private final String kind;
    private final ThreadPoolExecutor pool;
    private final Executor nextCheck;
    private final LongSupplier nanos;
    private final Set<Call> calls = new HashSet<>();
    private int stalled;
    private boolean isCheckPlanned;
    private long nextWarningAt;

    /** How many calls have looked stalled, but were only slow, and the age of the slowest of them. */
    private int slowCalls;

    private long slowestAge;

    /** For {@link #patientChecks} more checks, a listener has stalled only after this many. */
    private long patientLimit;

    private long patientChecks;

    /** {@code pool} has {@link #THREADS} threads. {@code nextCheck} runs a task after {@link #CHECK_MILLIS}. */
    ListenerThreads(String kind, ThreadPoolExecutor pool, Executor nextCheck, LongSupplier nanos) {
        this.kind = kind;
        this.pool = pool;
        this.nextCheck = nextCheck;
        this.nanos = nanos;
        this.nextWarningAt = nanos.getAsLong();
    }

    @Override
    public void execute(Runnable listener) {
        pool.execute(() -> {
            Call call = begin();
            try {
                listener.run();
            } finally {
                end(call);
            }
        });
        planCheck();
    }

    private synchronized Call begin() {
        Call call = new Call();
        calls.add(call);
        return call;
    }

    private synchronized void end(Call call) {
        calls.remove(call);
        if (call.isStalled) {
            stalled--;
            resize();
        }
        if ((call.isStalled || call.hasBlockedLong) && call.age < LONG_CALL_CHECKS) {
            onSlowCall(call.age);
        }
    }

    /**
     * Slow listeners may wait for a service that the application needs too, so their usual time must not add threads.
     */
    private void onSlowCall(long age) {
        slowestAge = Math.max(slowestAge, age);
        if (++slowCalls == THREADS) {
            patientLimit = Math.max(STALL_CHECKS, 2 * slowestAge);
            patientChecks = 2 * patientLimit;
            slowCalls = 0;
            slowestAge = 0;
        }
    }

    private synchronized void planCheck() {
        if (!isCheckPlanned) {
            isCheckPlanned = true;
            nextCheck.execute(this::check);
        }
    }

    private synchronized void check() {
        isCheckPlanned = false;
        patientChecks = Math.max(0, patientChecks - 1);
        if (pool.getQueue().isEmpty()) {
            return;
        }
        planCheck();
        long usualLimit = isCrowdBlockedFor(STALL_CHECKS) ? CROWD_STALL_CHECKS : STALL_CHECKS;
        long limit = patientChecks > 0 ? patientLimit : usualLimit;
        calls.forEach(call -> check(call, limit));
        // The first added thread can empty the queue, which ends the checks before the rest of a crowd has stalled
        if ((stalled > 0 && isCrowdBlockedFor(STALL_CHECKS / 2))
                || calls.stream().filter(call -> call.age >= LONG_CALL_CHECKS).count() >= THREADS) {
            warn();
        }
        resize();
    }

    private void check(Call call, long limit) {
        call.age++;
        call.blocked++;
        call.hasBlockedLong |= call.blocked >= STALL_CHECKS;
        if (call.isStalled || (call.blocked < limit && call.blocked % CHECKS_PER_STACK_TRACE != 0)) {
            return;
        }
        if (isWorking(call.thread)) {
            call.blocked = 0;
        } else if (call.blocked >= limit) {
            call.isStalled = true;
            stalled++;
        }
    }

    private boolean isCrowdBlockedFor(int checks) {
        return calls.stream().filter(call -> call.blocked >= checks).count() >= THREADS;
    }

    private static boolean isWorking(Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        // A thread that waits for a socket is runnable too, but in a native method
        boolean isComputing =
                thread.getState() == Thread.State.RUNNABLE && stack.length > 0 && !stack[0].isNativeMethod();
        return isComputing || Arrays.stream(stack).anyMatch(ListenerThreads::usesDatabase);
    }

    /** Matches the wait for a connection, the packages of JDBC drivers, a transaction of Spring, and Spring Data. */
    private static boolean usesDatabase(StackTraceElement frame) {
        String type = frame.getClassName();
        return frame.getMethodName().equals("getConnection")
                || type.contains(".jdbc")
                || type.startsWith("org.springframework.transaction.")
                || type.startsWith("org.springframework.data.");
    }

    private void resize() {
        int size = Math.min(THREADS + stalled, MAX_THREADS);
        // The pool refuses a core size above its maximum, so the order differs
        if (size > pool.getCorePoolSize()) {
            pool.setMaximumPoolSize(size);
            pool.setCorePoolSize(size);
        } else if (size < pool.getCorePoolSize()) {
            pool.setCorePoolSize(size);
            pool.setMaximumPoolSize(size);
        }
    }

    private void warn() {
        long now = nanos.getAsLong();
        if (now - nextWarningAt < 0) {
            return;
        }
        nextWarningAt = now + WARNING_PERIOD_NANOS;
        Call oldest = Collections.max(calls, Comparator.comparingLong(call -> call.age));
        Exception place = new Exception("One of the listeners is here");
        place.setStackTrace(oldest.thread.getStackTrace());
        log.warn(
                "Watch listeners of {} are stalled, for example by viewers that have stopped reading; adding a thread"
                        + " for each one that waits outside the database, up to {} threads",
                kind,
                MAX_THREADS,
                place);
    }
}
