package dev.dispatch.engine.turn.pool;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import com.zaxxer.hikari.metrics.IMetricsTracker;
import com.zaxxer.hikari.pool.HikariPool;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Tracks the connections of HikariCP by the events that it reports for metrics. Its public setters cannot add a
 * tracker: they work once, exclude a registry, and keep Spring Boot from binding its meters. So this class wraps the
 * tracker in a private field of the running pool. Not thread-safe.
 *
 * <p>Timings cannot show who holds connections. The field is wrapped only when a turn first has to wait.
 */
final class HikariTracker implements ApplicationPool.Tracker {
    private static final Logger log = LoggerFactory.getLogger(HikariTracker.class);

    /** HikariCP keeps each tracker in a {@code delegate}, and that delegate in the {@code field} of a pool. */
    private record Installation(VarHandle field, Object delegate, Relay relay) {}

    private final String bean;
    private final HikariDataSource source;
    private @Nullable Installation installation;
    private boolean hasFailed;

    HikariTracker(String bean, HikariDataSource source) {
        this.bean = bean;
        this.source = source;
    }

    @Override
    public void install() {
        HikariPoolMXBean pool = source.getHikariPoolMXBean();
        if (pool == null || hasFailed || findRelay() != null) {
            return;
        }
        try {
            installation = wrapTrackerOf((HikariPool) pool);
        } catch (ReflectiveOperationException | RuntimeException e) {
            hasFailed = true;
            log.warn(
                    "Cannot see which turns hold the connections of the pool '{}', so slow kinds can delay quick ones."
                            + " Use the HikariCP of your Spring Boot, or lower the limit of slow kinds ({})",
                    bean,
                    e.toString());
        }
    }

    private static Installation wrapTrackerOf(HikariPool pool) throws ReflectiveOperationException {
        Class<?> base = HikariPool.class.getSuperclass();
        Class<?> delegateType = Class.forName(base.getName() + "$MetricsTrackerDelegate", true, base.getClassLoader());
        VarHandle field = findField(base, "metricsTracker");

        Object present = field.getVolatile(pool);
        IMetricsTracker tracker = present.getClass().getSimpleName().equals("NopMetricsTrackerDelegate")
                ? new IMetricsTracker() {}
                : (IMetricsTracker) findField(delegateType, "tracker").get(present);
        if (tracker instanceof Relay shared) {
            return new Installation(field, present, shared); // another application context uses the same pool
        }
        Relay relay = new Relay(tracker);
        Object delegate = ReflectionUtils.accessibleConstructor(delegateType, IMetricsTracker.class)
                .newInstance(relay);
        // If the application has just set a tracker, that one stays, and the next call wraps it
        field.compareAndSet(pool, present, delegate);
        return new Installation(field, delegate, relay);
    }

    private static VarHandle findField(Class<?> type, String name) throws ReflectiveOperationException {
        return MethodHandles.privateLookupIn(type, MethodHandles.lookup())
                .unreflectVarHandle(type.getDeclaredField(name));
    }

    /** Looks each time, because the application can set its tracker late, and a refresh replaces the running pool. */
    private @Nullable Relay findRelay() {
        return installation != null
                        && source.getHikariPoolMXBean() instanceof HikariPool pool
                        && installation.delegate().equals(installation.field().getVolatile(pool))
                ? installation.relay()
                : null;
    }

    @Override
    public @Nullable Runnable track(IntConsumer listener) {
        Relay relay = findRelay();
        if (relay == null) {
            return null;
        }
        relay.listeners.set(listener);
        return relay.listeners::remove;
    }

    /** Tells the listener of the calling thread, and passes all events on to the tracker of the application. */
    static final class Relay implements IMetricsTracker {
        @SuppressWarnings("ThreadLocalUsage") // one turn can use several pools
        private final ThreadLocal<@Nullable IntConsumer> listeners = new ThreadLocal<>();

        private final IMetricsTracker original;

        private Relay(IMetricsTracker original) {
            this.original = original;
        }

        private void report(int difference) {
            IntConsumer listener = listeners.get();
            if (listener != null) {
                listener.accept(difference);
            }
        }

        @Override
        public void recordConnectionAcquiredNanos(long nanos) {
            report(1);
            original.recordConnectionAcquiredNanos(nanos);
        }

        @Override
        public void recordConnectionUsageMillis(long millis) {
            report(-1);
            original.recordConnectionUsageMillis(millis);
        }

        @Override
        public void recordConnectionTimeout() {
            report(-1); // HikariCP has just reported the failed wait as an acquisition
            original.recordConnectionTimeout();
        }

        @Override
        public void recordConnectionCreatedMillis(long millis) {
            original.recordConnectionCreatedMillis(millis);
        }

        @Override
        public void close() {
            original.close();
        }
    }
}
