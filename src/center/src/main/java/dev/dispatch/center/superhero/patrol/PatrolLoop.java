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
import dev.dispatch.grid.cluster.TaskFailures;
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
 * Takes the turns that are due in this center's rosters. A beat sends one command to the due rosters that are at home
 * and one to those that are new here, and does not wait for the answers. Missed or duplicate beats are harmless: each
 * roster checks deadlines itself.
 */
@Component
class PatrolLoop {
    private static final Logger log = LoggerFactory.getLogger(PatrolLoop.class);

    /** More unanswered beats would only queue up behind a member that does not answer. */
    private static final int MAX_IN_FLIGHT = 50;

    private static final Duration TAKEOVER_QUIET = Duration.ofSeconds(1);

    private final Rosters rosters;
    private final TurnRules rules;
    private final Centers centers;
    private final InstantSource clock;
    private final Duration beat;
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
        this.beat = properties.patrol().beat();
        this.events = events;
        this.metrics = metrics;
        this.beatFailures = failures.of("beat");
        this.sweepFailures = failures.of("sweep");
        this.rosterFailures = failures.of("roster");
        this.takeovers = new TakeoverAggregator(centers, migrations);
    }

    /** Sends one beat to the due rosters and to those that are new on this center. Does not block. */
    void beat() {
        if (!centers.instances().gate().hasEnoughInstances() || inFlight.get() >= MAX_IN_FLIGHT) {
            return;
        }
        long now = clock.millis();
        // A little before the next beat, or untilDue() would ask for one in between
        DueRosters.Beat due = dueRosters.takeDue(rosters.own(), now, now + beat.toMillis() * 98 / 100);
        Placement here = new Placement(centers.self().id(), centers.self().city(), Instant.ofEpochMilli(now));
        if (!due.newKeys().isEmpty()) {
            send(due, due.newKeys(), here, centers.instances().membershipView());
        }
        if (!due.knownKeys().isEmpty()) {
            send(due, due.knownKeys(), here, null);
        }
    }

    /**
     * Backups follow asynchronously, so that a slow one does not delay the next turns. Rosters that have moved away do
     * not answer.
     */
    private void send(DueRosters.Beat due, Set<Integer> keys, Placement here, @Nullable MembershipView members) {
        long start = System.nanoTime();
        CompletionStage<Map<Integer, TurnReport>> answer = rosters.submit(
                keys, new HeroCommand.Beat(new HeroCommand.TakeTurns(here, members, rules, !rosters.areStored())));
        inFlight.incrementAndGet(); // only now: a call that throws has no answer
        answer.whenComplete((reports, failure) -> {
            try {
                metrics.beats.record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
                if (failure == null) {
                    dueRosters.complete(due, reports);
                    // The lateness in a report ends when the beat is sent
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

    /** The benchmark of a failover reads this log line. */
    private static void logDelay(Collection<TurnReport> reports, long beatMillis) {
        reports.stream()
                .filter(report -> report.turns() > 0)
                .mapToLong(report -> report.lateness().maxMillis() + beatMillis)
                .max()
                .ifPresent(millis -> log.debug("Finished turns up to {} ms after their deadline", millis));
    }

    private void count(int key, TurnReport report, Instant now, long beatMillis) {
        metrics.count(report);
        takeovers.add(report, now.toEpochMilli(), beatMillis);
        report.fallen().forEach(name -> falls.add(new Fall(name, now)));
        if (!report.failure().isEmpty()) {
            rosterFailures.handleError(new IllegalStateException("Roster " + key + ": " + report.failure()));
        }
    }

    /**
     * Returns the delay until the next known deadline; negative if overdue. Adds 1 %, because the cluster's clock can
     * run 1 % slower than {@link System#nanoTime}, and a beat that comes too early finds nothing due.
     */
    Duration untilDue() {
        Duration due = Duration.ofMillis(dueRosters.nextDueAt() - clock.millis());
        return due.plus(due.dividedBy(100));
    }

    /** Asks the rosters for deadlines that are new since their last report. Does not block. */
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
            // also if a listener fails: without a status, the other centers would show this one as lost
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
