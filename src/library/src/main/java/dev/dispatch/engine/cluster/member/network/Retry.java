package dev.dispatch.engine.cluster.member.network;

import com.hazelcast.core.HazelcastInstanceNotActiveException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ExceptionTypeFilter;

/**
 * Repeats an idempotent call after certain failures, while the local member runs. Spring's {@code RetryTemplate} has no
 * timeout in Spring Boot 4.0.0.
 *
 * @param timeout after which the last failure is thrown
 * @param failures the exceptions, or causes of exceptions, that are retried
 */
public record Retry(Duration timeout, List<Class<? extends Throwable>> failures) {
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    public <T extends @Nullable Object> T invoke(Supplier<T> call) {
        var retried = new ExceptionTypeFilter(failures, List.of(HazelcastInstanceNotActiveException.class));
        long start = System.nanoTime();
        while (true) {
            try {
                return call.get();
            } catch (Exception e) { // Hazelcast throws checked exceptions without declaring them
                if (!retried.match(e, true)
                        || System.nanoTime() - start > timeout.toNanos()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(DELAY_NANOS);
            }
        }
    }

    public void invoke(Runnable call) {
        invoke(() -> {
            call.run();
            return true;
        });
    }
}
