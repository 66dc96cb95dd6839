package dev.dispatch.engine.turn.recurring;

import dev.dispatch.settings.UnitCheck;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Schedule;
import java.time.DateTimeException;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;

/** Reads the schedule from a {@link Recurring} annotation. */
final class JobSchedule {
    private static final String DISABLED = "-";

    private JobSchedule() {}

    /** Returns null if the job is disabled. Refuses the start if a value is invalid. */
    static @Nullable Schedule of(RecurringMethod job, Environment settings) {
        String every = job.resolve(settings, job.annotation().every());
        String cron = job.resolve(settings, job.annotation().cron());
        String zone = job.resolve(settings, job.annotation().zone());
        if (every.isEmpty() == cron.isEmpty()) {
            throw job.refusal("set either every or cron; the value \"-\" disables the job");
        }
        if (!zone.isEmpty() && job.annotation().cron().isEmpty()) {
            throw job.refusal("zone applies only to cron; remove it");
        }
        if (every.equals(DISABLED) || cron.equals(DISABLED)) {
            return null;
        }
        return cron.isEmpty() ? every(job, every) : cron(job, cron, zone);
    }

    private static Schedule every(RecurringMethod job, String interval) {
        String problem = UnitCheck.findProblem(interval);
        if (problem != null) {
            throw job.refusal("every = \"%s\" %s".formatted(interval, problem));
        }
        try {
            return Schedule.every(DurationStyle.detectAndParse(interval));
        } catch (IllegalArgumentException e) {
            throw job.refusal("every = \"%s\" must be at least 1ms and have a unit, such as 30s, 10m or PT1H30M"
                    .formatted(interval));
        }
    }

    private static Schedule cron(RecurringMethod job, String expression, String zone) {
        try {
            return Schedule.cron(
                    expression, zone.isEmpty() ? ZoneId.systemDefault() : ZoneId.of(zone, ZoneId.SHORT_IDS));
        } catch (DateTimeException e) {
            throw job.refusal("zone = \"%s\" must be a time zone such as Europe/Berlin or UTC".formatted(zone));
        } catch (IllegalArgumentException e) {
            throw job.refusal(String.valueOf(e.getMessage()));
        }
    }
}
