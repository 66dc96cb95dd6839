package dev.dispatch.engine.background;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/** The only class of the engine that needs Micrometer. */
public record MicrometerMeters(MeterRegistry registry) implements Meters {
    /** Those of an application; none if it has no registry. */
    static Meters of(BeanFactory application) {
        MeterRegistry registry =
                application.getBeanProvider(MeterRegistry.class).getIfAvailable();
        return registry == null ? NONE : new MicrometerMeters(registry);
    }

    @Override
    public Runnable counter(String name, String description, String... tags) {
        return Counter.builder(name).description(description).tags(tags).register(registry)::increment;
    }

    @Override
    public LongConsumer timer(String name, String description, String... tags) {
        Timer timer = Timer.builder(name).description(description).tags(tags).register(registry);
        return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void gauge(String name, String description, @Nullable String unit, Supplier<Number> value, String... tags) {
        Gauge.builder(name, value)
                .description(description)
                .baseUnit(unit)
                .tags(tags)
                .register(registry);
    }
}
