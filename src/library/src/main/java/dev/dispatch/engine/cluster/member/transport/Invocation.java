package dev.dispatch.engine.cluster.member.transport;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.core.LocalMemberResetException;
import com.hazelcast.core.MemberLeftException;
import com.hazelcast.core.ReadOnly;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeState;
import com.hazelcast.internal.serialization.SerializationService;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.operation.EntryOperation;
import com.hazelcast.spi.impl.InternalCompletableFuture;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A processor whose caller waits for the answer of the owner, and for the confirmations of the backups. Thread-safe.
 */
final class Invocation {
    /** The same as for Hazelcast's own operations. */
    private static final long BACKUP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Only frees the memory of a request that was lost with its connection. Callers retry much sooner. */
    private static final long ANSWER_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    // The pause before a retry grows by one step with each refusal. All retries together take about 10 s
    private static final long RETRY_STEP_MILLIS = 10;
    private static final long MAX_RETRY_PAUSE_MILLIS = 100;
    private static final int MAX_REFUSALS = 100;

    final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();

    private final Node node;
    private final EntryId entry;
    private final EntryProcessor<Integer, @Nullable Object, ?> processor;
    private final Member owner;
    private final UUID caller;
    private final int refusals;
    private volatile long deadline = System.nanoTime() + ANSWER_TIMEOUT_NANOS;

    // Only the thread of the entry's partition uses these. A confirmation can overtake the answer
    private Frame.@Nullable Response answer;
    private int confirmations;

    Invocation(
            Node node,
            EntryId entry,
            EntryProcessor<Integer, @Nullable Object, ?> processor,
            Member owner,
            int refusals) {
        this.node = node;
        this.entry = entry;
        this.processor = processor;
        this.owner = owner;
        this.caller = node.getThisUuid();
        this.refusals = refusals;
    }

    /** Notes a response, and returns whether it was the last one. */
    boolean record(Frame.Response response) {
        if (response.status() == Frame.Status.CONFIRMED) {
            confirmations++;
        } else {
            answer = response;
            deadline = System.nanoTime() + BACKUP_TIMEOUT_NANOS;
        }
        return answer != null && confirmations >= answer.backups();
    }

    /** Must follow the last response. */
    void complete() {
        Frame.Response last = Objects.requireNonNull(answer);
        try {
            Object value = node.getSerializationService().toObject(last.value());
            switch (last.status()) {
                case FAILED -> result.completeExceptionally((Throwable) value);
                case REFUSED -> retryAfterRefusal();
                default -> result.complete(value);
            }
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    /** Returns why the missing responses will not come; null if they still may. */
    @Nullable
    RuntimeException findFailure() {
        if (node.getState() == NodeState.SHUT_DOWN) {
            return new HazelcastInstanceNotActiveException();
        }
        if (!caller.equals(node.getThisUuid())) {
            return memberReset();
        }
        if (node.getClusterService().getMember(owner.getUuid()) == null) {
            return new IndeterminateOperationStateException("The owner has left", new MemberLeftException(owner));
        }
        return System.nanoTime() - deadline > 0
                ? new IndeterminateOperationStateException("The owner or a backup has not answered")
                : null;
    }

    /** A query changes nothing, so it is retried instead. */
    void fail(RuntimeException failure) {
        if (processor instanceof ReadOnly && failure instanceof IndeterminateOperationStateException) {
            completeBy(submitByHazelcast(node, entry, processor));
        } else {
            result.completeExceptionally(failure);
        }
    }

    /**
     * Retries by the transport. Hazelcast's own operation is the last resort, because a backup that has not yet learned
     * of a migration drops that operation in silence. The caller then waits for its timeout.
     */
    private void retryAfterRefusal() {
        if (refusals < MAX_REFUSALS) {
            long pause = Math.min(MAX_RETRY_PAUSE_MILLIS, RETRY_STEP_MILLIS * (refusals + 1));
            Executor timer = CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS, Runnable::run);
            completeBy(CompletableFuture.supplyAsync(this::resubmit, timer)
                    .thenComposeAsync(attempt -> attempt, Runnable::run));
        } else {
            completeBy(submitByHazelcast(node, entry, processor));
        }
    }

    private CompletionStage<?> resubmit() {
        return caller.equals(node.getThisUuid())
                ? Transport.of(node).submit(entry, processor, refusals + 1)
                : CompletableFuture.failedStage(memberReset());
    }

    private static LocalMemberResetException memberReset() {
        return new LocalMemberResetException("This member has left its cluster");
    }

    private void completeBy(CompletionStage<?> retry) {
        var _ = retry.whenCompleteAsync(
                (value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                },
                Runnable::run);
    }

    /** Hazelcast's own operation waits for an owner, and follows a migration. */
    static CompletionStage<?> submitByHazelcast(
            Node node, EntryId entry, EntryProcessor<Integer, @Nullable Object, ?> processor) {
        SerializationService serialization = node.getSerializationService();
        try {
            // As IMap.submitToKey does it, which a partition thread must not call
            EntryOperation operation = new EntryOperation(entry.map(), serialization.toData(entry.key()), processor);
            return InternalCompletableFuture.newDelegatingFuture(
                    serialization,
                    node.getNodeEngine()
                            .getOperationService()
                            .createInvocationBuilder(MapService.SERVICE_NAME, operation, entry.partition())
                            .setResultDeserialized(false)
                            .setFailOnIndeterminateOperationState(true)
                            .setAsync()
                            .invoke());
        } catch (RuntimeException e) {
            return CompletableFuture.failedStage(e);
        }
    }
}
