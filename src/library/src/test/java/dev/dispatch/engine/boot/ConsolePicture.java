package dev.dispatch.engine.boot;

import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.boot.DeviceApplication.Device;
import dev.dispatch.testing.Browser;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.context.ConfigurableApplicationContext;

/** Takes a picture of the console of two instances with some failing workers, for {@code bin/pictures}. */
public final class ConsolePicture {
    /** The charts have a bar for each minute, so this makes four bars. */
    private static final Duration FILL_CHARTS = Duration.ofSeconds(190);

    private ConsolePicture() {}

    /** Takes the file for the picture. */
    public static void main(String[] arguments) throws IOException {
        int port = FreePorts.first();
        try (ConfigurableApplicationContext first = start(port);
                ConfigurableApplicationContext second = start(port)) {
            enlistDevices(DeviceApplication.workers(first, "devices"));
            try (Browser browser = Browser.open(DeviceApplication.port(second))) {
                browser.resize(1200, 850);
                DeviceApplication.logIn(browser, "/workers/devices");
                browser.awaitText("#causes", "No route to");
                Files.write(Path.of(arguments[0]), browser.picture("light"));
            }
        }
        System.exit(0); // a shutdown hook ends the browser
    }

    private static ConfigurableApplicationContext start(int port) {
        return DeviceApplication.builder(port).run("--logging.level.root=error", "--spring.main.banner-mode=off");
    }

    private static void enlistDevices(Workers<Device> devices) {
        devices.enlist("Printer", new Device("", 398));
        devices.enlist("Camera", new Device("10.0.0.11", 411));
        devices.pause("Camera");
        Instant end = Instant.now().truncatedTo(ChronoUnit.MINUTES).plus(FILL_CHARTS);
        AtomicInteger sensors = new AtomicInteger();
        await().forever().pollInterval(Duration.ofMillis(200)).until(() -> {
            int number = sensors.incrementAndGet();
            int network = number % 60 == 0 ? 9 : 0;
            String address = "10.%d.%d.%d".formatted(network, number / 250, number % 250);
            devices.enlist("Sensor " + number, new Device(address, 0));
            return Instant.now().isAfter(end);
        });
    }
}
