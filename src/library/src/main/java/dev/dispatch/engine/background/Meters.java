package dev.dispatch.engine.background;

import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

/** Registers the meters of the engine. An application may lack Micrometer. Tags are pairs of a key and a value. */
public interface Meters {
    Meters NONE = new Meters() {};

    /** The meters of an application; none if it lacks Micrometer or a registry. */
    static Meters of(BeanFactory application) {
        return ClassUtils.isPresent("io.micrometer.core.instrument.MeterRegistry", Meters.class.getClassLoader())
                ? MicrometerMeters.of(application)
                : NONE;
    }

    /** Registers a counter, and returns a function that increments it. */
    default Runnable counter(String name, String description, String... tags) {
        return () -> {};
    }

    /** Registers a timer, and returns a function that records a duration in nanoseconds. */
    default LongConsumer timer(String name, String description, String... tags) {
        return nanos -> {};
    }

    default void gauge(
            String name, String description, @Nullable String unit, Supplier<Number> value, String... tags) {}
}
