package dev.dispatch.bench.workers;

import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The state of a worker.
 *
 * @param answer always 0; it gives the state the four fields that the published figures assume
 * @param dueMicros when the application wants the next turn, since 1970. Lateness counts from here, so a system cannot
 *     hide it by rounding
 */
public record Device(String address, long answer, long checks, long dueMicros) implements Serializable {

    private static final long serialVersionUID = 1;

    static Device of(String name, Instant dueAt) {
        return new Device("http://" + name + ".example", 0, 0, micros(dueAt));
    }

    Device checked(Instant nextAt) {
        return new Device(address, answer, checks + 1, micros(nextAt));
    }

    Instant dueAt() {
        return instant(dueMicros);
    }

    /** Zero if the turn is overdue. */
    Duration untilDue() {
        Duration pause = Duration.between(Instant.now(), dueAt());
        return pause.isNegative() ? Duration.ZERO : pause;
    }

    static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    static long micros(Instant time) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, time);
    }
}
