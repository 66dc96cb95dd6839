package dev.dispatch.bench.footprint;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A web application with one route that uses its database. */
@EnableAutoConfiguration
@RestController
public class PlainApplication {

    private final JdbcClient database;

    PlainApplication(JdbcClient database) {
        this.database = database;
    }

    /** Starts the application. The arguments may add {@link Counters} to {@code spring.main.sources}. */
    public static void main(String[] arguments) {
        SpringApplication.run(PlainApplication.class, arguments);
    }

    @GetMapping("/")
    String version() {
        return database.sql("SELECT version()").query(String.class).single();
    }
}
