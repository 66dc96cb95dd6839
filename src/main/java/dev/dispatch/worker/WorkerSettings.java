package dev.dispatch.worker;

import dev.dispatch.settings.StartRefusedException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.unit.DataSize;

/**
 * The settings of a kind, {@code dispatch.workers.<kind>.*}. They can differ between instances.
 *
 * @param limit how many turns run at once at an instance
 * @param timeout after which a turn is interrupted, and counts as failed
 * @param retryAfter the pause after the first failed attempt; each further one is twice as long
 * @param maxRetryAfter the longest pause
 * @param maxState the largest state
 * @param virtualThreads whether turns run on virtual threads, for kinds that only wait; needs Java 21
 * @param awaitStore whether a turn begins only when the store has the state before it
 */
record WorkerSettings(
        @DefaultValue("256") int limit,

        @DefaultValue("1m") @DurationUnit(ChronoUnit.SECONDS)
        Duration timeout,

        @DefaultValue("1s") @DurationUnit(ChronoUnit.SECONDS)
        Duration retryAfter,

        @DefaultValue("1h") @DurationUnit(ChronoUnit.SECONDS)
        Duration maxRetryAfter,

        @DefaultValue("64KB") DataSize maxState,
        @DefaultValue("false") boolean virtualThreads,
        @DefaultValue("false") boolean awaitStore) {
    /** Reads the settings of a kind, and refuses the start if one is unknown or not positive. */
    static WorkerSettings of(Binder settings, String kind) {
        String prefix =
                ConfigurationPropertyName.adapt("dispatch.workers." + kind, '.').toString();
        WorkerSettings bound = settings.bindOrCreate(
                prefix,
                Bindable.of(WorkerSettings.class),
                new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter()));
        Map.of(
                        "limit", (long) bound.limit,
                        "timeout", bound.timeout.toMillis(),
                        "retry-after", bound.retryAfter.toMillis(),
                        "max-retry-after", bound.maxRetryAfter.toMillis(),
                        "max-state", bound.maxState.toBytes())
                .forEach((name, value) -> {
                    if (value < 1) {
                        String setting = prefix + "." + name;
                        throw new StartRefusedException("%s=%s: must be positive"
                                .formatted(
                                        setting,
                                        settings.bind(setting, String.class).get()));
                    }
                });
        return bound;
    }

    /** The pause after so many failed attempts. */
    long retryMillis(int failedAttempts) {
        double pause = (double) retryAfter.toMillis() * Math.pow(2, failedAttempts - 1.0);
        return (long) Math.min(pause, (double) maxRetryAfter.toMillis());
    }
}
