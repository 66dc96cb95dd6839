package dev.dispatch.center.store;

import java.time.ZoneId;
import java.util.SimpleTimeZone;
import java.util.TimeZone;

/**
 * A time zone with the rules of another one, and an ID that every PostgreSQL server accepts. The driver starts each
 * session with the ID of the JVM's default zone, and a server that does not know it refuses the session. The store
 * holds milliseconds, so no zone matters to it.
 */
final class AnonymousTimeZone extends SimpleTimeZone {
    /**
     * Of the POSIX syntax, which needs no list of zones. No other zone has it: the JDK treats zones of the same ID as
     * the same.
     */
    private static final String ID = "UTC0";

    private final TimeZone rules;

    private AnonymousTimeZone(TimeZone rules) {
        super(rules.getRawOffset(), ID);
        this.rules = rules;
    }

    /** Hides only the ID of the default zone: all times of this process are shown as before. */
    static void hideDefault() {
        TimeZone zone = TimeZone.getDefault();
        if (!(zone instanceof AnonymousTimeZone)) {
            TimeZone.setDefault(new AnonymousTimeZone(zone));
        }
    }

    @Override
    public ZoneId toZoneId() {
        return rules.toZoneId();
    }

    @Override
    public int getOffset(long date) {
        return rules.getOffset(date);
    }
}
