package dev.dispatch.engine.store.membership;

import com.hazelcast.cluster.Member;
import dev.dispatch.grid.settings.StartRefusedException;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses the start of an instance that has joined a cluster with another store. It asks the oldest member for the last
 * heartbeat that the member has written, and looks for that heartbeat in its own database. Another database has none,
 * and a copy of the database has only an earlier one.
 */
record SameStoreCheck(HazelcastMember member, Heartbeat heartbeat, DatabaseDirectory directory) {
    private static final Logger log = LoggerFactory.getLogger(SameStoreCheck.class);

    /**
     * Returns false if the oldest member does not answer.
     *
     * @throws StartRefusedException if the stores differ
     */
    boolean tryToVerify() {
        return member.oldestOther().map(this::compareWith).orElse(true);
    }

    private boolean compareWith(Member other) {
        try {
            long written = member.ask(other.getUuid()).join().seenAt();
            boolean isMissing = written != 0
                    && directory
                            .readNow()
                            .filter(read -> read.seenAt(HazelcastMember.process(other)) < written)
                            .isPresent();
            // Asks again, because an instance that has just stopped has deleted its row
            if (isMissing && member.ask(other.getUuid()).join().seenAt() != 0) {
                throw new StartRefusedException(
                        "The instance at %s has another store than this one (%s); give all instances of the cluster %s the same store, or set another dispatch.cluster.name. If this store is a copy, as for staging, empty its table dispatch_instances, and clear the secret in dispatch_cluster"
                                .formatted(other.getAddress(), heartbeat.table.place(), heartbeat.self.cluster()));
            }
            return true;
        } catch (CompletionException e) {
            log.debug("{} has not told its last heartbeat; retrying", other, e);
            return false;
        }
    }
}
