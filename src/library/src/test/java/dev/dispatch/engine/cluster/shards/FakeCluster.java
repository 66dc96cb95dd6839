package dev.dispatch.engine.cluster.shards;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.PermitSource;
import dev.dispatch.engine.cluster.heap.HeapBudget;
import dev.dispatch.engine.cluster.heap.HeapUsage;
import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.cluster.protocol.OwnerClocks;
import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.NewWorkers;
import java.time.Instant;
import java.time.InstantSource;
import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One instance with one stored shard, in the thread of the test. Commands run at once, and the test decides about their
 * answers and the time.
 */
public final class FakeCluster {

    public static final ShardId SHARD = new ShardId("counters", 0);
    public static final UUID PROCESS = new UUID(1, 1);

    public final Shards shards = mock();
    public final Instances instances = mock();
    public final Acknowledgments acknowledgments = new Acknowledgments(PROCESS, (caller, all) -> {});
    public final Map.Entry<Integer, @Nullable Shard> entry = new SimpleEntry<>(SHARD.key(), null);

    /** All commands and queries so far. */
    public final List<Object> received = new ArrayList<>();

    public Permit permit = Permit.ALWAYS;
    public boolean othersAnswerPings = true;
    public long millis;

    /** Runs whenever the code under test waits. */
    public Runnable duringWait = () -> {};

    private final HazelcastInstance member = mock();
    private final List<Runnable> delayedAnswers = new ArrayList<>();
    private Class<?> delayed = Void.class;

    public FakeCluster() {
        when(instances.self()).thenReturn(mock());
        PermitSource permits = new PermitSource() {
            @Override
            public Permit permit() {
                return permit;
            }

            @Override
            public CompletionStage<Boolean> pingListed() {
                return CompletableFuture.completedFuture(othersAnswerPings);
            }
        };
        Gate gate = new Gate(1, () -> 1, () -> Instance.State.ACTIVE, () -> permits, false);
        when(instances.gate()).thenReturn(gate);
        when(instances.process()).thenReturn(PROCESS);

        when(instances.clusterTime()).then(call -> millis);
        when(shards.own()).thenReturn(Set.of(SHARD.key()));
        when(shards.all()).thenReturn(Set.of(SHARD.key()));
        when(shards.isServed()).thenReturn(true);
        when(shards.submit(anyInt(), any())).then(call -> submit(call.getArgument(1)));
    }

    public static ShardCommand<Integer> enlistCommand(String name) {
        NewWorker worker = new NewWorker(name, new byte[] {'1'}, Deadline.planned(Deadline.NEVER, 1));
        return new WorkerCommand.EnlistWorkers(UUID.randomUUID(), NewWorkers.of(List.of(worker)), 1);
    }

    public void setCommitter(Committer committer) {
        InstantSource clock = () -> Instant.ofEpochMilli(millis);
        when(member.getUserContext())
                .thenReturn(new ConcurrentHashMap<>(
                        Map.of(Committer.KEY, committer, OwnerClocks.KEY, new OwnerClocks(clock, clock))));
    }

    public Shard shard() {
        return Objects.requireNonNull(entry.getValue());
    }

    public long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    public void park(long nanos) {
        millis += TimeUnit.NANOSECONDS.toMillis(nanos);
        duringWait.run();
    }

    public <T> CompletableFuture<T> newFuture() {
        return new Answer<>();
    }

    public void delayAnswersTo(Class<?> command) {
        delayed = command;
    }

    public void deliverOldestAnswer() {
        delayedAnswers.remove(0).run();
    }

    /** Delivers the delayed answers, and delays no further ones. */
    public void deliverAnswers() {
        delayed = Void.class;
        delayedAnswers.forEach(Runnable::run);
        delayedAnswers.clear();
    }

    private CompletableFuture<Object> submit(EntryProcessor<Integer, Shard, ?> command) {
        received.add(command);
        if (command instanceof HazelcastInstanceAware aware) {
            aware.setHazelcastInstance(member);
        }
        Object result = command.process(entry);
        CompletableFuture<Object> answer = new Answer<>();
        if (delayed.isInstance(command)) {
            delayedAnswers.add(() -> answer.complete(result));
        } else {
            answer.complete(result);
        }
        return answer;
    }

    /** A future whose timeouts take no real time. */
    private final class Answer<T> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new Answer<>();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            if (!isDone()) {
                park(unit.toNanos(timeout));
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return super.get(0, unit);
        }

        @Override
        public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
            if (!isDone()) {
                park(unit.toNanos(timeout));
                completeExceptionally(new TimeoutException());
            }
            return this;
        }
    }

    public static HeapBudget unlimitedHeap() {
        return new HeapBudget(() -> CompletableFuture.completedFuture(HeapUsage.UNKNOWN), () -> 0);
    }
}
