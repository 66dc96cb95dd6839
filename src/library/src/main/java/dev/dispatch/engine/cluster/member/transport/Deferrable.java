package dev.dispatch.engine.cluster.member.transport;

/**
 * A processor that can wait at the owner for a later one, so that both share their messages to the backups. Only
 * Hazelcast's own operations can overtake it.
 */
public interface Deferrable {
    /** Whether waiting would not delay the caller. The owner asks when the processor arrives. */
    boolean canWait();

    /**
     * Must cause a later processor for this key, without blocking. If none comes, this processor runs after a short
     * time.
     */
    void requestSuccessor(int key);
}
