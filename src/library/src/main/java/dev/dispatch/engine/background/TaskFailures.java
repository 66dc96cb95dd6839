package dev.dispatch.engine.background;

import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.core.LocalMemberResetException;
import com.hazelcast.core.OperationTimeoutException;
import com.hazelcast.partition.NoDataMemberInClusterException;
import com.hazelcast.spi.exception.RetryableException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ErrorHandler;

/**
 * Logs and counts what background tasks throw, {@link Error}s included. No task may end because of it. Thread-safe.
 *
 * <p>A failure is expected, and logged at debug level, if a member leaves or does not answer, if this member is reset
 * after an eviction, or if a shutdown interrupts the task.
 */
public record TaskFailures(Meters meters) {
    private static final Logger log = LoggerFactory.getLogger(TaskFailures.class);

    /** The handler of a task; also exports the counter, before the first failure. */
    public ErrorHandler of(String task) {
        Runnable count = meters.counter(
                "dispatch.task.failures", "Failed runs of a background task; the task goes on", "task", task);
        return failure -> {
            count.run();
            try {
                if (isExpected(failure)) {
                    log.debug("Background task {} got no answer; it goes on", task, failure);
                } else {
                    log.error("Background task {} failed; it goes on", task, failure);
                }
            } catch (OutOfMemoryError full) {
                // Counted above. A full heap must not end the task by way of its log
            }
        };
    }

    private static boolean isExpected(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof HazelcastInstanceNotActiveException
                || cause instanceof IndeterminateOperationStateException
                || cause instanceof LocalMemberResetException
                || cause instanceof OperationTimeoutException
                || cause instanceof NoDataMemberInClusterException
                || cause instanceof TimeoutException
                || cause instanceof RetryableException
                || cause.getCause() instanceof InterruptedException;
    }
}
