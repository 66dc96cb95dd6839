package dev.dispatch.engine.store;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.registry.protocol.SaveCommand;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.SaveLog;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ErrorHandler;

/**
 * Sends the commands of a {@link CommitLoop} to rosters, and waits for their answers. Hazelcast would wait 5 s for a backup that is gone, and all
 * calls would wait as long. So this class gives up early, and the loop repeats what had no answer. Not thread-safe.
 */
final class RosterRequests {

    private static final long MIN_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(16);

    /** How soon a wait notices the loss of an instance. */
    private static final long RECHECK_MILLIS = 50;

    private static final Logger log = LoggerFactory.getLogger(RosterRequests.class);

    private final KindRosters rosters;
    private final Instances instances;
    private final OutageDetector outages;
    private final ErrorHandler failures;
    private final LongSupplier nanoTime;

    /** Doubles while answers time out, as those of huge rosters may. */
    private long patience = MIN_PATIENCE_NANOS;

    private boolean lacksAnswer;

    RosterRequests(
            KindRosters rosters,
            Instances instances,
            OutageDetector outages,
            ErrorHandler failures,
            LongSupplier nanoTime) {
        this.rosters = rosters;
        this.instances = instances;
        this.outages = outages;
        this.failures = failures;
        this.nanoTime = nanoTime;
    }

    /** Begins a step of the loop. */
    void reset() {
        patience =
                lacksAnswer ? Math.min(2 * patience, MAX_PATIENCE_NANOS) : Math.max(patience / 2, MIN_PATIENCE_NANOS);
        lacksAnswer = false;
    }

    /** Whether a request of this step has failed or timed out. It may have run all the same. */
    boolean lacksAnswer() {
        return lacksAnswer;
    }

    /** Rosters that do not exist have no summary. */
    Map<RosterId, SaveLog.Summary> summarize(Set<RosterId> ids) {
        Map<String, Set<Integer>> keys = KindRosters.keysByKind(ids);
        Map<RosterId, SaveLog.Summary> summaries = new TreeMap<>();
        this.<String, Map<Integer, SaveLog.Summary>>askAll(
                        keys.keySet(),
                        kind -> rosters.of(kind)
                                .submit(Objects.requireNonNull(keys.get(kind)), new SaveCommand.Summarize()))
                .forEach((kind, answer) ->
                        answer.forEach((key, summary) -> summaries.put(new RosterId(kind, key), summary)));
        return summaries;
    }

    /** Returns the answers that have arrived and are not null. */
    <R> Map<RosterId, R> submit(
            Collection<RosterId> ids,
            Function<RosterId, EntryProcessor<Integer, Roster, ? extends @Nullable R>> command) {
        return askAll(ids, id -> rosters.submit(id, command.apply(id)));
    }

    /** Does not wait for the answer. */
    void tell(RosterId id, EntryProcessor<Integer, Roster, ?> command) {
        var unused = rosters.submit(id, command)
                .whenCompleteAsync(
                        (answer, failure) -> {
                            if (failure != null) {
                                log.debug("{} may have missed {}", id, command, failure);
                            }
                        },
                        Runnable::run);
    }

    /** Sends all requests before it waits for the first answer. Returns the answers that have arrived and are not null. */
    <K, R> Map<K, R> askAll(Collection<K> subjects, Function<K, CompletionStage<? extends @Nullable R>> request) {
        outages.endWait();
        Permit permit = instances.permit();
        Map<K, CompletableFuture<? extends @Nullable R>> pending = new LinkedHashMap<>();
        subjects.forEach(subject -> pending.put(subject, request.apply(subject).toCompletableFuture()));
        long deadline = nanoTime.getAsLong() + patience;
        Map<K, R> answers = new LinkedHashMap<>();
        pending.forEach((subject, future) -> {
            R answer = await(future, permit, deadline);
            if (answer != null) {
                answers.put(subject, answer);
            }
        });
        outages.beginWait();
        return answers;
    }

    private <R> @Nullable R await(CompletableFuture<? extends @Nullable R> answer, Permit permit, long deadline) {
        while (answer.isDone()
                || (nanoTime.getAsLong() - deadline < 0 && instances.permit().since() == permit.since())) {
            try {
                return answer.get(RECHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                log.trace("Still waiting for a roster", e);
            } catch (ExecutionException e) {
                failures.handleError(new CompletionException(e.getCause()));
                break;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        lacksAnswer = true;
        return null;
    }
}
