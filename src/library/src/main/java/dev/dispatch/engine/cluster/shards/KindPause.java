package dev.dispatch.engine.cluster.shards;

import java.time.Instant;

/**
 * The latest decision of an operator to pause or resume a whole kind.
 *
 * @param user empty if that is unknown
 */
public record KindPause(String kind, String user, Instant at, boolean isResumed) {}
