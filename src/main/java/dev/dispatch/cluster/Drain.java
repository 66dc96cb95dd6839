package dev.dispatch.cluster;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.cluster.Center.State;
import dev.dispatch.cluster.member.MemberPromotion;
import dev.dispatch.settings.StartRefusedException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.stereotype.Component;

/**
 * Drains and resumes this center on request. A drained center is a lite member: it holds no data, and reaches that of the others. It never
 * resumes by itself, because a machine that is cut off for maintenance would then run all stored workers a second time.
 */
@Component
public class Drain implements DisposableBean {
    private static final Duration STEP = Duration.ofMillis(200);
    private static final Logger log = LoggerFactory.getLogger(Drain.class);

    private final HazelcastInstance hazelcast;
    private final Centers centers;
    private final CityClaims claims;
    private final ApplicationEventPublisher events;
    private final ThreadPoolTaskScheduler thread = new ThreadPoolTaskScheduler();
    private @Nullable Future<?> steps;
    private volatile BooleanSupplier isIdle = () -> true;
    private volatile boolean requested;

    Drain(
            HazelcastInstance hazelcast,
            Centers centers,
            CityClaims claims,
            ApplicationEventPublisher events,
            TaskFailures failures) {
        this.hazelcast = hazelcast;
        this.centers = centers;
        this.claims = claims;
        this.events = events;
        thread.setThreadNamePrefix("drain-");
        thread.setDaemon(true);
        thread.setErrorHandler(failures.of("drain"));
        thread.initialize();
    }

    /** Keeps this center draining until {@code isIdle} says that no turn runs here. */
    public void awaitTurns(BooleanSupplier isIdle) {
        this.isIdle = isIdle;
    }

    @EventListener
    synchronized void on(CenterEvent.DrainRequested request) {
        requested = request.drain();
        if (steps == null) {
            steps = thread.scheduleWithFixedDelay(this::step, STEP);
        }
    }

    /** Moves towards the requested state. The next step repeats what has failed. */
    private void step() {
        LocalCenter self = centers.self();
        if (self.state() == State.ACTIVE && requested) {
            log.info("{} is draining; its workers move to the other centers", self.city());
            self.become(State.DRAINING);
        }
        // Also if the request was withdrawn: Hazelcast cannot cancel a demotion
        if (self.state() == State.DRAINING
                && MemberPromotion.demote(hazelcast)
                && (isIdle.getAsBoolean() || !requested)) {
            log.info("{} is drained; it takes no workers until it is resumed or restarted", self.city());
            self.become(State.DRAINED);
            events.publishEvent(new CenterEvent.CenterDrained(self.city()));
        }
        if (self.state() == State.DRAINED && !requested) {
            resume(self);
        }
    }

    private void resume(LocalCenter self) {
        MemberPromotion.promote(hazelcast.getCluster());
        centers.release();
        try {
            claims.renew(self); // the claim is gone if all active centers were lost meanwhile
        } catch (StartRefusedException e) {
            events.publishEvent(e);
        }
        log.info("{} takes workers again", self.city());
        self.become(State.ACTIVE);
        events.publishEvent(new CenterEvent.CenterResumed(self.city()));
    }

    @Override
    public void destroy() {
        thread.shutdown();
    }
}
