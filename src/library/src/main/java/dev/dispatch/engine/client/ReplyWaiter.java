package dev.dispatch.engine.client;

import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.MessageCommand;
import dev.dispatch.engine.cluster.protocol.MessageCommand.CallProgress;
import dev.dispatch.engine.cluster.shards.ReplicatingClient;
import dev.dispatch.engine.cluster.shards.ShardClient;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.save.Acknowledgment;
import dev.dispatch.engine.turn.pool.CallerLimit;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for replies from the cluster. The owner pushes each reply, and the caller also polls, because a push can get
 * lost. A success that the store has is final. A failover could undo any other reply, so the caller claims it by an
 * acknowledged command. Thread-safe.
 *
 * @param futures creates the futures on which callers wait: plain ones, or those of a simulation
 */
public record ReplyWaiter(
        ShardClient shards,
        ReplicatingClient client,
        Acknowledgments acknowledgments,
        Supplier<CompletableFuture<Acknowledgment>> futures) {

    /** Well below the time for which a shard keeps a reply. */
    private static final long POLL_MILLIS = 300;

    /** Implements {@link KindConnection#awaitReply}. */
    public Reply await(Function<Message.Caller, Message> send, Duration timeout, CallerLimit.Wait wait) {
        CompletableFuture<Acknowledgment> push = futures.get();
        long ticket = acknowledgments.expect(push);
        try {
            return awaitReply(
                    send.apply(new Message.Caller(client.instances().process(), ticket)), push, timeout, wait);
        } finally {
            acknowledgments.forget(ticket);
        }
    }

    private Reply awaitReply(
            Message message, CompletableFuture<Acknowledgment> firstPush, Duration timeout, CallerLimit.Wait wait) {
        long start = client.nanoTime().getAsLong();
        CompletableFuture<Acknowledgment> push = firstPush;
        do {
            Acknowledgment pushed = awaitBriefly(message, push);
            Reply reply = pushed == null ? poll(message) : pushed.reply();
            boolean isStored = pushed != null && pushed.isStored();
            if (reply != null && ((isStored && !reply.isFailure()) || claim(message, reply))) {
                return reply;
            }
            if (pushed != null) {
                push = futures.get(); // that reply is undone, and a poll finds the next one
            }
            Optional<String> deadlock = wait.findDeadlock();
            if (deadlock.isPresent()) {
                throw noReply(message, deadlock.get(), null);
            }
        } while (Duration.ofNanos(client.nanoTime().getAsLong() - start).compareTo(timeout) < 0);
        throw noReply(message, "the call has timed out after %d s".formatted(timeout.toSeconds()), null);
    }

    private static @Nullable Acknowledgment awaitBriefly(Message message, CompletableFuture<Acknowledgment> push) {
        try {
            return push.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return null;
        } catch (ExecutionException e) {
            throw new IllegalStateException("An acknowledgment has failed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw noReply(message, "the caller was interrupted", e);
        }
    }

    /** Returns null while a reply can be expected. */
    private @Nullable Reply poll(Message message) {
        CallProgress progress;
        try {
            int key = shards.key(message.name());
            progress = shards.query(Set.of(key), new MessageCommand.FindReply(message.name(), message.id()))
                    .get(key);
        } catch (WorkersUnavailableException e) {
            throw noReply(message, "this instance is stopping, or cannot reach the worker", e);
        }
        if (progress != null && progress.reply() != null) {
            return progress.reply();
        }
        if (progress == null || !progress.isWaiting()) {
            throw noReply(message, "the cluster has lost track of the call, such as in a failover", null);
        }
        if (progress.isPaused()) {
            throw noReply(message, "the worker is paused", null);
        }
        return null;
    }

    private boolean claim(Message message, Reply reply) {
        try {
            return shards.change(
                    message.name(),
                    new MessageCommand.ClaimReply(UUID.randomUUID(), message.name(), message.id(), reply.token()));
        } catch (WorkersUnavailableException e) {
            // The claim may have removed the dead letter, so the caller must learn of a failure
            String outcome = reply.isFailure() ? "failure (" + reply.failure() + ")" : "success";
            throw noReply(message, "the cluster or its store cannot confirm the " + outcome, e);
        }
    }

    /** The exception for a message that was sent, but has no confirmed reply. */
    public static WorkersUnavailableException noReply(Message message, String reason, @Nullable Throwable cause) {
        return new WorkersUnavailableException(
                "No reply of '%s' to %s: %s; the message may still be handled"
                        .formatted(message.name(), message.type(), reason),
                cause);
    }
}
