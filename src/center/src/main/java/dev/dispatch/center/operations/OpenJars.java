package dev.dispatch.center.operations;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarFile;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;
import org.thymeleaf.spring6.SpringTemplateEngine;

/** Keeps the jars of a running center open, because a build may replace them and a clean delete them. */
@Component
record OpenJars(SpringTemplateEngine templates) {
    /** The second one is in the classes of the jar that {@code java -jar} starts, which have no manifest. */
    private static final List<String> FILES = List.of(JarFile.MANIFEST_NAME, "dispatch/application.yaml");

    @EventListener(ApplicationStartedEvent.class)
    void open() throws IOException {
        // Searches the jars, and would otherwise do so when the first page is opened
        var _ = templates.getConfiguration();
        for (String name : FILES) {
            for (URL file : Collections.list(OpenJars.class.getClassLoader().getResources(name))) {
                if (file.openConnection() instanceof JarURLConnection jar) {
                    jar.getJarFile(); // stays open in the cache for later connections
                }
            }
        }
    }
}
