package dev.dispatch.engine.boot;

import dev.dispatch.engine.call.KindClient;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.testing.Browser;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletResponse;
import java.net.ConnectException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.util.Assert;

/**
 * A web application with workers and settings that could break their console: Spring Security's defaults, a context path, a servlet path, a
 * content security policy and its own JSON format.
 */
@EnableAutoConfiguration
public class DeviceApplication {
    public static final String CONSOLE = "/shop/mvc/dispatch";

    /** Turns fail while the address is empty or in 10.9.0.0/16. */
    public record Device(String address, long pollCount) {}

    /** Turns ignore interrupts, and end when {@link #printed} is complete. */
    public record Report(int pages) {}

    public final CompletableFuture<Boolean> printed = new CompletableFuture<>();

    public static ConfigurableApplicationContext start(String... arguments) {
        return builder(FreePorts.first()).run(arguments);
    }

    /** An instance of the cluster that begins at this port. */
    public static SpringApplicationBuilder builder(int port) {
        return new SpringApplicationBuilder(DeviceApplication.class)
                .registerShutdownHook(false)
                .properties(
                        "spring.config.name=none",
                        "dispatch.cluster.name=devices-" + port,
                        "dispatch.cluster.port=" + port,
                        "dispatch.cluster.members=127.0.0.1:" + port,
                        "dispatch.workers.devices.retry-after=20s",
                        "dispatch.workers.reports.timeout=100ms",
                        "dispatch.workers.reports.limit=1",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.servlet.context-path=/shop",
                        "spring.mvc.servlet.path=/mvc",
                        "server.servlet.register-default-servlet=true", // for /login, which is outside of that path
                        "spring.jackson.property-naming-strategy=SNAKE_CASE",
                        "spring.jackson.datatype.datetime.write-dates-as-timestamps=true",
                        "spring.security.user.password=secret",
                        "spring.security.user.roles=DISPATCH",
                        "springdoc.api-docs.enabled=false");
    }

    public static int port(ConfigurableApplicationContext application) {
        return application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    @SuppressWarnings("unchecked") // the name of a bean says its kind
    public static <S> Workers<S> workers(ApplicationContext application, String kind) {
        return application.getBean(kind + "Workers", Workers.class);
    }

    public static void terminateAll(ApplicationContext application) {
        for (KindClient<?> kind :
                application.getBean(WorkerEngine.class).kinds().values()) {
            if (!kind.kind().isRecurring()) {
                kind.rosters().terminate(UUID.randomUUID(), WorkerSelection.matching(""), System.currentTimeMillis());
            }
        }
    }

    /** Opens a page of the console by way of the login form. */
    public static void logIn(Browser browser, String path) {
        browser.visit(CONSOLE + path);
        browser.find("#username").sendKeys("user");
        browser.find("#password").sendKeys("secret");
        browser.click("button[type=submit]");
        browser.awaitLive();
    }

    @Bean
    Worker<Device> devices() {
        return new Worker<>() {
            @Override
            public Device turn(Device device, Turn turn) throws ConnectException {
                Assert.state(!device.address().isEmpty(), "The device has no address");
                if (device.address().startsWith("10.9.")) {
                    throw new ConnectException("No route to " + device.address());
                }
                return new Device(device.address(), device.pollCount() + 1);
            }

            @Override
            public Schedule schedule(Device device) {
                return Schedule.every(Duration.ofMinutes(10));
            }
        };
    }

    @Bean
    Worker<Report> reports() {
        return (report, turn) -> printed.join() ? new Report(report.pages() + 1) : report;
    }

    @Bean
    Filter contentSecurityPolicy() {
        return (request, response, chain) -> {
            ((HttpServletResponse) response).setHeader("Content-Security-Policy", "default-src 'self'");
            chain.doFilter(request, response);
        };
    }
}
