package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.HazelcastInstance;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * The clocks of the instance that runs a command. No shard uses the wall clock of a caller, except for the deadlines of
 * turns.
 */
public record OwnerClocks(InstantSource wall, InstantSource cluster) {
    /** The key of the clocks in the user context of their member. */
    public static final String KEY = "dispatch.clocks";

    /** Hazelcast creates the commands that arrive, so they can find these clocks only through their member. */
    public void registerAt(HazelcastInstance member) {
        member.getUserContext().put(KEY, this);
    }

    /** Null while the member is starting. */
    static @Nullable OwnerClocks of(HazelcastInstance member) {
        return (OwnerClocks) member.getUserContext().get(KEY);
    }

    /** Gives a command the present times, so that the backups replay it alike. */
    <A> ShardCommand.Timed<A> stamp(ShardCommand<A> command) {
        return new ShardCommand.Timed<>(command, wall.millis(), cluster.millis(), false);
    }
}
