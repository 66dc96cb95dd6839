package dev.dispatch.engine.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.boot.DeviceApplication.Device;
import dev.dispatch.testing.Browser;
import dev.dispatch.testing.NeedsBrowser;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Takes pictures of the console of workers, into {@code target/pictures}; {@code workers.png} is the one of the docs. Runs only by
 * {@code bin/test WorkersPictures}, and takes 20 minutes to fill the charts.
 */
@NeedsBrowser
class WorkersPictures {
    private static final Path PICTURES = Path.of("target", "pictures");

    @Test
    void consoleShowsFailingWorker() throws IOException {
        try (ConfigurableApplicationContext application = DeviceApplication.start();
                Browser browser = Browser.open(DeviceApplication.port(application))) {
            Workers<Device> devices = DeviceApplication.workers(application, "devices");
            devices.enlist("Camera", new Device("10.0.0.11", 411));
            devices.pause("Camera");
            AtomicInteger seconds = new AtomicInteger();
            await().forever().pollInterval(Duration.ofSeconds(1)).until(() -> {
                int number = seconds.incrementAndGet();
                int network = number > 600 && number % 50 == 0 ? 9 : 0;
                String address = "10.%d.%d.%d".formatted(network, number / 250, number % 250);
                devices.enlist("Sensor " + number, new Device(address, 0));
                if (number == 900) {
                    devices.enlist("Printer", new Device("", 398));
                }
                return number == 1_230;
            });
            browser.resize(1200, 800);
            DeviceApplication.logIn(browser, "/workers/devices");
            assertThat(picture(browser, "workers", "light")).hasSizeLessThan(150_000);
            browser.resize(390, 1400);
            picture(browser, "workers-phone", "dark");

            browser.resize(1200, 1000);
            browser.click(".failing a");
            browser.awaitText("#status", "Failing");
            browser.click("[data-action=pause]");
            browser.awaitText("#next-turn", "paused");
            picture(browser, "worker", "dark");
        }
    }

    private static byte[] picture(Browser browser, String name, String theme) throws IOException {
        browser.run("document.documentElement.dataset.theme = '" + theme + "'");
        byte[] picture = browser.picture();
        Files.createDirectories(PICTURES);
        Files.write(PICTURES.resolve(name + ".png"), picture);
        return picture;
    }
}
