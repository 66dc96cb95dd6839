package dev.dispatch.functional.observability;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import io.micrometer.common.KeyValue;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.tracing.ScopedSpan;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Two instances with the observations and meters of Spring Boot, and with OpenTelemetry. */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
class ObservedTurnsTests {
    @RegisterExtension
    static final LoggedWarnings WARNINGS = new LoggedWarnings(Workers.class);

    private record Attempt(String name, String id, Map<String, String> mdc) {}

    private static final Queue<Attempt> ATTEMPTS = new ConcurrentLinkedQueue<>();
    private static final Queue<SpanData> SPANS = new ConcurrentLinkedQueue<>();

    @EnableAutoConfiguration
    static class Application {
        @Bean
        Worker<String> mails() {
            return new Worker<>() {
                @Override
                public String turn(String state, Turn turn) {
                    ATTEMPTS.add(new Attempt(turn.name(), turn.id(), MDC.getCopyOfContextMap()));
                    if (state.equals("down")) {
                        throw new IllegalStateException("Could not send", new ConnectException("refused"));
                    }
                    if (state.equals("new")) {
                        turn.next(Duration.ZERO);
                    }
                    return "sent";
                }

                @Override
                public Schedule schedule(String state) {
                    return Schedule.once();
                }
            };
        }

        @Bean
        Tracer tracer(Environment settings) {
            SpanExporter exporter = mock();
            when(exporter.export(any())).then(call -> {
                SPANS.addAll(call.<Collection<SpanData>>getArgument(0));
                return CompletableResultCode.ofSuccess();
            });
            var provider = SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                    .build();
            return new OtelTracer(
                    provider.get(settings.getRequiredProperty("dispatch.instance-name")),
                    new OtelCurrentTraceContext(),
                    event -> {});
        }

        @Bean
        DefaultTracingObservationHandler tracing(Tracer tracer) {
            return new DefaultTracingObservationHandler(tracer);
        }

        /** Needs the workers, as a handler may by way of other beans. */
        @Bean
        ObservationHandler<Observation.Context> faulty(Workers<String> mails) {
            return new ObservationHandler<>() {
                @Override
                public boolean supportsContext(Observation.Context context) {
                    return true;
                }

                @Override
                public void onStart(Observation.Context context) {
                    failFor("start", context);
                }

                @Override
                public void onStop(Observation.Context context) {
                    failFor("stop", context);
                }

                private void failFor(String name, Observation.Context context) {
                    if (KeyValue.of("worker.name", name).equals(context.getHighCardinalityKeyValue("worker.name"))) {
                        throw new IllegalStateException("No " + name);
                    }
                }
            };
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ConfigurableApplicationContext gotham = start("Gotham");

    private final ConfigurableApplicationContext metropolis = start("Metropolis");

    private final Workers<String> mails = workers(gotham, "mails");
    private final Tracer tracer = gotham.getBean(Tracer.class);

    private ConfigurableApplicationContext start(String city) {
        return dispatch.application(Application.class)
                .run("--dispatch.instance-name=" + city, "--dispatch.workers.mails.retry-after=1h");
    }

    private static List<SpanData> spans(String name, int count) {
        return await().until(
                        () -> SPANS.stream()
                                .filter(span ->
                                        name.equals(span.getAttributes().get(AttributeKey.stringKey("worker.name"))))
                                .toList(),
                        spans -> spans.size() == count);
    }

    private static List<Attempt> attempts(String name) {
        return ATTEMPTS.stream().filter(attempt -> attempt.name().equals(name)).toList();
    }

    @Test
    void onlyTheFirstTurnContinuesTheTraceOfItsEnlistmentAtEachInstance() {
        Set<String> cities = new HashSet<>();
        for (int i = 0; i < 10_000 && (i < 2 || cities.size() < 2); i++) {
            String name = "traced-" + i;
            ScopedSpan request = tracer.startScopedSpan("request");
            if (i % 2 == 0) {
                mails.enlist(name, "new");
            } else {
                mails.put(name, "new");
            }
            request.end();

            List<SpanData> turns = spans(name, 2);

            assertThat(turns.get(0))
                    .returns(request.context().traceId(), SpanData::getTraceId)
                    .returns(request.context().spanId(), SpanData::getParentSpanId);
            assertThat(turns.get(1).getParentSpanContext().isValid()).isFalse();
            cities.add(turns.get(0).getInstrumentationScopeInfo().getName());
        }
        assertThat(cities).containsExactlyInAnyOrder("Gotham", "Metropolis");
    }

    @Test
    void attemptHasASpanATimerAndTheMdc() {
        mails.enlist("Ada", "due");

        SpanData span = spans("Ada", 1).get(0);
        Attempt attempt = attempts("Ada").get(0);

        assertThat(attempt.mdc())
                .containsOnly(
                        entry("worker.kind", "mails"), entry("worker.name", "Ada"), entry("turn.id", attempt.id()));
        assertThat(span.getName()).isEqualTo("turn mails");
        assertThat(span.getAttributes().asMap().values())
                .containsExactlyInAnyOrder("mails", "completed", "Ada", attempt.id());
        await().until(() -> Stream.of(gotham, metropolis)
                .map(each -> each.getBean(MeterRegistry.class)
                        .find("dispatch.turn")
                        .tags("kind", "mails", "outcome", "completed")
                        .timer())
                .anyMatch(timer -> timer != null && timer.count() > 0));
    }

    @Test
    void failureShowsItsCauseInSpanStatusAndLog(CapturedOutput output) {
        Queue<String> contexts = new ConcurrentLinkedQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent line) {
                contexts.add(line.getMDCPropertyMap().get("worker.name") + " "
                        + Span.current().getSpanContext().getTraceId());
            }
        };
        appender.start();
        var logger = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(Workers.class);
        logger.addAppender(appender);
        mails.enlist("Bob", "down");
        String failure = "IllegalStateException: Could not send; caused by ConnectException: refused";

        SpanData span = spans("Bob", 1).get(0);
        logger.detachAppender(appender);

        assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
        assertThat(span.getAttributes().asMap().values()).contains("failed");
        await().until(() -> failure.equals(mails.find("Bob").orElseThrow().lastFailure()));
        assertThat(output)
                .contains("A turn of Bob (mails) failed: " + failure, "Caused by: java.net.ConnectException: refused");
        assertThat(contexts).contains("Bob " + span.getTraceId());
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "stop"})
    void faultyHandlerNeitherPreventsNorRepeatsATurn(String name, CapturedOutput output) {
        mails.enlist(name, "due");

        await().until(() ->
                mails.find(name).filter(mail -> mail.state().equals("due")).isEmpty());

        assertThat(attempts(name)).hasSize(1);
        assertThat(output).contains("A turn of %s (mails) could not be observed".formatted(name));
    }
}
