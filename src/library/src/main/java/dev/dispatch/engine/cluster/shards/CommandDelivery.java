package dev.dispatch.engine.cluster.shards;

import com.hazelcast.cluster.Member;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.DurableCommand;
import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.shard.common.CallTimes;
import dev.dispatch.engine.shard.save.Acknowledgment;
import dev.dispatch.settings.DispatchProperties.Acknowledge;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Delivers one command to one stored shard. It sends the command again and again until it is acknowledged. Each such
 * {@link DurableCommand} is a <em>copy</em>, and the shard deduplicates the copies. Only the caller's thread uses a
 * delivery.
 *
 * <p>A shard forgets the ids of commands at a load, and after some time. A delayed copy could then run a command twice.
 * So a command expires at a deadline, and at the shard's next load.
 */
final class CommandDelivery<A> {

    /** How soon a waiting caller notices that the gate or the owner has changed. */
    private static final long RECHECK_MILLIS = 50;

    private static final Executor SAME_THREAD = Runnable::run;

    /** The call cannot be acknowledged. */
    static final class Failure extends Exception {
        Failure(String reason) {
            super(reason);
        }
    }

    /**
     * The reply of the owner, once the store or the other instances have confirmed it, or have failed to.
     *
     * @param failure why the store or the other instances have not confirmed the reply; else empty
     */
    private record Outcome(DurableCommand.Reply reply, String failure) {}

    private record Copy(
            long ticket, long since, long sentAt, Optional<Member> owner, CompletableFuture<Outcome> outcome) {}

    private final ReplicatingClient client;
    private final Acknowledgments acknowledgments;
    private final Acknowledge rule;
    private final int key;
    private final ShardCommand<A> command;
    private final long deadline;

    /** The copies without an outcome. A slow outcome of an earlier copy is as good as that of the last one. */
    private final Deque<Copy> open = new ArrayDeque<>();

    /**
     * The load of the shard that the copies name; 0 while it is unknown. It must not change once a copy may have run.
     */
    private long load;

    /**
     * The copies that were sent and not refused. A refused copy has not run earlier either, because
     * {@code fail.on.indeterminate.state} keeps Hazelcast from resending it.
     */
    private int copiesThatMayHaveRun;

    private int answer;

    /** The {@code nanoTime} before which no copy follows one that has failed. */
    private long retryAt;

    private volatile String waitReason = "The cluster did not answer in time";

    private volatile boolean awaitsSave;

    CommandDelivery(
            ReplicatingClient client,
            Acknowledgments acknowledgments,
            Acknowledge rule,
            int key,
            ShardCommand<A> command) {
        this.client = client;
        this.acknowledgments = acknowledgments;
        this.rule = command.requiresStore() ? Acknowledge.STORED : rule;
        this.key = key;
        this.command = command;
        this.deadline = client.instances().clusterTime() + CallTimes.DEADLINE.toMillis();
        this.retryAt = client.nanoTime().getAsLong();
    }

    /** Sends a copy, unless the last one is still expected to succeed. */
    void sendIfDue(Permit permit) {
        long now = client.nanoTime().getAsLong();
        Optional<Member> owner = client.shards().owner(key);
        Copy last = open.peekLast();
        boolean isExpected = last != null
                && last.since() == permit.since()
                && last.owner().equals(owner)
                && now - last.sentAt() < CallTimes.REPEAT_AFTER.toNanos();
        if (isExpected || now - retryAt < 0) {
            return;
        }
        if (!mayHaveRun()) {
            load = client.loads.getOrDefault(key, 0L);
        }
        copiesThatMayHaveRun++;
        CompletableFuture<Acknowledgment> saved = new CompletableFuture<>();
        long ticket = acknowledgments.expect(saved);
        DurableCommand copy = new DurableCommand(new DurableCommand.Request(
                client.kind,
                command,
                rule,
                load,
                deadline,
                permit.since(),
                client.instances().process(),
                ticket));
        CompletionStage<Outcome> outcome =
                client.shards().submit(key, copy).thenComposeAsync(reply -> confirm(reply, saved), SAME_THREAD);
        open.add(new Copy(ticket, permit.since(), now, owner, outcome.toCompletableFuture()));
    }

    /** Runs on a thread of Hazelcast. */
    private CompletionStage<Outcome> confirm(DurableCommand.Reply reply, CompletableFuture<Acknowledgment> saved) {
        if (reply.status() == DurableCommand.Status.SAVING) {
            waitReason = "The store has not confirmed the change in time";
            awaitsSave = true;
            return saved.thenApply(acknowledgment -> new Outcome(reply, acknowledgment.rejection()));
        }
        if (reply.status() == DurableCommand.Status.NOT_DURABLE) {
            // An instance that is cut off from this one may still have the store, and go on without this change
            return client.gate()
                    .permits()
                    .pingListed()
                    .thenApply(haveAnswered ->
                            new Outcome(reply, haveAnswered ? "" : "The store is away, and not all instances answer"));
        }
        return CompletableFuture.completedFuture(new Outcome(reply, ""));
    }

    /** Waits for the outcome of the last copy, or until the next one may be sent. */
    void awaitBriefly() {
        Copy last = open.peekLast();
        if (last == null) {
            client.backOff();
            return;
        }
        try {
            last.outcome().get(RECHECK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // isAcknowledged looks at the outcomes of all copies
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Takes the outcomes that have arrived, and returns whether {@link #answer} may go to the caller. */
    boolean isAcknowledged() throws Failure {
        for (Copy copy : List.copyOf(open)) {
            if (copy.outcome().isDone() && open.remove(copy)) {
                acknowledgments.forget(copy.ticket());
                retryAt = client.nanoTime().getAsLong() + ReplicatingClient.RETRY_DELAY.toNanos();
                try {
                    if (accept(copy, copy.outcome().join())) {
                        return true;
                    }
                } catch (CompletionException e) {
                    client.requireRetriable(e);
                }
            }
        }
        return false;
    }

    private boolean accept(Copy copy, Outcome outcome) throws Failure {
        DurableCommand.Reply reply = outcome.reply();
        answer = reply.answer();
        return switch (reply.status()) {
            case NOT_READY -> {
                copiesThatMayHaveRun--;
                waitReason = client.shards().whyMissing;
                yield false;
            }
            case OTHER_LOAD -> {
                copiesThatMayHaveRun--;
                learnLoad(reply.load());
                yield false;
            }
            case REFUSED -> {
                copiesThatMayHaveRun--;
                throw new Failure(reply.reason());
            }
            case SAVING -> {
                if (!outcome.failure().isEmpty()) {
                    throw new WorkersUnavailableException(
                            "The store rejects " + outcome.failure() + "; the change is made, but only in memory",
                            null);
                }
                yield true;
            }
            case REPLICATED, NOT_DURABLE -> {
                waitReason = outcome.failure().isEmpty() ? waitReason : outcome.failure();
                // If an instance was lost meanwhile, the change may have no backup
                yield outcome.failure().isEmpty()
                        && client.gate().permit().isGrantedSince(copy.since())
                        && client.gate().hasEnoughInstances();
            }
        };
    }

    private void learnLoad(long present) throws Failure {
        client.loads.put(key, present);
        awaitsSave = false;
        if (load == 0) {
            // No shard runs a copy that names no load, so it does not matter what became of the others
            close();
            copiesThatMayHaveRun = 0;
        }
        if (mayHaveRun()) {
            throw new Failure("The workers were loaded again from the store");
        }
        retryAt = client.nanoTime().getAsLong();
    }

    A answer() {
        return command.answers().decode(answer);
    }

    boolean mayHaveRun() {
        return copiesThatMayHaveRun > 0;
    }

    /** Whether the owner has run the command, and has promised an acknowledgment after its next save. */
    boolean awaitsSave() {
        return awaitsSave;
    }

    /** Why the call is not acknowledged yet. */
    String waitReason() {
        return waitReason;
    }

    /** Gives up the copies without an outcome. */
    void close() {
        open.forEach(copy -> acknowledgments.forget(copy.ticket()));
        open.clear();
    }
}
