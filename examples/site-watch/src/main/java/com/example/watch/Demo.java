package com.example.watch;

import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/**
 * Sample sites for {@code bin/example}: each instance adds its own pages, so the others report it when it is killed.
 * Delete this class in your copy.
 */
@Component
@Profile("demo")
class Demo implements ApplicationRunner {
    private static final Map<String, String> PAGES = Map.of(
            "home", "/",
            "liveness", "/actuator/health/liveness",
            "readiness", "/actuator/health/readiness");

    private final SiteService sites;
    private final int port;

    Demo(SiteService sites, @Value("${server.port:8080}") int port) {
        this.sites = sites;
        this.port = port;
    }

    @Override
    public void run(ApplicationArguments arguments) {
        PAGES.forEach((page, path) -> sites.watch("Port " + port + " " + page, "http://127.0.0.1:" + port + path));
    }
}
