package dev.dispatch.center.process;

import static dev.dispatch.center.process.FileServer.Fault.THROTTLE;
import static dev.dispatch.center.process.FileServer.Fault.TRUNCATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy of {@code mvnw} that pins a fake Maven. Each test chooses the programs on its PATH. */
@Nightly
class MavenWrapperTests {
    private final Path folder;
    private final FileServer server;

    MavenWrapperTests(@TempDir Path parent) throws IOException {
        folder = parent.resolve("my project");
        server = new FileServer(folder);
    }

    @BeforeEach
    void copyTheWrapper() throws IOException {
        script("apache-maven-0/bin/mvn", "echo pinned \"$@\"");
        script("bin/sleep", "true");
        install("dirname", "gzip", "mkdir", "mktemp", "mv", "rm", "sed", "sha256sum", "tar", "tr");
        String copy = """
                cp -R mvnw .mvn "$0"
                cd "$0"
                tar -czf maven.tar.gz apache-maven-0
                printf 'distributionUrl=%s\\ndistributionSha256Sum=%.64s\\n' "$1" "$(sha256sum maven.tar.gz)" \\
                  >.mvn/wrapper/maven-wrapper.properties
                """;
        assertThat(Answer.of(Map.of(), "sh", "-ec", copy, folder.toString(), server.url() + "maven.tar.gz"))
                .isEqualTo(new Answer(0, ""));
    }

    @AfterEach
    void stopTheServer() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"java", "curl", "wget"})
    void throttledDownloadIsRetriedAndThenKept(String program) throws IOException {
        install(program);
        server.failNext(THROTTLE, TRUNCATE);

        assertThat(mvnw(0)).contains("; retrying in 1 s").endsWith("pinned verify\n");

        server.failNext(THROTTLE);
        assertThat(mvnw(0)).isEqualTo("pinned verify\n");
    }

    @Test
    void javaHomeIsEnough() {
        assertThat(mvnw(0, "JAVA_HOME=" + System.getProperty("java.home"))).isEqualTo("pinned verify\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"curl", "wget"})
    void downloadUsesTheProxyOfTheEnvironment(String program) throws IOException {
        install("java", program);

        try (FileServer empty = new FileServer(folder.resolve("empty"))) {
            assertThat(mvnw(0, "http_proxy=" + server.url(), "MVNW_DISTRIBUTION_URL=" + empty.url() + "maven.tar.gz"))
                    .isEqualTo("pinned verify\n");
        }
    }

    @Test
    void installedMavenRunsWithoutRetries() throws IOException {
        install("java");
        script("bin/mvn", "echo Apache Maven 3.10.0 \"$@\"");
        Files.delete(folder.resolve("maven.tar.gz"));

        assertThat(mvnw(0)).doesNotContain("retrying").endsWith("Apache Maven 3.10.0 verify\n");
    }

    @Test
    void retriesEndWithTheReason() throws IOException {
        install("curl");
        Files.delete(folder.resolve("maven.tar.gz"));

        assertThat(mvnw(1).lines()).hasSize(7).last().asString().contains("404", "no Maven 3.10 or newer is installed");
        assertThat(folder.resolve(".m2/wrapper/dists")).isEmptyDirectory();
    }

    @Test
    void archiveWithAnotherChecksumIsRefused() throws IOException {
        install("java");
        Files.writeString(folder.resolve("maven.tar.gz"), "another");

        assertThat(mvnw(1)).startsWith("mvnw: refused").hasLineCount(1);
        assertThat(folder.resolve(".m2/wrapper/dists")).isEmptyDirectory();
    }

    private void install(String... programs) throws IOException {
        for (String program : programs) {
            Answer found = Answer.of(Map.of(), "sh", "-c", "command -v " + program);
            assumeTrue(found.status() == 0, "Needs " + program + " on the PATH");
            script("bin/" + program, "exec '%s' \"$@\"".formatted(found.output().strip()));
        }
    }

    private void script(String name, String command) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + command + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    /** Runs the wrapper, which must end with this exit status, and returns its output. */
    private String mvnw(int status, String... variables) {
        List<String> command = new ArrayList<>(List.of("env", "-i", "HOME=" + folder, "PATH=" + folder + "/bin"));
        command.addAll(List.of(variables));
        command.addAll(List.of(folder + "/mvnw", "verify"));
        Answer answer = Answer.of(Map.of(), command.toArray(String[]::new));
        assertThat(answer.status()).as(answer.output()).isEqualTo(status);
        return answer.output();
    }
}
