package dev.dispatch.center.superhero.patrol;

import dev.dispatch.center.cluster.CenterReport;
import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.registry.HeroCommand;
import dev.dispatch.center.superhero.registry.HeroEvent.Fallen;
import dev.dispatch.center.superhero.registry.HeroEvent.Fallen.Fall;
import dev.dispatch.center.superhero.roster.TurnReport;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.MembershipView;
import dev.dispatch.grid.roster.Placement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;
import org.springframework.util.ErrorHandler;

/**
 * Takes the turns of the heroes that this center owns. In the article, Horde's supervisor keeps the heroes running.
 *
 * <p>{@link PatrolLifecycle} repeats three tasks of this class, each on its own thread:
 *
 * <ul>
 *   <li>A {@linkplain #beat beat} tells the due rosters to take their turns, ten times a second by default.
 *   <li>A {@linkplain #sweep sweep} asks the rosters for their deadlines, and so finds new heroes.
 *   <li>A {@linkplain #report report} tells the cluster what has happened here, once a second.
 * </ul>
 *
 * <p>A failover needs no special step. Each beat asks Hazelcast which rosters this center owns now, and a roster that
 * is new here is due at once. A missed or repeated beat does no harm, because each roster checks its deadlines itself.
 */
@Component
class PatrolLoop {
    private static final Logger log = LoggerFactory.getLogger(PatrolLoop.class);

    /** The limit of unanswered beats. More would only queue up behind a center that does not answer. */
    private static final int MAX_IN_FLIGHT = 50;

    /** A takeover counts as complete when no further roster has arrived for this long. */
    private static final Duration TAKEOVER_QUIET = Duration.ofSeconds(1);

    private final Rosters rosters;
    private final TurnRules rules;
    private final Centers centers;
    private final InstantSource clock;
    private final Duration beatInterval;
    private final ApplicationEventPublisher events;
    private final PatrolMetrics metrics;
    private final ErrorHandler beatFailures;
    private final ErrorHandler sweepFailures;
    private final ErrorHandler rosterFailures;
    private final TakeoverAggregator takeovers;
    private final DueRosters dueRosters = new DueRosters();
    private final AtomicInteger inFlight = new AtomicInteger();

    /** Falls that are not reported yet. */
    private final BlockingQueue<Fall> falls = new LinkedBlockingQueue<>();

    PatrolLoop(
            Rosters rosters,
            TurnRules rules,
            Centers centers,
            MigrationActivity migrations,
            InstantSource clusterClock,
            CenterProperties properties,
            ApplicationEventPublisher events,
            PatrolMetrics metrics,
            TaskFailures failures) {
        this.rosters = rosters;
        this.rules = rules;
        this.centers = centers;
        this.clock = clusterClock;
        this.beatInterval = properties.patrol().beat();
        this.events = events;
        this.metrics = metrics;
        this.beatFailures = failures.of("beat");
        this.sweepFailures = failures.of("sweep");
        this.rosterFailures = failures.of("roster");
        this.takeovers = new TakeoverAggregator(centers, migrations);
    }

    /** Tells the due rosters to take their turns. Does not wait for the answers. */
    void beat() {
        if (!centers.instances().gate().hasEnoughInstances() || inFlight.get() >= MAX_IN_FLIGHT) {
            return;
        }
        long now = clock.millis();
        // Until a roster answers, it is due again just before the next beat. With a later time, untilDue() would ask
        // for a beat in between
        DueRosters.Beat due = dueRosters.takeDue(rosters.own(), now, now + beatInterval.toMillis() * 98 / 100);
        Placement here = new Placement(centers.self().id(), centers.self().city(), Instant.ofEpochMilli(now));
        if (!due.newKeys().isEmpty()) {
            // These rosters may have just moved here. From the list of members, they learn why
            send(due, due.newKeys(), here, centers.instances().membershipView());
        }
        if (!due.knownKeys().isEmpty()) {
            send(due, due.knownKeys(), here, null);
        }
    }

    /**
     * Sends one command to some rosters, and handles their reports when they arrive. The backups follow asynchronously,
     * so a slow backup does not delay the next turns. Rosters that have moved away do not answer.
     */
    private void send(DueRosters.Beat due, Set<Integer> keys, Placement here, @Nullable MembershipView members) {
        long start = System.nanoTime();
        CompletionStage<Map<Integer, TurnReport>> answer = rosters.submit(
                keys, new HeroCommand.Beat(new HeroCommand.TakeTurns(here, members, rules, !rosters.areStored())));
        inFlight.incrementAndGet(); // after the call, because a call that throws gets no answer
        answer.whenComplete((reports, failure) -> {
            try {
                metrics.beats.record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
                if (failure == null) {
                    dueRosters.complete(due, reports);
                    // A report measures lateness only until the beat was sent. This is the time since then
                    long beatMillis = Math.max(0, clock.millis() - here.since().toEpochMilli());
                    reports.forEach((key, report) -> count(key, report, here.since(), beatMillis));
                    if (log.isDebugEnabled()) {
                        logDelay(reports.values(), beatMillis);
                    }
                } else {
                    beatFailures.handleError(failure); // its rosters are due again
                }
            } catch (RuntimeException | Error e) {
                beatFailures.handleError(e);
            } finally {
                inFlight.decrementAndGet();
            }
        });
    }

    private void count(int key, TurnReport report, Instant now, long beatMillis) {
        metrics.count(report);
        takeovers.add(report, now.toEpochMilli(), beatMillis);
        report.fallen().forEach(name -> falls.add(new Fall(name, now)));
        if (!report.failure().isEmpty()) {
            rosterFailures.handleError(new IllegalStateException("Roster " + key + ": " + report.failure()));
        }
    }

    /** The benchmark of a failover reads this log line. */
    private static void logDelay(Collection<TurnReport> reports, long beatMillis) {
        reports.stream()
                .filter(report -> report.turns() > 0)
                .mapToLong(report -> report.lateness().maxMillis() + beatMillis)
                .max()
                .ifPresent(millis -> log.debug("Finished turns up to {} ms after their deadline", millis));
    }

    /**
     * Returns the delay until the next known deadline; negative if overdue. Adds 1 %, because the cluster's clock can
     * run 1 % slower than {@link System#nanoTime}, and a beat that comes too early finds nothing due.
     */
    Duration untilDue() {
        Duration due = Duration.ofMillis(dueRosters.nextDueAt() - clock.millis());
        return due.plus(due.dividedBy(100));
    }

    /**
     * Asks the rosters for their next deadlines. A new hero can be due earlier than the last report of its roster said,
     * and nobody tells this loop. Does not block.
     */
    CompletionStage<?> sweep() {
        return rosters.sweep(rosters.own()).thenAccept(dueRosters::update).whenComplete((done, failure) -> {
            if (failure != null) {
                sweepFailures.handleError(failure);
            }
        });
    }

    /** Publishes falls and completed takeovers, and reports the status of this center to all centers. */
    void report() {
        long now = clock.millis();
        List<Takeover> completed = takeovers.takeCompleted(now - TAKEOVER_QUIET.toMillis());
        completed.forEach(metrics::count);
        CenterReport report = metrics.report(Instant.ofEpochMilli(now), dueRosters.workers());
        try {
            reportFalls();
            completed.forEach(events::publishEvent);
            events.publishEvent(report);
        } finally {
            // Send the status even if a listener fails, or the other centers would show this one as lost
            centers.self().report(report, completed);
        }
    }

    /** Publishes the falls since the last report. On shutdown, the feed writes its last events after this. */
    @EventListener(ContextClosedEvent.class)
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void reportFalls() {
        List<Fall> reported = new ArrayList<>();
        falls.drainTo(reported);
        if (!reported.isEmpty()) {
            events.publishEvent(new Fallen(reported, centers.self().city()));
        }
    }
}
