package dev.dispatch.center.store;

import dev.dispatch.engine.cluster.TaskFailures;
import dev.dispatch.engine.cluster.member.LifecyclePhase;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.store.StoreException;
import dev.dispatch.engine.store.StoreStatus;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.stereotype.Component;
import org.springframework.util.ErrorHandler;

/**
 * Runs the store while this center is a member. A failure of the store delays no turn; it is used again after a backoff.
 *
 * <p>The store is opened before this center gets rosters, so a store that refuses the center ends the start without disturbing others.
 * If the store was down at the start, a refusal comes later; it is published as an event, and ends the center then.
 */
@Component
class StoreLifecycle implements InitializingBean, SmartLifecycle, DisposableBean {
    private static final long INTERVAL_MILLIS = 400;

    /** Shorter, because clients wait for the store. */
    private static final long INTERVAL_IF_ACKNOWLEDGED_MILLIS = 20;

    private static final long MIN_BACKOFF_MILLIS = 500;
    private static final long MAX_BACKOFF_MILLIS = 4_000;

    /** Limit for saving before the center leaves. {@code bin/cluster} kills a center after 30 s. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(15);

    private static final Logger log = LoggerFactory.getLogger(StoreLifecycle.class);

    private final RosterStore store;
    private final ClusterRun run;
    private final StoreStatus status;
    private final boolean enabled;
    private final DispatchProperties.Store settings;
    private final ErrorHandler failures;
    private final ApplicationEventPublisher events;
    private final ThreadPoolTaskScheduler thread = new ThreadPoolTaskScheduler();
    private long pauseMillis;
    private volatile boolean running;

    StoreLifecycle(
            Rosters rosters,
            RosterStore store,
            ClusterRun run,
            StoreStatus status,
            DispatchProperties properties,
            TaskFailures failures,
            ApplicationEventPublisher events) {
        this.store = store;
        this.run = run;
        this.status = status;
        this.enabled = rosters.areStored();
        this.settings = properties.store();
        this.failures = failures.of("store");
        this.events = events;
        thread.setThreadNamePrefix("store-");
        thread.setDaemon(true);
    }

    @Override
    public void afterPropertiesSet() {
        if (enabled) {
            try {
                run.open();
            } catch (StoreException e) {
                status.failed(String.valueOf(e.getMessage()));
            }
            thread.initialize();
            var unused = thread.schedule(
                    this::saveOrBeat, context -> context.getClock().instant().plusMillis(pauseMillis));
        } else if (settings.type() == null) {
            log.warn("Heroes are lost when the last center stops: set DISPATCH_STORE_URL to a PostgreSQL database, or "
                    + "DISPATCH_STORE=none if that is intended");
        }
    }

    @Override
    public void start() {
        running = enabled;
    }

    private void saveOrBeat() {
        // A cluster without a heartbeat for 10 s counts as stopped, and a start can take longer
        if (attempt(running ? this::saveAll : run::heartbeat)) {
            boolean clientsWait = settings.acknowledge() == DispatchProperties.Acknowledge.STORED;
            pauseMillis = clientsWait ? INTERVAL_IF_ACKNOWLEDGED_MILLIS : INTERVAL_MILLIS;
        } else {
            pauseMillis = Math.min(MAX_BACKOFF_MILLIS, Math.max(MIN_BACKOFF_MILLIS, 2 * pauseMillis));
        }
    }

    private void saveAll() {
        while (store.loadAndSave()) {
            pauseMillis = 0; // a failure after some progress is a new one
        }
    }

    /** Returns whether the store has not failed. */
    private boolean attempt(Runnable task) {
        try {
            task.run();
            return true;
        } catch (StoreException | StartRefusedException e) {
            if (e instanceof StartRefusedException && running && run.canLeave()) {
                running = false;
                events.publishEvent(e);
                thread.shutdown();
            } else if (!Thread.currentThread().isInterrupted()) { // else the shutdown no longer waits, and has said so
                status.failed(String.valueOf(e.getMessage()));
            }
        } catch (RuntimeException | Error e) {
            failures.handleError(e);
        }
        run.suspect();
        return false;
    }

    /** Saves what is not saved yet. The center leaves the cluster afterwards. */
    @Override
    public void stop() {
        if (running) {
            running = false;
            try {
                thread.submit(this::saveRest).get(FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                boolean lost = !run.othersStay();
                log.atLevel(lost ? Level.ERROR : Level.WARN)
                        .log(
                                "Could not save the last changes ({}) within {} s; {}",
                                status.unsaved(),
                                FLUSH_TIMEOUT.toSeconds(),
                                lost ? "they are lost, as no other center stays" : "the remaining centers save them");
            } catch (ExecutionException e) {
                failures.handleError(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        thread.shutdown();
    }

    /** Tries again while the store fails, until everything is saved or the thread is interrupted. */
    private void saveRest() {
        run.suspect(); // somebody may have deleted the file just before
        while (!attempt(this::saveAll)
                && (status.unsaved() > 0 || store.isIncomplete())
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(MIN_BACKOFF_MILLIS));
        }
    }

    @Override
    public void destroy() {
        thread.shutdown();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return LifecyclePhase.STORE;
    }
}
