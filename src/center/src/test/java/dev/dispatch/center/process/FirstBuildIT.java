package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/build} in a copy of the project. */
@Nightly
class FirstBuildIT {
    private static final Duration BUILD = Duration.ofMinutes(8);

    private final Path project;

    FirstBuildIT(@TempDir Path parent) {
        project = parent.resolve("Büro Zürich");
    }

    /**
     * The folder has a name that is not ASCII, and HOME and the locale are not set, as in some containers and services.
     */
    @Test
    void buildsAndTrainsOnceAndStopsTrainingWhenInterrupted() throws Exception {
        Files.createDirectory(project);
        String copy = "cp -R --parents .mvn LICENSE mvnw pom.xml bin src/*/pom.xml src/*/src \"$0\"";
        run(0, "sh", "-c", copy, project.toString());

        Path broken = Files.writeString(project.resolve("src/library/src/main/java/Broken.java"), "class {");
        assertThat(run(1, build("-Xmx200m")))
                .contains("Broken.java:[1,6]", "dispatch: the build failed; see target/build.log");
        Files.delete(broken);

        // the jar of this build, to save time
        run(0, "cp", "--parents", "target/dispatch.jar", "src/center/target/dispatch.jar", project.toString());
        assertThat(run(0, build("-Xmx200m"))).contains("dispatch: trained in");
        assertThat(run(0, build("-Xmx200m"))).isEmpty();
        List<Path> trained = archives();
        assertThat(trained).hasSize(1);

        Process interrupted = new ProcessBuilder(build("-Xmx201m")).start();
        await().atMost(BUILD).until(() -> javaBelow(interrupted).findAny().isPresent());
        List<ProcessHandle> training = javaBelow(interrupted).toList();
        interrupted.destroy();
        // less than the rest of the training run would take
        await().atMost(Duration.ofSeconds(10)).until(() -> training.stream().noneMatch(ProcessHandle::isAlive));
        assertThat(interrupted.waitFor()).isEqualTo(143);
        // so the next build trains again
        assertThat(archives()).isEqualTo(trained);

        // too little memory for a center
        assertThat(run(0, build("-Xmx8m")))
                .contains("dispatch: starts take longer, as the training run failed; see target/center/archive-");
        assertThat(run(0, build("-Xmx8m"))).isEmpty();
    }

    private List<Path> archives() throws IOException {
        try (Stream<Path> files = Files.list(project.resolve("target/center"))) {
            return files.filter(file -> file.toString().matches(".*/archive-.*(?<!\\.log)"))
                    .toList();
        }
    }

    static Stream<ProcessHandle> javaBelow(Process script) {
        return script.descendants()
                .filter(each -> each.info().command().orElse("").endsWith("java"));
    }

    private String[] build(String options) {
        List<String> command = new ArrayList<>(List.of("env", "-i", "LANG=C", "PATH=" + System.getenv("PATH")));
        // If HOME is not the user's home directory, Maven needs it to find its settings
        String home = System.getenv("HOME");
        if (home != null && !home.equals(System.getProperty("user.home"))) {
            command.add("HOME=" + home);
        }
        command.addAll(List.of(
                "JAVA_HOME=" + System.getProperty("java.home"),
                "DISPATCH_JAVA_OPTS=-XX:+UseSerialGC " + options,
                project + "/bin/build"));
        return command.toArray(String[]::new);
    }

    /** Waits for the end of a command, which must have this exit status, and returns its output. */
    private static String run(int status, String... command) {
        Answer answer = Answer.of(Map.of(), command);
        assertThat(answer.status()).as(answer.output()).isEqualTo(status);
        return answer.output();
    }
}
