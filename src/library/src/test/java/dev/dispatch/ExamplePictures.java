package dev.dispatch;

import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.Browser;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Takes pictures of what {@code bin/example} starts, for {@code bin/pictures}. */
public final class ExamplePictures {
    private static final int PORT = 8081;
    private static final Pattern KILL = Pattern.compile("kill -9 (\\d+)");

    /** The charts have a bar for each minute. */
    private static final Duration FILL_CHARTS = Duration.ofSeconds(150);

    /** After this time, the rates count only turns since the kill. */
    private static final Duration RENEW_RATES = Duration.ofSeconds(20);

    private ExamplePictures() {}

    /** Takes the name of the example, and the folder for the pictures. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder("bin/example", arguments[0]).redirectErrorStream(true);
        command.environment().put("PORT", String.valueOf(PORT));
        Process script = command.start();
        try (Browser browser = Browser.open(PORT)) {
            ProcessHandle third = awaitThirdInstance(script);
            if (arguments[0].equals("billing")) {
                showKind(browser);
                Files.write(Path.of(arguments[1], "workers.png"), browser.picture("light"));
                showOverviewAfterKill(browser, third);
                Files.write(Path.of(arguments[1], "overview.png"), browser.picture("light"));
            } else {
                showSitesAfterKill(browser, third);
                Files.write(Path.of(arguments[1], "page.png"), browser.picture("light"));
            }
        } finally {
            script.toHandle().destroy(); // keeps the pipe open, unlike Process.destroy
            script.waitFor();
        }
        System.exit(0); // a shutdown hook ends the browser
    }

    private static ProcessHandle awaitThirdInstance(Process script) throws IOException {
        BufferedReader output = script.inputReader();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            System.out.println(line);
            Matcher kill = KILL.matcher(line);
            if (kill.find()) {
                return ProcessHandle.of(Long.parseLong(kill.group(1))).orElseThrow();
            }
        }
        throw new IllegalStateException("The example did not start");
    }

    private static void showKind(Browser browser) {
        await().forever().pollDelay(FILL_CHARTS).until(() -> true);
        browser.resize(1200, 780);
        browser.visit("/dispatch/workers/subscriptions");
        browser.awaitText("tbody", "Alice");
    }

    private static void showOverviewAfterKill(Browser browser, ProcessHandle third) {
        browser.show("/dispatch");
        third.destroyForcibly();
        await().forever().pollDelay(RENEW_RATES).until(() -> true);
        browser.awaitText("#left", "No worker is overdue");
    }

    private static void showSitesAfterKill(Browser browser, ProcessHandle third) {
        browser.resize(860, 560);
        browser.visit("/");
        browser.awaitText("tbody tr:last-child", "Status 200");
        third.destroyForcibly();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> Long.valueOf(3).equals(browser.run("return document.querySelectorAll('.down').length")));
    }
}
