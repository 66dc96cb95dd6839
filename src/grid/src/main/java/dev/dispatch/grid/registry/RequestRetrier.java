package dev.dispatch.grid.registry;

import static dev.dispatch.grid.registry.RetryingClient.RETRY_DELAY;

import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.core.LocalMemberResetException;
import com.hazelcast.partition.NoDataMemberInClusterException;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.roster.CallTimes;
import dev.dispatch.grid.settings.Terms;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the answer to an idempotent request, and retries the request until {@link CallTimes#TIMEOUT}. In each
 * method, {@code start} is the {@code nanoTime} at which the call began.
 */
public record RequestRetrier(Rosters rosters, Instances instances, LongSupplier nanoTime, LongConsumer parkNanos) {

    public <R extends @Nullable Object> R await(long start, Supplier<CompletionStage<R>> call, Predicate<R> isLoaded) {
        return await(start, call.get(), call, isLoaded);
    }

    /**
     * Waits for an answer, and repeats the call if members leave or do not answer, or if rosters are not loaded yet.
     */
    <R extends @Nullable Object> R await(
            long start, CompletionStage<R> sent, Supplier<CompletionStage<R>> call, Predicate<R> isLoaded) {
        CompletionStage<R> answer = sent;
        while (true) {
            long left = Math.max(0, CallTimes.TIMEOUT.toNanos() - (nanoTime.getAsLong() - start));
            try {
                R received = answer.toCompletableFuture()
                        .get(Math.min(left, CallTimes.ATTEMPT_TIMEOUT.toNanos()), TimeUnit.NANOSECONDS);
                if (isLoaded.test(received)) {
                    return received;
                }
                pause(start, rosters.whyMissing);
            } catch (ExecutionException e) {
                requireRetriable(e);
                if (left == 0) {
                    throw timedOut(e);
                }
                parkNanos.accept(RETRY_DELAY.toNanos());
            } catch (TimeoutException e) {
                if (left <= CallTimes.ATTEMPT_TIMEOUT.toNanos()) {
                    throw timedOut(e);
                }
                // a slow answer to an earlier attempt is as good
                answer = answer.applyToEither(call.get(), Function.identity());
                continue;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new WorkersUnavailableException("Interrupted; the request may or may not have been executed", e);
            }
            answer = call.get();
        }
    }

    private static WorkersUnavailableException timedOut(Exception cause) {
        return new WorkersUnavailableException(
                "The cluster did not answer in time; the request may or may not have been executed", cause);
    }

    /** Waits before a retry. Throws an exception with the message {@code timedOut} if no time is left for one. */
    public void pause(long start, String timedOut) {
        // before await() times out with a less precise message
        if (nanoTime.getAsLong() - start > CallTimes.TIMEOUT.toNanos() - CallTimes.ATTEMPT_TIMEOUT.toNanos()) {
            throw new WorkersUnavailableException(timedOut, null);
        }
        parkNanos.accept(RETRY_DELAY.toNanos());
    }

    /** Throws unless an operation has failed only because members come or go. */
    public void requireRetriable(Exception e) {
        if (e.getCause() instanceof HazelcastInstanceNotActiveException) {
            throw Rosters.leaving(e);
        }
        if (e.getCause() instanceof NoDataMemberInClusterException
                && instances.self().state() != Instance.State.ACTIVE) {
            throw new WorkersUnavailableException(
                    instances.gate().shortage() + Terms.of("; resume or start an instance"), null);
        }
        boolean membersLeave = e.getCause() instanceof IndeterminateOperationStateException
                || e.getCause() instanceof LocalMemberResetException
                || e.getCause() instanceof NoDataMemberInClusterException;
        if (!membersLeave) {
            throw new IllegalStateException("A command or query of a roster failed", e.getCause());
        }
    }
}
