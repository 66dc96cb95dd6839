package dev.dispatch.grid.member.transport;

/** Lets a processor spare its backups the confirmation. They still replay it, in the same order. */
public interface BackupPolicy {
    /** Whether the answer must wait for the backups. The owner asks after it has run the processor. */
    boolean awaitsBackups();

    /** A processor without a policy waits. */
    static boolean awaitsBackups(Object processor) {
        return !(processor instanceof BackupPolicy policy) || policy.awaitsBackups();
    }
}
