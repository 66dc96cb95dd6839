package dev.dispatch.simulation;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** An answer for which an instance waits in virtual time. The wait never ends if the instance crashes. */
final class SimulatedAnswer<T extends @Nullable Object> extends CompletableFuture<T> {

    /** A stack trace for each timeout would take most of the time of a simulation. */
    @SuppressWarnings("StaticAssignmentOfThrowable")
    private static final TimeoutException TIMEOUT = new TimeoutException();

    private final SimulatedInstance instance;

    SimulatedAnswer(SimulatedInstance instance) {
        this.instance = instance;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new SimulatedAnswer<>(instance);
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        instance.after(unit.toMillis(timeout), () -> completeExceptionally(TIMEOUT));
        return this;
    }

    @Override
    public T join() {
        while (!isDone()) {
            await(60_000);
        }
        return super.join();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        await(unit.toMillis(timeout));
        if (!isDone()) {
            throw TIMEOUT;
        }
        return super.get();
    }

    private void await(long millis) {
        if (!isDone()) {
            instance.time.await(done -> {
                instance.after(millis, done);
                var _ = handle((value, failure) -> {
                    done.run();
                    return value;
                });
            });
        }
    }
}
