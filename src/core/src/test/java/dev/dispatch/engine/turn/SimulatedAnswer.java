package dev.dispatch.engine.turn;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** An answer for which an instance waits in virtual time. */
final class SimulatedAnswer<T extends @Nullable Object> extends CompletableFuture<T> {
    private final VirtualTime time;
    private final SimulatedInstance instance;

    SimulatedAnswer(VirtualTime time, SimulatedInstance instance) {
        this.time = time;
        this.instance = instance;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new SimulatedAnswer<>(time, instance);
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        instance.after(unit.toMillis(timeout), () -> completeExceptionally(new TimeoutException()));
        return this;
    }

    /** Waits for ever if the instance has ended. */
    @Override
    public T join() {
        if (!isDone()) {
            time.await(done -> {
                var unused = whenComplete((value, failure) -> instance.after(0, done));
            });
        }
        return super.join();
    }

    /** Throws a {@link CancellationException} if the instance has stopped. */
    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (!isDone()) {
            time.await(done -> {
                time.briefly(unit.toMillis(timeout), done);
                var unused = whenComplete((value, failure) -> done.run());
            });
        }
        instance.awaitRunning();
        return super.get(0, unit);
    }
}
