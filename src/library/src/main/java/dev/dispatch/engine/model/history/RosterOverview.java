package dev.dispatch.engine.model.history;

import dev.dispatch.engine.model.mailbox.MailCount;
import java.util.Collection;
import java.util.List;

/**
 * The figures of one roster for the console.
 *
 * @param activity the {@link Activity#rows}, including the turns that are still waiting
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record RosterOverview(
        int workers,
        int paused,
        int running,
        int overdue,
        int gaveUp,
        MailCount mail,
        List<FailureGroup> causes,
        int[] activity) {
    public long failing() {
        return causes.stream().mapToLong(FailureGroup::workers).sum();
    }

    /** The last hour of several rosters together, the oldest minute first. */
    public static List<Activity.Minute> minutes(Collection<RosterOverview> rosters, long now) {
        return Activity.sum(
                rosters.stream().map(roster -> new Activity(roster.activity)).toList(), now);
    }

    /** The largest groups of several rosters together. */
    public static List<FailureGroup> causes(Collection<RosterOverview> rosters) {
        return FailureGroup.largest(rosters.stream().flatMap(roster -> roster.causes.stream()));
    }
}
