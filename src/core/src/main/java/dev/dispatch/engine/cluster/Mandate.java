package dev.dispatch.engine.cluster;

/**
 * Whether this instance may take turns and acknowledge changes. With a store, only one side of a split may.
 *
 * @param term higher than that of any instance that this one has lost; 0 without a store, and unless it is granted
 * @param clusterTerm the highest term that this instance has heard of. Instances that joined since the last loss can have a higher {@code term}
 * @param epoch of the list of voters, which each save checks; 0 while the database does not know of a loss, or of this instance
 * @param reason why it is denied, and the remedy; else empty
 */
public record Mandate(State state, long term, long clusterTerm, long epoch, String reason) {
    /** That of instances without a store, and of centers. */
    public static final Mandate ALWAYS = new Mandate(State.GRANTED, 0, 0, 0, "");

    public static final Mandate PENDING = new Mandate(State.PENDING, 0, 0, 0, "");

    public enum State {
        GRANTED,
        /** Decided soon, such as after an instance was lost. Calls wait, and running turns go on. */
        PENDING,
        DENIED
    }

    public static Mandate denied(String reason) {
        return new Mandate(State.DENIED, 0, 0, 0, reason);
    }

    public boolean isGranted() {
        return state == State.GRANTED;
    }

    public boolean isDenied() {
        return state == State.DENIED;
    }

    /** Whether it is granted in this term. */
    public boolean holdsIn(long earlier) {
        return isGranted() && term == earlier;
    }

    public boolean mayUseStore() {
        return isGranted() && (term == 0 || epoch != 0);
    }
}
