package dev.dispatch.engine.turn.observation;

import io.micrometer.tracing.CurrentTraceContext;
import io.micrometer.tracing.TraceContext;
import io.micrometer.tracing.Tracer;
import java.util.HexFormat;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.function.SingletonSupplier;

/** The traces of an application that has Micrometer Tracing, with any bridge. Baggage is not carried. */
public final class MicrometerTracePropagator implements TracePropagator {
    private static final Pattern TRACEPARENT =
            Pattern.compile("00-(\\p{XDigit}{16}|\\p{XDigit}{32})-(\\p{XDigit}{16})-0([01])");

    private final Supplier<Tracer> tracer;

    public MicrometerTracePropagator(BeanFactory application) {
        tracer = SingletonSupplier.of(
                () -> application.getBeanProvider(Tracer.class).getIfUnique(() -> Tracer.NOOP));
    }

    @Override
    public @Nullable String current() {
        TraceContext context = tracer.get().currentTraceContext().context();
        if (context == null || context.traceId().isEmpty()) {
            return null;
        }
        return "00-" + context.traceId() + "-" + context.spanId()
                + (Boolean.TRUE.equals(context.sampled()) ? "-01" : "-00");
    }

    @Override
    public @Nullable String sampledId() {
        TraceContext context = tracer.get().currentTraceContext().context();
        return context != null
                        && Boolean.TRUE.equals(context.sampled())
                        && context.traceId().chars().allMatch(HexFormat::isHexDigit)
                ? context.traceId()
                : null;
    }

    @Override
    public void continueIn(String trace, Runnable action) {
        Matcher parts = TRACEPARENT.matcher(trace);
        if (!parts.matches()) {
            action.run(); // in a trace of its own
            return;
        }
        TraceContext parent = tracer.get()
                .traceContextBuilder()
                .traceId(parts.group(1))
                .spanId(parts.group(2))
                .sampled(parts.group(3).equals("1"))
                .build();
        CurrentTraceContext.Scope scope = tracer.get().currentTraceContext().newScope(parent);
        try (scope) {
            action.run();
        }
    }
}
