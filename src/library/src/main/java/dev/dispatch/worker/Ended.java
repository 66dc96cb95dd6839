package dev.dispatch.worker;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A worker that has finished or was terminated; see {@link Workers#findEnded}.
 *
 * @param state the last committed state. A turn that finishes keeps the earlier state if it returns null
 * @param at when the worker ended
 * @param terminated false if the worker has called {@link Turn#finish}. An attempt of a terminated worker may still run
 * @param lastFailure why the latest failed attempt of a scheduled turn failed, even if later attempts succeeded; null
 *     if none has failed
 */
public record Ended<S>(
        String name,
        S state,
        Instant at,
        boolean terminated,
        @Nullable String lastFailure) {}
