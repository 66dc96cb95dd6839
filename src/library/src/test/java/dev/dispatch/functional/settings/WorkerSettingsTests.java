package dev.dispatch.functional.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.engine.spring.UnstartedApplication;
import dev.dispatch.engine.turn.limits.RetryBackoff;
import dev.dispatch.engine.turn.settings.WorkerSettings;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** A setting of a kind applies, or a line says that it does not. */
@ExtendWith(OutputCaptureExtension.class)
class WorkerSettingsTests {
    static class MoreKinds {
        @Bean
        Worker<String> deviceWorker() {
            return (state, turn) -> state;
        }

        @Bean
        @Kind("invoices")
        Worker<String> billingWorker() {
            return (state, turn) -> state;
        }

        @Bean("mail-sender")
        Worker<String> mailSender() {
            return (state, turn) -> state;
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @ParameterizedTest
    @CsvSource({
        "deviceWorker, dispatch.workers.deviceWorker.retry-after",
        "deviceWorker, dispatch.workers.device-worker.retryAfter",
        "deviceWorker, DISPATCH_WORKERS_DEVICEWORKER_RETRYAFTER",
        "deviceWorker, DISPATCH_WORKERS_DEVICEWORKER_RETRY_AFTER",
        "deviceWorker, DISPATCH_WORKERS_DEVICE_WORKER_RETRY_AFTER",
        "mail-sender, dispatch.workers.mail-sender.retry_after",
        "mail-sender, DISPATCH_WORKERS_MAILSENDER_RETRYAFTER",
        "mail-sender, DISPATCH_WORKERS_MAIL_SENDER_RETRY_AFTER"
    })
    void relaxedNameAppliesWithoutWarning(String kind, String name, CapturedOutput output) {
        try (ConfigurableApplicationContext application = start(name, "7s")) {
            assertThat(UnstartedApplication.settings(application, kind).retryAfter())
                    .hasSeconds(7);
        }
        assertThat(warnings(output)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dispatch.workers.devcies.limit       | dispatch.workers.devices.limit
            dispatch.workers.device.limit        | dispatch.workers.devices.limit
            dispatch.worker.devices.limit        | dispatch.workers.devices.limit
            dispatch.recurring.devices.timeout   | dispatch.workers.devices.timeout
            dispatch.workers.billingWorker.limit | dispatch.workers.invoices.limit
            dispatch.workers.limit               | dispatch.workers.mail-sender.limit
            DISPATCH_WORKERS_DEVCIES_LIMIT       | DISPATCH_WORKERS_DEVICES_LIMIT
            DISPATCH_WORKERS_DEVICES_TIMEOIT     | DISPATCH_WORKERS_DEVICES_TIMEOUT
            DISPATCH_WORKERS_DEVICES_LIMT        | DISPATCH_WORKERS_DEVICES_LIMIT
            """)
    void nearMissIsRefusedWithTheRightName(String name, String right) {
        assertThatThrownBy(() -> start(name, "7"))
                .hasMessageStartingWith(name + ": is probably mistyped; rename it to ")
                .hasMessageContaining(right + ". If it is for a kind");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dispatch.workers.orders.limit",
                "dispatch.workers.devices2.limit",
                "DISPATCH_WORKERS_DEVICES_EU_LIMIT",
                "DISPATCH_WORKERS_SERVICE_HOST"
            })
    void settingOfAnAbsentKindIsNamedWithTheKinds(String name, CapturedOutput output) {
        start(name, "7").close();

        assertThat(warnings(output))
                .singleElement()
                .asString()
                .endsWith(
                        name
                                + " has no effect; the kinds of this application are: deviceWorker, devices, invoices, mail-sender");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dispatch.cluster.nmae", "dispatch.pasword", "dispatch.store", "dispatch.web.enable"})
    void mistypedSettingIsNamedWithoutItsValue(String name, CapturedOutput output) {
        start(name, "sesame").close();

        assertThat(warnings(output))
                .singleElement()
                .asString()
                .contains(name)
                .endsWith("Dispatch has no such setting")
                .doesNotContain("sesame");
    }

    @ParameterizedTest
    @CsvSource({
        "dispatch.cluster.members[0], 127.0.0.1",
        "dispatch.cluster.minimumInstances, 2",
        "dispatch.web.enabled, false",
        "dispatch.workers, ''",
        "DISPATCH_RECURRING_KIND, jobs",
        "DISPATCH_WORKER_PORT, 80",
        "DISPATCH_JAVA_OPTS, -Xmx1g"
    })
    void otherSettingsGetNoWarning(String name, String value, CapturedOutput output) {
        start(name, value).close();

        assertThat(warnings(output)).isEmpty();
    }

    @Test
    void onlyVariablesWithTheEnvironmentPrefixAreNamed(CapturedOutput output) {
        Map<String, Object> variables = Map.of(
                "SHOP_DISPATCH_WORKERS_DEVICES_LIMIT", "7",
                "SHOP_DISPATCH_WORKERS_ORDERS_LIMIT", "7",
                "DISPATCH_WORKERS_OTHERS_LIMIT", "7");

        try (ConfigurableApplicationContext application = UnstartedApplication.in(dispatch, variables)
                .environmentPrefix("shop")
                .run()) {
            assertThat(UnstartedApplication.settings(application, "devices").limit())
                    .isEqualTo(7);
        }
        assertThat(warnings(output)).singleElement().asString().contains("SHOP_DISPATCH_WORKERS_ORDERS_LIMIT");
    }

    @Test
    void mistypedArgumentOfAKindIsRefused() {
        assertThatThrownBy(() -> start("dispatch.workers.devices.timout", "5s"))
                .hasMessage("dispatch.workers.devices.timout: is unknown; a kind has limit, rate, timeout, "
                        + "retry-after, max-retry-after, max-state, virtual-threads, await-store, keep-ended, "
                        + "max-attempts, max-messages, keep-keys");
    }

    @ParameterizedTest
    @ValueSource(strings = {"9999999999999d", "9223372036854775807ms", "200000d"})
    void hugeValuesAreCappedBelowAnOverflow(String duration) {
        Map<String, String> values = Map.of(
                "limit", "" + Integer.MAX_VALUE,
                "timeout", duration,
                "retry-after", duration,
                "max-retry-after", duration);

        WorkerSettings settings = WorkerSettings.of(values);

        Duration century = Duration.ofDays(36_500);
        assertThat(settings.limit()).isEqualTo(1_000_000_000);
        assertThat(settings.timeout()).isEqualTo(century);
        assertThat(RetryBackoff.delayMillis(settings, 1)).isEqualTo(century.toMillis());
        assertThat(RetryBackoff.delayMillis(settings, Integer.MAX_VALUE)).isEqualTo(century.toMillis());
    }

    /** Starts with one variable or argument. */
    private ConfigurableApplicationContext start(String name, String value) {
        boolean isVariable = name.startsWith("DISPATCH");
        SpringApplicationBuilder application = UnstartedApplication.in(
                        dispatch, isVariable ? Map.of(name, value) : Map.of())
                .sources(MoreKinds.class);
        return isVariable ? application.run() : application.run("--" + name + "=" + value);
    }

    private static List<String> warnings(CapturedOutput output) {
        return output.getAll()
                .lines()
                .filter(line -> line.contains(" has no effect"))
                .toList();
    }
}
