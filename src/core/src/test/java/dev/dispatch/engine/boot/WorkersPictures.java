package dev.dispatch.engine.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.boot.DeviceApplication.Device;
import dev.dispatch.testing.Browser;
import dev.dispatch.testing.NeedsBrowser;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Takes pictures of the console of workers, into {@code target/pictures}; {@code workers.png} is the one of the docs. Runs only by
 * {@code bin/test WorkersPictures}.
 */
@NeedsBrowser
class WorkersPictures {
    private static final Path PICTURES = Path.of("target", "pictures");

    @Test
    void consoleShowsFailingWorker() throws IOException {
        try (ConfigurableApplicationContext application = DeviceApplication.start();
                Browser browser = Browser.open(DeviceApplication.port(application))) {
            Workers<Device> devices = DeviceApplication.workers(application, "devices");
            List<String> names = List.of("Camera", "Cash register", "Router", "Thermostat");
            names.forEach(name -> devices.enlist(name, new Device("10.0.0." + (11 + names.indexOf(name)), 411)));
            devices.enlist("Printer", new Device("10.9.0.7", 398));
            browser.resize(1200, 612);
            DeviceApplication.logIn(browser, "/workers/devices");
            devices.pause("Camera");
            browser.awaitText("tbody", "No route");
            browser.awaitText("tbody", "paused");
            assertThat(picture(browser, "workers", "light")).hasSizeLessThan(80_000);
            browser.resize(375, 1150);
            picture(browser, "workers-phone", "dark");

            browser.resize(1200, 670);
            browser.click(".failing a");
            browser.awaitText("#failure", "No route");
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
