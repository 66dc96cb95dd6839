package dev.dispatch.engine.store.save;

import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.model.SaveLog.Summary;
import dev.dispatch.engine.store.save.RosterRequests.Answers;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.store.ServedRosters;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What a {@link CommitLoop} knows about the rosters that its instance owns, as of the last {@link #refresh}. Not
 * thread-safe.
 */
final class OwnedRosters {

    /** Longer than the drain before a shutdown, during which rosters move away. */
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final ServedRosters rosters;
    private final RosterRequests requests;
    private final CommitStatus status;
    private final LongSupplier nanoTime;

    /** The latest summary of each roster. A roster that answers late keeps its earlier summary. */
    private final Map<RosterId, Summary> summaries = new TreeMap<>();

    /** The {@code nanoTime} at which this instance last owned each roster. */
    private final Map<RosterId, Long> ownedAt = new HashMap<>();

    private Set<RosterId> ids = Set.of();

    OwnedRosters(ServedRosters rosters, RosterRequests requests, CommitStatus status, LongSupplier nanoTime) {
        this.rosters = rosters;
        this.requests = requests;
        this.status = status;
        this.nanoTime = nanoTime;
    }

    /**
     * Asks each roster for its summary, and reports the unsaved changes to the {@link CommitStatus}. Returns the
     * answers that came in time.
     */
    Answers<RosterId, Summary> refresh() {
        Long now = nanoTime.getAsLong();
        ids = rosters.own();
        ids.forEach(id -> ownedAt.put(id, now));
        Answers<RosterId, Summary> answers =
                requests.ask(new TreeSet<>(ids), id -> new RosterRequests.Request<>(id, new SaveCommand.Summarize()));
        summaries.putAll(answers.given());
        summaries.keySet().removeIf(id -> !ids.contains(id) || answers.absent().contains(id));
        status.report(summaries, nanoTime.getAsLong());
        return answers;
    }

    Set<RosterId> ids() {
        return ids;
    }

    Set<RosterId> loaded() {
        return select(Summary::isLoaded);
    }

    Set<RosterId> withRejectedWorkers() {
        return select(summary -> summary.rejected() > 0);
    }

    boolean wasOwnedRecently(RosterId id) {
        Long time = ownedAt.get(id);
        return time != null && nanoTime.getAsLong() - time < RECENT_NANOS;
    }

    private Set<RosterId> select(Predicate<Summary> condition) {
        return summaries.entrySet().stream()
                .filter(each -> condition.test(each.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
