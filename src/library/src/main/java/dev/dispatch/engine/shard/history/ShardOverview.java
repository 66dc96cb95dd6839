package dev.dispatch.engine.shard.history;

import dev.dispatch.engine.shard.mailbox.MailCount;
import java.util.Collection;
import java.util.List;

/**
 * The figures of one shard for the console.
 *
 * @param activity the {@link Activity#rows}, including the turns that are still waiting
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record ShardOverview(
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

    /** The last hour of several shards together, the oldest minute first. */
    public static List<Activity.Minute> minutes(Collection<ShardOverview> shards, long now) {
        return Activity.sum(
                shards.stream().map(shard -> new Activity(shard.activity)).toList(), now);
    }

    /** The largest groups of several shards together. */
    public static List<FailureGroup> causes(Collection<ShardOverview> shards) {
        return FailureGroup.largest(shards.stream().flatMap(shard -> shard.causes.stream()));
    }
}
