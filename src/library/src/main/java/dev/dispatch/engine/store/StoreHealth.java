package dev.dispatch.engine.store;

import java.util.Objects;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Describes a store in the terms of Spring Boot's health, which an application may lack. */
public final class StoreHealth {
    /**
     * A status of its own, because DOWN or OUT_OF_SERVICE would become the health of the whole process, and a restart
     * could lose workers.
     */
    public static final Status AT_RISK = new Status("AT_RISK");

    private StoreHealth() {}

    /** Adds the status and the details of a store. */
    public static Health of(StoreStatus status, Health.Builder health) {
        return health.status(status.isSafe() ? Status.UP : AT_RISK)
                .withDetail("unsaved", status.unsaved())
                .withDetail("oldestUnsavedSeconds", status.oldestUnsaved().toSeconds())
                .withDetail("rejected", status.rejected())
                .withDetail("failure", Objects.requireNonNullElse(status.failure(), "none"))
                .build();
    }
}
