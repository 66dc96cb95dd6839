package dev.dispatch.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jetbrains.lincheck.Lincheck;
import org.jetbrains.lincheck.LincheckAssertionError;

/**
 * Checks concurrent code by model checking: Lincheck runs it again and again, each time with another order of the steps
 * of its threads, and reports the order that leads to another result. Tests that use this class are integration tests:
 * each takes 10 to 20 s, and Lincheck changes classes of its JVM.
 */
public final class Interleavings {
    /** The nightly workflow tries more. */
    private static final int COUNT = Integer.getInteger("interleavings", 100);

    static {
        // Lincheck logs each field of the JDK that it cannot read
        System.setProperty("lincheck.logLevel", "OFF");
    }

    private Interleavings() {}

    /**
     * Fails if {@code code} returns another result in any of the orders that are tried.
     *
     * @param code creates all objects that it changes; Lincheck does not support AssertJ
     */
    public static void check(Object result, Supplier<?> code) {
        Runnable test = () -> {
            Object actual = code.get();
            if (!result.equals(actual)) {
                throw new AssertionError("Expected " + result + ", but was " + actual);
            }
        };
        try {
            Lincheck.runConcurrentTest(COUNT, test);
        } catch (LincheckAssertionError e) {
            if (!String.valueOf(e.getMessage()).contains("has hung")) {
                throw e;
            }
            // The first order has 30 s, in which a busy machine may not even load all classes. A deadlock hangs again
            Lincheck.runConcurrentTest(COUNT, test);
        }
    }

    /**
     * Runs each task on a thread of its own, and returns when all have ended. Throws an exception if one of them did.
     */
    public static void runAll(Runnable... tasks) {
        List<Future<?>> results = new ArrayList<>();
        for (Runnable task : tasks) {
            FutureTask<?> result = new FutureTask<>(task, null);
            new Thread(result).start(); // Lincheck 3.7 does not see Thread::new
            results.add(result);
        }
        results.forEach(Interleavings::await);
    }

    /** Returns the result of a task. */
    public static <T> T await(Future<T> result) {
        try {
            return result.get();
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
