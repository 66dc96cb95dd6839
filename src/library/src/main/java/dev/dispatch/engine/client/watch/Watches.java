package dev.dispatch.engine.client.watch;

import dev.dispatch.engine.cluster.shards.ShardClient;
import dev.dispatch.engine.shard.PresentFailure;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.turn.observation.CauseChain;
import dev.dispatch.engine.turn.observation.FailureLog;
import dev.dispatch.worker.UnreadableStateException;
import dev.dispatch.worker.WorkerWatch;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The open watches of one kind at this instance. A {@link WatchPoller} or a test's clock feeds them. Thread-safe. */
public final class Watches {
    /** One listener. Only one thread offers it values. */
    final class Watch implements WorkerWatch {
        final String name;
        private final Consumer<@Nullable WorkerSnapshot> listener;
        private @Nullable List<?> last;
        private volatile boolean isBusy;

        private Watch(String name, Consumer<@Nullable WorkerSnapshot> listener) {
            this.name = name;
            this.listener = listener;
        }

        /**
         * Returns whether the listener gets this value. A busy one does not, because the next read makes up for that.
         */
        boolean offer(@Nullable WorkerSnapshot worker, List<?> digest, Executor threads) {
            if (isBusy || digest.equals(last)) {
                return false;
            }
            isBusy = true;
            last = digest;
            threads.execute(() -> deliver(worker));
            return true;
        }

        private void deliver(@Nullable WorkerSnapshot worker) {
            try {
                if (open.contains(this)) {
                    listener.accept(worker);
                }
                isBusy = false;
            } catch (Exception e) { // Kotlin can throw a checked one
                close();
                CauseChain causes = CauseChain.of(e);
                problems.log(name, "is closed, because its listener has thrown " + causes.message(), causes);
            } catch (Error e) {
                close();
                throw e;
            }
        }

        @Override
        public void close() {
            open.remove(this);
        }
    }

    private final ShardClient shards;
    private final Set<Watch> open = Collections.synchronizedSet(new LinkedHashSet<>());
    private final Runnable onAdd;
    private final FailureLog problems;

    /** {@code onAdd} runs after each new watch. */
    public Watches(String kind, ShardClient shards, Runnable onAdd) {
        this.shards = shards;
        this.onAdd = onAdd;
        this.problems = new FailureLog(kind, "A watch of", "More watches of " + kind + " fail", System::nanoTime);
    }

    /** All that counts as a change. It has a hash instead of the state, so that a watch keeps no state in the heap. */
    static List<?> digest(@Nullable WorkerSnapshot worker) {
        return worker != null
                ? Arrays.asList(
                        UUID.nameUUIDFromBytes(worker.entry().state()),
                        worker.entry().paused(),
                        PresentFailure.text(worker))
                : List.of();
    }

    /** The listener gets what {@code decoder} makes of each new value. It skips a state that cannot be read. */
    public <T> WorkerWatch add(
            String name, Function<@Nullable WorkerSnapshot, T> decoder, Consumer<? super T> listener) {
        return add(name, worker -> {
            T decoded;
            try {
                decoded = decoder.apply(worker);
            } catch (UnreadableStateException e) {
                problems.log(e.name(), "skips a state that cannot be read: " + e.getMessage());
                return;
            }
            listener.accept(decoded);
        });
    }

    synchronized WorkerWatch add(String name, Consumer<@Nullable WorkerSnapshot> listener) {
        shards.requireOpen(); // with the lock, so that no watch follows the closeAll of a stop
        Watch watch = new Watch(name, listener);
        open.add(watch);
        onAdd.run();
        return watch;
    }

    List<Watch> all() {
        return List.copyOf(open);
    }

    public synchronized void closeAll() {
        open.clear();
    }

    /** Runs the listeners of changed workers in the calling thread, for a test. */
    public void readNow() {
        for (Watch watch : all()) {
            WorkerSnapshot worker = shards.lookUp(watch.name).worker();
            watch.offer(worker, digest(worker), Runnable::run);
        }
    }

    /** Returns an action that closes the watches which are added from now on. */
    public Runnable savepoint() {
        Set<Watch> before = Set.copyOf(all());
        return () -> all().stream().filter(watch -> !before.contains(watch)).forEach(Watch::close);
    }
}
