package dev.dispatch.worker;

/**
 * Says that another instance has joined the cluster, or has gone. Each instance publishes the changes that it sees as
 * application events, in order, and on a thread of Dispatch. It publishes none about itself, and none about the
 * instances that were there before it.
 *
 * <p>In a network split, each side reports the loss of the other, and later its return.
 *
 * @param name as in {@link WorkerInstance#name}
 */
public record InstanceChangedEvent(String name, Change change) {

    /** What has become of the instance. */
    public enum Change {
        /** It has joined, and may not hold workers yet. */
        JOINED,
        /** It has stopped gracefully. */
        LEFT,
        /** It has crashed, frozen or been cut off. */
        LOST
    }
}
