package dev.dispatch.engine.shard.common;

import java.time.Duration;

/** The times in the life of a call to a shard, from short to long. They must fit together. */
public final class CallTimes {
    /** An unacknowledged call is repeated after this time, so its third copy comes just after {@link #SILENCE}. */
    public static final Duration REPEAT_AFTER = Duration.ofMillis(1_100);

    /** After one wait of this length, the store counts as away, except with {@code stored}. */
    public static final Duration SILENCE = Duration.ofSeconds(2);

    /** The wait for one answer. Several attempts fit into {@link #TIMEOUT}. */
    public static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

    /** With {@code stored}, a refusal is worse than a wait. So a call waits for most of {@link #TIMEOUT}. */
    public static final Duration SILENCE_IF_STORED = Duration.ofSeconds(6);

    /** When the caller gives up. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** When a shard refuses a late copy of a call: well after {@link #TIMEOUT}. */
    public static final Duration DEADLINE = Duration.ofSeconds(30);

    /** When a shard forgets the id: well after {@link #DEADLINE}, or a late copy would run again. */
    public static final Duration ID_RETENTION = Duration.ofMinutes(2);

    private CallTimes() {}
}
