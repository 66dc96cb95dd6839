package dev.dispatch.engine.shard.worker;

/** The type of a schedule. Its code is stored, in the lowest bits of the schedule's fingerprint. */
public enum ScheduleType {
    ONCE(1),
    NEVER(2),
    AT(3),
    EVERY(4),
    CRON(5);

    public static final int BITS = 3;

    private final int code;

    ScheduleType(int code) {
        this.code = code;
    }

    /** The fingerprint of the schedule of this type that has this value. */
    public long fingerprint(long value) {
        return value << BITS | code;
    }

    public boolean isTypeOf(long fingerprint) {
        return (fingerprint & ((1 << BITS) - 1)) == code;
    }
}
