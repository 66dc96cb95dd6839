package dev.dispatch.center.superhero;

import dev.dispatch.center.cluster.Center;
import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.worker.Turn;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.stereotype.Component;

/**
 * Notices the heroes that have moved to this center, and adds them up to {@link Takeover}s. The library moves workers
 * silently, so each hero remembers its city, and reports a move with its next turn. Thread-safe.
 */
@Component
class Moves {
    /** On a busy machine, this much time can pass between the turns of one takeover. */
    private static final Duration QUIET = Duration.ofMillis(700);

    private record Cause(String from, Takeover.Reason reason) {}

    /** @param dueUntil by then, each hero with the same cause has had a deadline here */
    private record Arrivals(long heroes, long gapMillis, Instant lastAt, Instant dueUntil) {
        Arrivals plus(Arrivals later) {
            return new Arrivals(heroes + later.heroes, Math.max(gapMillis, later.gapMillis), later.lastAt, dueUntil);
        }
    }

    private final Centers centers;
    private final String city;
    private final Duration interval;
    private final InstantSource clock;
    private final Map<Cause, Arrivals> inProgress = new HashMap<>();

    Moves(Centers centers, TurnRules rules, InstantSource clock) {
        this.centers = centers;
        this.city = centers.self().city();
        this.interval = rules.turnInterval();
        this.clock = clock;
    }

    /** Returns the hero with this center as its last stay. */
    Superhero arriveHere(Superhero hero, Turn turn) {
        Career career = hero.career();
        if (career.endsIn(city)) {
            return hero;
        }
        Instant now = clock.instant();
        Career.Stay last = career.lastStay();
        // After a stop of all centers, the former one is unknown, and the move is no takeover
        Optional<Center> former = last == null
                ? Optional.empty()
                : centers.lastOf(last.city(), turn.dueAt().minus(interval));
        Takeover.Reason reason = former.map(center -> count(center, turn, now)).orElse(null);
        return hero.with(career.plus(new Career.Stay(city, now.toEpochMilli(), reason)));
    }

    private synchronized Takeover.Reason count(Center former, Turn turn, Instant now) {
        Takeover.Reason reason = switch (former.state()) {
            case LOST -> Takeover.Reason.CRASH;
            case LEAVING -> Takeover.Reason.LEAVE;
            case DRAINING, DRAINED -> Takeover.Reason.DRAIN;
            case JOINING, ACTIVE -> Takeover.Reason.REBALANCE;
        };
        long gapMillis = Math.max(0, Duration.between(turn.dueAt(), now).toMillis());
        Instant movedAt = reason == Takeover.Reason.CRASH ? former.reportedAt().plusSeconds(1) : now;
        inProgress.merge(
                new Cause(former.city(), reason),
                new Arrivals(1, gapMillis, now, movedAt.plus(interval)),
                Arrivals::plus);
        return reason;
    }

    /** Removes and returns the takeovers to which no further hero will come, the oldest first. */
    synchronized List<Takeover> takeCompleted() {
        Instant now = clock.instant();
        List<Takeover> completed = new ArrayList<>();
        Map.copyOf(inProgress).forEach((cause, arrivals) -> {
            if (now.isAfter(arrivals.dueUntil())
                    && now.isAfter(arrivals.lastAt().plus(QUIET))) {
                inProgress.remove(cause);
                completed.add(new Takeover(
                        arrivals.lastAt(),
                        cause.from(),
                        city,
                        arrivals.heroes(),
                        arrivals.gapMillis(),
                        cause.reason()));
            }
        });
        completed.sort(Comparator.comparing(Takeover::at));
        return completed;
    }
}
