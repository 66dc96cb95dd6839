package dev.dispatch.center.superhero.patrol;

import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.center.superhero.roster.TurnReport;
import dev.dispatch.grid.roster.MembershipView;
import dev.dispatch.grid.roster.Placement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Sums up the heroes that move here from one center, roster by roster, into one {@link Takeover}. Thread-safe. */
final class TakeoverAggregator {
    private record Arrival(String from, long heroes, long gapMillis, long lastAt) {
        Arrival plus(Arrival other) {
            return new Arrival(
                    from, heroes + other.heroes, Math.max(gapMillis, other.gapMillis), Math.max(lastAt, other.lastAt));
        }
    }

    private record Cause(UUID from, Placement.Reason reason) {}

    private final Centers centers;
    private final MigrationActivity migrations;

    /**
     * Recent arrivals. Their reason is still open, because the announcement of a shutdown or drain can come after the
     * first roster.
     */
    private final Map<UUID, Arrival> arrivals = new HashMap<>();

    private final Map<Cause, Arrival> inProgress = new HashMap<>();

    TakeoverAggregator(Centers centers, MigrationActivity migrations) {
        this.centers = centers;
        this.migrations = migrations;
    }

    /** Adds the heroes of a roster if {@code report} is of its first beat here, which took {@code beatMillis}. */
    synchronized void add(TurnReport report, long now, long beatMillis) {
        Placement from = report.movedFrom();
        if (from != null) {
            int heroes = report.workers() + report.fallen().size();
            Arrival arrival = new Arrival(from.city(), heroes, report.lateness().maxMillis() + beatMillis, now);
            arrivals.merge(from.centerId(), arrival, Arrival::plus);
        }
    }

    /**
     * Removes and returns the takeovers that have not grown since {@code quietSince}, in epoch milliseconds. A takeover
     * from a present center also waits for the end of the migrations, because seconds can pass between two rosters on a
     * busy machine.
     */
    synchronized List<Takeover> takeCompleted(long quietSince) {
        MembershipView members = centers.instances().membershipView();
        Map.copyOf(arrivals).forEach((from, arrival) -> {
            if (arrival.lastAt() <= quietSince) {
                arrivals.remove(from);
                inProgress.merge(new Cause(from, members.whyMovedFrom(from)), arrival, Arrival::plus);
            }
        });
        List<Takeover> completed = new ArrayList<>();
        Map.copyOf(inProgress).forEach((cause, arrival) -> {
            boolean mayGrow = arrivals.containsKey(cause.from())
                    || (members.present().contains(cause.from()) && migrations.wasActiveAfter(quietSince));
            if (!mayGrow) {
                inProgress.remove(cause);
                completed.add(new Takeover(
                        Instant.ofEpochMilli(arrival.lastAt()),
                        arrival.from(),
                        centers.self().city(),
                        arrival.heroes(),
                        arrival.gapMillis(),
                        cause.reason()));
            }
        });
        completed.sort(Comparator.comparing(Takeover::at));
        return completed;
    }
}
