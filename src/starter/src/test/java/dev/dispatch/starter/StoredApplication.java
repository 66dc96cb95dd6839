package dev.dispatch.starter;

import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.web.client.RestClient;

/**
 * An application with its own PostgreSQL database, which a test starts again and again. Closing kills its processes.
 */
final class StoredApplication implements AutoCloseable {
    private final int httpPort = FreePorts.first();
    private final List<Program> programs = new ArrayList<>();
    private final Path folder;
    private final String classPath;
    private final String mainClass;
    private final String database;

    StoredApplication(Path folder, String classPath, String mainClass) {
        this(folder, classPath, mainClass, PostgresqlServer.shared());
    }

    StoredApplication(Path folder, String classPath, String mainClass, PostgresqlServer server) {
        this.folder = folder;
        this.classPath = classPath;
        this.mainClass = mainClass;
        this.database = server.createDatabase();
    }

    /** Returns when the application has started. Its runners may still run. */
    Program start(String... more) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "-cp",
                classPath,
                mainClass,
                "--server.address=127.0.0.1",
                "--server.port=" + httpPort,
                "--spring.datasource.url=" + database,
                "--spring.datasource.username=" + PostgresqlServer.USER,
                "--spring.datasource.password=" + PostgresqlServer.PASSWORD,
                "--dispatch.bind-address=127.0.0.1",
                "--dispatch.cluster.port=" + (httpPort + 1)));
        arguments.addAll(List.of(more));
        Program program = Program.java(folder, arguments);
        programs.add(program);
        program.awaitOutput("Started " + mainClass.substring(mainClass.lastIndexOf('.') + 1));
        return program;
    }

    RestClient http() {
        return RestClient.create("http://127.0.0.1:" + httpPort);
    }

    JdbcTemplate jdbc() {
        return new JdbcTemplate(
                new DriverManagerDataSource(database, PostgresqlServer.USER, PostgresqlServer.PASSWORD));
    }

    @Override
    public void close() {
        programs.forEach(Program::close);
    }
}
