package dev.dispatch.center.cluster;

import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.springframework.test.util.ReflectionTestUtils;

/** Makes a center forget a lost one now, instead of after a minute. */
public final class ForgottenCenters {
    private ForgottenCenters() {}

    public static void forget(Centers centers, UUID lost) {
        ((Map<?, ?>) Objects.requireNonNull(ReflectionTestUtils.getField(centers, "announced"))).remove(lost);
    }
}
