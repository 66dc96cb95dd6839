package dev.dispatch.center.cluster;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.dispatch.grid.cluster.Instance;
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
 * @param heroes the superheroes that live there, about one second old
 * @param turnsPerSecond averaged over the last few seconds
 * @param startedAt when its process started; for a joining center, the present time
 * @param self whether this is the center that answers
 * @param cores busy processor cores of its process, averaged over the last few seconds
 * @param reportedAt the time of its latest report
 * @param takeovers the latest takeovers by this center, oldest first
 * @param lossAt when the center last saw a partition lose all its copies, in epoch milliseconds; 0 if never
 * @param maxHeap the maximum size of its heap in bytes; 0 if unknown
 * @param pod the host name of its pod; empty without the discovery {@code kubernetes}, and while unknown
 */
@JsonIgnoreProperties({"reportedAt", "takeovers", "lossAt", "maxHeap"}) // only the centers use them
public record Center(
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
        long maxHeap,
        String pod)
        implements Instance {
    /** Accepts a state that only newer centers know. */
    public Center {
        state = Objects.requireNonNullElse(state, State.ACTIVE);
    }

    @Override
    public String name() {
        return city;
    }

    @Override
    public Center seenAs(State known, boolean isReader) {
        return new Center(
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
                maxHeap,
                pod);
    }
}
