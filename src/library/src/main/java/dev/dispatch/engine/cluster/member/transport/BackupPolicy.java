package dev.dispatch.engine.cluster.member.transport;

/** Decides whether the caller waits for the backups' acknowledgments. The backups replay the processor either way. */
public interface BackupPolicy {
    /** Whether the answer must wait for the backups. The owner asks after it has run the processor. */
    boolean awaitsBackups();

    /** A processor without a policy waits. */
    static boolean awaitsBackups(Object processor) {
        return !(processor instanceof BackupPolicy policy) || policy.awaitsBackups();
    }
}
