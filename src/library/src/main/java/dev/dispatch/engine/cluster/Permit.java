package dev.dispatch.engine.cluster;

/**
 * Says whether this instance is on the side of the cluster that may act. It is one of the conditions of the
 * {@link Gate}.
 *
 * @param epoch the epoch of the member list, which each save checks; 0 without a list, or if the permit is not granted
 * @param since the epoch since which the permit has been granted. It rises with each loss of a listed instance, but not
 *     with a join. This instance uses only shards that were compared with the store in this epoch or a later one
 * @param reason why the permit is not granted, and the remedy; empty if it is granted
 */
public record Permit(State state, long epoch, long since, String reason) {

    /** The permit of instances without a member list. */
    public static final Permit ALWAYS = granted(0, 0);

    public static final Permit PENDING =
            new Permit(State.PENDING, 0, 0, "The instances are deciding which of them may act");

    public enum State {
        GRANTED,
        /** Decided soon, such as after an instance was lost. Calls wait, and running turns go on. */
        PENDING,
        /** Calls are refused, and running turns are interrupted. */
        DENIED
    }

    public static Permit granted(long epoch, long since) {
        return new Permit(State.GRANTED, epoch, since, "");
    }

    public static Permit denied(String reason) {
        return new Permit(State.DENIED, 0, 0, reason);
    }

    public boolean isGranted() {
        return state == State.GRANTED;
    }

    public boolean isDenied() {
        return state == State.DENIED;
    }

    /**
     * Whether the permit is granted, and no listed instance was lost after an earlier permit with this {@link #since}.
     */
    public boolean isGrantedSince(long earlier) {
        return isGranted() && since == earlier;
    }
}
