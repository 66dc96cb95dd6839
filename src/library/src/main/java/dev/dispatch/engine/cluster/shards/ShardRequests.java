package dev.dispatch.engine.cluster.shards;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.member.transport.BatchScope;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ErrorHandler;

/**
 * Sends the commands of the commit loop and of the outbox's relay to shards. A shard that moves, or whose backup is
 * frozen, answers late, and must not hold up the calls of all others. So the loop goes on with the answers that it has,
 * and gets a late one when it repeats its request. Not thread-safe.
 */
public final class ShardRequests {

    /** A wait ends when no answer has arrived for this time. */
    private static final long QUIET_MILLIS = 100;

    /**
     * A late request is sent again after this time, because Hazelcast would wait 5 s for a backup that has moved.
     * Further repetitions back off, because a huge shard is simply slow.
     */
    private static final long FIRST_REPEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A request that the loop has not repeated for this time is no longer of interest. */
    private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Logger log = LoggerFactory.getLogger(ShardRequests.class);

    /** A command for a shard. If its answer is late, the next equal request gets that answer. */
    public record Request<R>(ShardId shard, EntryProcessor<Integer, Shard, ? extends @Nullable R> command) {}

    /**
     * What shards have answered in time.
     *
     * @param absent the subjects whose answer was null, such as because the shard does not exist
     */
    public record Answers<K, R>(Map<K, R> given, Set<K> absent) {}

    private record Pending(CompletableFuture<?> answer, long firstSentAt, long repeatAt, long askedAt) {}

    private final ServedShards shards;
    private final Supplier<Permit> permit;
    private final ErrorHandler failures;
    private final LongSupplier nanoTime;
    private final Map<Request<?>, Pending> late = new HashMap<>();
    private long since;
    private long stepAt;
    private boolean isIncomplete;

    public ShardRequests(ServedShards shards, Supplier<Permit> permit, ErrorHandler failures, LongSupplier nanoTime) {
        this.shards = shards;
        this.permit = permit;
        this.failures = failures;
        this.nanoTime = nanoTime;
    }

    /** Must be called at the start of each step of the loop. */
    public void beginStep() {
        isIncomplete = false;
        // The age counts up to the start of the previous step, because a long step gives the loop no chance to ask
        // again
        late.values().removeIf(pending -> stepAt - pending.askedAt() > FORGET_NANOS);
        stepAt = nanoTime.getAsLong();
    }

    /**
     * Whether an answer of this step was missing, or was a late one that may be outdated. A request without an answer
     * may have run.
     */
    public boolean isIncomplete() {
        return isIncomplete;
    }

    /** Returns the answers that have arrived and are not null. */
    public <R> Map<ShardId, R> submit(
            Collection<ShardId> ids, Function<ShardId, EntryProcessor<Integer, Shard, ? extends @Nullable R>> command) {
        return this.<ShardId, R>ask(ids, id -> new Request<>(id, command.apply(id)))
                .given();
    }

    /**
     * Sends commands that the loop never repeats, and waits for them. The caller collects the late answers itself. The
     * answer of a command that fails is null.
     *
     * @param graceMillis no shard counts as late within this time, unless an instance is lost meanwhile
     */
    public <R> Map<ShardId, CompletableFuture<@Nullable R>> submitOnce(
            Map<ShardId, ? extends EntryProcessor<Integer, Shard, @Nullable R>> commands, long graceMillis) {
        Map<ShardId, CompletableFuture<@Nullable R>> answers = new LinkedHashMap<>();
        BatchScope.run(() -> commands.forEach((id, command) -> answers.put(
                id, shards.submit(id, command).toCompletableFuture().handleAsync(this::reportFailure, Runnable::run))));
        await(new ArrayList<>(answers.values()), graceMillis);
        isIncomplete |= !answers.values().stream().allMatch(CompletableFuture::isDone);
        return answers;
    }

    private <R> @Nullable R reportFailure(@Nullable R answer, @Nullable Throwable failure) {
        if (failure != null) {
            failures.handleError(failure);
        }
        return answer;
    }

    /** The shards of this instance whose late answer to this command the loop has not collected yet. */
    public List<ShardId> lateFor(EntryProcessor<Integer, Shard, ?> command) {
        return late.isEmpty()
                ? List.of()
                : shards.own().stream()
                        .filter(id -> late.containsKey(new Request<>(id, command)))
                        .toList();
    }

    /** Drops the late answers to a command, so that the next request gets a new one. */
    public void forgetLate(EntryProcessor<Integer, Shard, ?> command) {
        late.keySet().removeIf(request -> request.command().equals(command));
    }

    public void fireAndForget(ShardId id, EntryProcessor<Integer, Shard, ?> command) {
        var _ = shards.submit(id, command)
                .whenCompleteAsync(
                        (answer, failure) -> {
                            if (failure != null) {
                                log.debug("{} may have missed {}", id, command, failure);
                            }
                        },
                        Runnable::run);
    }

    /** Sends all requests before it waits for the first answer. Does not wait for a request that is already late. */
    public <K, R> Answers<K, R> ask(Collection<K> subjects, Function<K, Request<R>> requestOf) {
        long present = permit.get().since();
        if (present != since) {
            late.clear(); // an instance was lost, so these answers may lack the confirmation of a backup
            since = present;
        }
        Map<K, Request<R>> requests = new LinkedHashMap<>();
        Map<K, Pending> sent = new LinkedHashMap<>();
        List<CompletableFuture<?>> awaited = new ArrayList<>();
        BatchScope.run(() -> subjects.forEach(subject -> {
            Request<R> request = requestOf.apply(subject);
            Pending earlier = late.isEmpty() ? null : late.remove(request);
            Pending pending = earlier == null ? send(request) : repeatIfDue(request, earlier);
            requests.put(subject, request);
            sent.put(subject, pending);
            if (earlier == null) {
                awaited.add(pending.answer());
            } else {
                isIncomplete = true;
            }
        }));
        await(awaited, 0);
        Answers<K, R> answers = new Answers<>(new LinkedHashMap<>(), new LinkedHashSet<>());
        sent.forEach((subject, pending) -> {
            if (pending.answer().isDone()) {
                collect(subject, pending.answer(), answers);
            } else {
                late.put(requests.get(subject), pending);
                isIncomplete = true;
            }
        });
        return answers;
    }

    private Pending send(Request<?> request) {
        long now = nanoTime.getAsLong();
        return new Pending(
                shards.submit(request.shard(), request.command()).toCompletableFuture(),
                now,
                now + FIRST_REPEAT_NANOS,
                now);
    }

    private Pending repeatIfDue(Request<?> request, Pending earlier) {
        long now = nanoTime.getAsLong();
        if (earlier.answer().isDone()
                || now - earlier.repeatAt() < 0
                || shards.of(request.shard().kind()).isBacklogged()) {
            return new Pending(earlier.answer(), earlier.firstSentAt(), earlier.repeatAt(), now);
        }
        return new Pending(
                either(earlier.answer(), send(request).answer()),
                earlier.firstSentAt(),
                now + 2 * (now - earlier.firstSentAt()),
                now);
    }

    /** A slow shard answers the earlier request first. Only a failure of the repetition counts. */
    private static CompletableFuture<?> either(CompletableFuture<?> earlier, CompletableFuture<?> repetition) {
        CompletableFuture<@Nullable Object> first = repetition.thenApplyAsync(answer -> answer, Runnable::run);
        var _ = earlier.thenAcceptAsync(first::complete, Runnable::run);
        return first;
    }

    private void await(List<CompletableFuture<?>> answers, long graceMillis) {
        long grantedSince = permit.get().since();
        long graceEndsAt = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(graceMillis);
        while (!answers.isEmpty()) {
            try {
                // Answers mostly arrive in order, so this thread wakes only once
                answers.getLast().get(QUIET_MILLIS, TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException e) {
                // The caller looks at each answer
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            // The loss of an instance ends the grace, because turns and calls then need this thread to compare shards
            boolean hasGrace =
                    nanoTime.getAsLong() - graceEndsAt < 0 && permit.get().isGrantedSince(grantedSince);
            if (!answers.removeIf(CompletableFuture::isDone) && !hasGrace) {
                return;
            }
        }
    }

    @SuppressWarnings("unchecked") // the answer is that of an equal request
    private <K, R> void collect(K subject, CompletableFuture<?> done, Answers<K, R> answers) {
        try {
            R answer = (R) done.join();
            if (answer == null) {
                answers.absent().add(subject);
            } else {
                answers.given().put(subject, answer);
            }
        } catch (CompletionException e) {
            isIncomplete = true;
            failures.handleError(e);
        }
    }
}
