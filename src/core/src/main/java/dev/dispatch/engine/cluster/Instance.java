package dev.dispatch.engine.cluster;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * A dispatch center, as any center sees it. Each center announces this once a second.
 *
 * @param id the id of the cluster member; it changes when the center restarts or merges back into the cluster
 * @param city unique among live centers
 * @param url the URL of its console; empty while unknown
 * @param heroes the superheroes at home there, about one second old
 * @param turnsPerSecond averaged over the last few seconds
 * @param startedAt when its process started; for a joining center, the present time
 * @param self whether this is the center that answers
 * @param cores busy processor cores of its process, averaged over the last few seconds
 * @param reportedAt the time of its latest report
 * @param takeovers the latest takeovers by this center, oldest first
 * @param lossAt when the center last saw a partition lose all its copies, in epoch milliseconds; 0 if never
 * @param maxHeap the maximum size of its heap in bytes; 0 if unknown
 */
@JsonIgnoreProperties({"reportedAt", "takeovers", "lossAt", "maxHeap"}) // only the centers use them
public record Instance(
        UUID id,
        String city,
        String url,
        State state,
        long heroes,
        double turnsPerSecond,
        Instant startedAt,
        boolean self,
        double cores,
        Instant reportedAt,
        List<Takeover> takeovers,
        long lossAt,
        long maxHeap) {
    public enum State {
        /** Holds no workers yet. */
        JOINING,
        ACTIVE,
        /** Gives its workers and backups away. */
        DRAINING,
        /** Holds no workers and no backups, but serves requests. */
        DRAINED,
        LEAVING,
        /** Has left without a graceful shutdown. */
        LOST
    }

    /** Accepts a state that only newer centers know. */
    public Instance {
        state = Objects.requireNonNullElse(state, State.ACTIVE);
    }

    /** As the reader sees it: a lost center cannot announce that it is lost. */
    Instance seenAs(State known, boolean isReader) {
        return new Instance(
                id,
                city,
                url,
                known,
                heroes,
                turnsPerSecond,
                startedAt,
                isReader,
                cores,
                reportedAt,
                takeovers,
                lossAt,
                maxHeap);
    }
}
