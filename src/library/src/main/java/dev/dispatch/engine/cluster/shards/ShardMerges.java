package dev.dispatch.engine.cluster.shards;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleListener;
import dev.dispatch.engine.background.TaskFailures;
import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.cluster.protocol.ShardOperation;
import dev.dispatch.engine.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.springframework.scheduling.support.DelegatingErrorHandlingRunnable;
import org.springframework.util.ErrorHandler;

/**
 * Merges the shards of this instance into the cluster that it rejoins after a split. Each merge is idempotent, and is
 * retried until the owner and the backups acknowledge it.
 *
 * <p>Hazelcast also merges the shards, but tries only once. If the link broke again, terminated workers would return,
 * and acknowledged workers would be lost.
 *
 * <p>The gate stays closed until all data is merged. A change before the rejoin would be missing in the copies. A
 * change after it could hit an older worker of the same name, which the other side still has. One gap remains if
 * several instances rejoin together: one of them may acknowledge a change to a shard that another has just copied. Only
 * Hazelcast merges that change.
 */
public class ShardMerges implements Gate.MergeProgress, LifecycleListener, AutoCloseable {
    private static final int RETRY_SECONDS = 1;
    private static final int TIMEOUT_SECONDS = 10;

    private final Shards shards;

    private final ErrorHandler failures;
    private final Queue<Supplier<CompletionStage<Boolean>>> unmerged = new ConcurrentLinkedQueue<>();

    private final AtomicInteger started = new AtomicInteger();
    private volatile boolean rejoining;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "shard-merges"));

    public ShardMerges(Shards shards, TaskFailures failures) {
        this.shards = shards;

        this.failures = failures.of("merge");
    }

    /** Merges the shards whenever this member rejoins a cluster, and closes the gate meanwhile. */
    public ShardMerges listenTo(HazelcastInstance member) {
        shards.gate().closeDuring(this);
        member.getLifecycleService().addLifecycleListener(this);
        return this;
    }

    @Override
    public int started() {
        return started.get();
    }

    @Override
    public boolean inProgress() {
        return rejoining || !unmerged.isEmpty();
    }

    /** Called by the thread that merges, before it empties this member and after it has rejoined. */
    @Override
    public void stateChanged(LifecycleEvent event) {
        switch (event.getState()) {
            case MERGING -> {
                rejoining = true;
                started.incrementAndGet();
                shards.local().forEach(key -> runLogged(() -> copy(key)));
            }
            case MERGED, MERGE_FAILED -> {
                rejoining = false;
                thread.execute(this::mergeUntilDone);
            }
            default -> {}
        }
    }

    private void copy(int key) {
        Shard copy = shards.copy(key);
        if (copy != null) {
            unmerged.add(() -> shards.submit(key, new ShardOperation.MergeShard(copy)));
        }
    }

    private void mergeUntilDone() {
        runLogged(this::mergeAll);
        if (!rejoining && inProgress() && !thread.isShutdown()) {
            var _ = thread.schedule(this::mergeUntilDone, RETRY_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void mergeAll() {
        int merge = started.get(); // before the check
        if (rejoining) {
            return; // this member would merge them into its own map, which it is about to empty
        }
        send(unmerged, merge);
    }

    /**
     * Sends all at once, because each may wait for a backup. What is answered after another merge has begun is sent
     * again.
     */
    private void send(Queue<Supplier<CompletionStage<Boolean>>> merges, int since) {
        List<CompletableFuture<?>> answers = new ArrayList<>();
        merges.forEach(merge -> runLogged(() -> answers.add(merge.get()
                .thenRun(() -> merges.removeIf(each -> each.equals(merge) && started.get() == since))
                .toCompletableFuture())));
        runLogged(() -> CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join());
    }

    /** One failure must end neither the other merges nor the repetition. */
    private void runLogged(Runnable task) {
        new DelegatingErrorHandlingRunnable(task, failures).run();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
