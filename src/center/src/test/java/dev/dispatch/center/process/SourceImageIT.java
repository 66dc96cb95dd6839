package dev.dispatch.center.process;

import static dev.dispatch.center.process.FileServer.Fault.THROTTLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The default target of the Dockerfile, which {@code docker compose up} builds. The build downloads Maven and the
 * libraries from the local repository of this machine.
 */
@Nightly
class SourceImageIT {
    private static final String IMAGE = "dispatch:sources";
    private static final Path PIN = Path.of(".mvn/wrapper/maven-wrapper.properties");

    @Test
    void imageBuildsWithAJdkAloneAndBecomesHealthy(@TempDir Path copy) throws IOException {
        Path repository = Path.of(System.getProperty("localRepository"));
        String version = Files.readString(PIN).replaceFirst("(?s).*apache-maven-(.+)-bin.*", "$1");
        String maven = "org/apache/maven/apache-maven/%1$s/apache-maven-%1$s-bin.tar.gz".formatted(version);
        assumeTrue(CenterImage.hasEngine(), CenterImage.NEEDS_ENGINE);
        assumeTrue(Files.exists(repository.resolve(maven)), "Needs the archive of Maven: run .ci/install --nightly");
        assertThat(run("docker run --rm --network none eclipse-temurin:25-jdk ls /usr/bin /usr/local/bin")
                        .lines())
                .doesNotContain("curl", "wget", "mvn");

        run("cp -R --parents .dockerignore .mvn Dockerfile LICENSE bin deploy mvnw pom.xml src/*/pom.xml src/*/src "
                + copy);
        try (FileServer server = new FileServer(repository)) {
            redirectDownloads(copy, server.url(), maven);
            server.failNext(THROTTLE);
            assertThat(run("docker build --network host --progress plain --tag " + IMAGE + " " + copy))
                    .contains("retrying in 1 s");
        }

        assertThat(run("docker run --rm --network none --entrypoint cat " + IMAGE + " LICENSE THIRD-PARTY.txt"))
                .contains(Files.readString(Path.of("LICENSE")).strip(), "com.hazelcast:hazelcast:");
        assertCacheHasNoMachineCode();
        assertCenterBecomesHealthy();
    }

    private static void redirectDownloads(Path project, String url, String maven) throws IOException {
        Files.writeString(project.resolve(PIN), Files.readString(PIN).replaceFirst("https://.*", url + maven));
        Files.writeString(project.resolve(".mvn/maven.config"), "--settings=.mvn/settings.xml");
        Files.writeString(project.resolve(".mvn/settings.xml"), """
                <settings>
                  <mirrors><mirror><id>test</id><mirrorOf>*</mirrorOf><url>%s</url></mirror></mirrors>
                </settings>
                """.formatted(url));
    }

    /** Machine code of the builder can crash on another processor. */
    private static void assertCacheHasNoMachineCode() {
        String options = " @java.options -XX:AOTMode=on -XX:AOTCache=dispatch.aot -XX:+AOTAdapterCaching"
                + " -Xlog:aot+codecache+init -cp dispatch.jar -version";
        assertThat(run("docker run --rm --network none --entrypoint java " + IMAGE + options))
                .contains("AOT Code Cache is empty");
    }

    private static void assertCenterBecomesHealthy() {
        String container = run("docker run --detach --network none --env DISPATCH_BIND_ADDRESS=127.0.0.1 " + IMAGE);
        try {
            await().atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(
                            () -> assertThat(run("docker inspect --format {{.State.Health.Status}} " + container))
                                    .as(() -> run("docker logs " + container))
                                    .isEqualTo("healthy"));
        } finally {
            run("docker rm --force " + container);
        }
    }

    private static String run(String command) {
        Answer answer = Answer.of(Map.of(), "sh", "-c", command);
        assertThat(answer.status()).as(answer.output()).isZero();
        return answer.output().strip();
    }
}
