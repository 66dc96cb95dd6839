package dev.dispatch.engine.store.save;

import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.model.SaveLog.Comparison;
import dev.dispatch.engine.model.SaveLog.Summary;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.grid.roster.RosterId;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds stale rosters, such as a promoted backup that has missed a change. It reads the marks in the store, and lets
 * each roster compare that mark with its own history. A roster that lacks stored changes is unloaded, so the
 * {@link RosterLoader} reads it again. Not thread-safe.
 */
final class MarkComparison {

    /** A busy roster notices a restored database at its next save. An idle roster notices it after this time. */
    private static final long INTERVAL_MILLIS = 5_000;

    private static final Logger log = LoggerFactory.getLogger(MarkComparison.class);

    private final FencedTable table;
    private final RosterRequests requests;
    private final StoredMarks cachedMarks;
    private final IntervalTimer nextReview;
    private final IntervalTimer nextComparison;

    MarkComparison(
            FencedTable table,
            RosterRequests requests,
            StoredMarks cachedMarks,
            IntervalTimer nextReview,
            LongSupplier nanoTime) {
        this.table = table;
        this.requests = requests;
        this.cachedMarks = cachedMarks;
        this.nextReview = nextReview;
        this.nextComparison = new IntervalTimer(nanoTime);
    }

    /** Makes the loop compare its rosters after this time at the latest. */
    void requestWithin(long millis) {
        nextComparison.shortenTo(0);
        nextReview.shortenTo(millis);
    }

    /**
     * Compares these rosters if that was requested, if the interval is over, or if the member list has a new epoch.
     *
     * @return whether the store has gone back in time. The next save of the affected rosters is a full one then
     */
    boolean compareIfDue(Map<RosterId, Summary> summaries, long epoch) {
        boolean isDue =
                nextComparison.isDue() || summaries.values().stream().anyMatch(summary -> summary.comparedIn() < epoch);
        if (!isDue || summaries.isEmpty()) {
            return false;
        }
        Map<RosterId, Integer> answers = compare(summaries, epoch);
        boolean wentBack = answers.containsValue(Comparison.WENT_BACK.ordinal());
        if (wentBack) {
            log.warn("{} has gone back in time; replacing its workers by those in memory", table.database().place);
        }
        Map<RosterId, Summary> stale = new TreeMap<>(summaries);
        stale.keySet().removeIf(id -> !Objects.equals(answers.get(id), Comparison.DIVERGED.ordinal()));
        unload(stale);
        if (answers.values().stream().anyMatch(answer -> answer != Comparison.PASSED.ordinal())) {
            nextReview.shortenTo(0);
        }
        return wentBack;
    }

    /** Returns the ordinal of each {@link Comparison}. A roster is not asked if it would learn nothing new. */
    private Map<RosterId, Integer> compare(Map<RosterId, Summary> summaries, long epoch) {
        Map<RosterId, Mark> marks = table.marks(summaries.keySet());
        Map<RosterId, SaveCommand.Compare> commands = new TreeMap<>();
        summaries.forEach((id, summary) -> {
            Mark found = Objects.requireNonNull(marks.get(id));
            if (!found.equals(summary.stored()) || summary.comparedIn() < epoch) {
                commands.put(id, new SaveCommand.Compare(summary.stored(), found, epoch));
            }
        });
        cachedMarks.forget(commands.keySet());
        Map<RosterId, Integer> answers =
                requests.submit(commands.keySet(), id -> Objects.requireNonNull(commands.get(id)));
        nextComparison.restart(answers.size() == commands.size() ? INTERVAL_MILLIS : 0);
        return answers;
    }

    private void unload(Map<RosterId, Summary> stale) {
        if (stale.values().stream().anyMatch(Summary::isLoaded)) {
            log.warn(
                    "{} has changes that this instance has missed; loading these workers again",
                    table.database().place);
        }
        var unused = requests.submit(
                stale.keySet(),
                id -> new SaveCommand.Unload(
                        Objects.requireNonNull(stale.get(id)).load()));
    }
}
