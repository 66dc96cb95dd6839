package dev.dispatch.center.feed;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * An event of the cluster.
 *
 * @param at when it was noticed
 * @param hero the name of the hero, if the event is about a single one
 * @param center the city of the center where it happened, if there is one
 */
public record FeedEvent(
        Instant at,
        Type type,
        String text,
        @Nullable String hero,
        @Nullable String center) {

    public FeedEvent {
        at = at.truncatedTo(ChronoUnit.MILLIS); // as it travels, so that a copy is equal
    }

    public enum Type {
        CENTER_JOINED("Joined"),
        CENTER_LEFT("Left"),
        CENTER_LOST("Lost"),
        CENTER_DRAINED("Drained"),
        CENTER_RESUMED("Resumed"),
        REHOMED("Takeover"),
        RESTORED("Restored"),
        ENLISTED("Enlisted"),
        FALLEN("Fallen"),
        TERMINATED("Terminated"),
        /** A type that only newer centers know. */
        OTHER("Other");

        private final String label;

        Type(String label) {
            this.label = label;
        }

        /** The name for people. */
        public String label() {
            return label;
        }
    }
}
