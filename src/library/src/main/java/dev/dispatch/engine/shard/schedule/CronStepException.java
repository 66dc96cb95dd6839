package dev.dispatch.engine.shard.schedule;

/** Refuses a cron expression with a step that is longer than its field, such as 90 minutes, which would run hourly. */
public final class CronStepException extends IllegalArgumentException {

    CronStepException(String expression, int step, String unit, int fieldSize) {
        super(
                "The cron expression '%s' has a step of %d %s, but that field restarts after %d; for such an interval, use every instead of cron"
                        .formatted(expression, step, unit, fieldSize));
    }
}
