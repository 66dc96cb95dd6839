package dev.dispatch.engine.cluster;

import java.util.UUID;

/** Makes a center forget a lost one now, instead of after a minute. */
public final class ForgottenCenters {
    private ForgottenCenters() {}

    public static void forget(Instances centers, UUID lost) {
        centers.statuses.remove(lost);
    }
}
