package dev.dispatch.starter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** Maven with a local repository of its own, which shares everything but Dispatch with the real one. */
record Maven(Path repository) {
    static final String VERSION = System.getProperty("dispatch.version");

    static Maven withoutDispatch(Path repository) throws IOException {
        Path real = Path.of(System.getProperty("localRepository"));
        linkAllBut("dev", real, repository);
        linkAllBut("dispatch", Files.createDirectories(real.resolve("dev")), repository.resolve("dev"));
        return new Maven(repository);
    }

    /** Its repository has the poms and jars that users would get from the running build. */
    static Maven withThisBuild(Path repository) throws IOException {
        Maven maven = withoutDispatch(repository);
        maven.install("dispatch-parent", "pom", Path.of("pom.xml"));
        maven.install("dispatch-core", "pom", Path.of("src/library/pom.xml"));
        maven.install("dispatch-core", "jar", Path.of("src/library/target/dispatch-core-%s.jar".formatted(VERSION)));
        maven.install("dispatch-spring-boot-starter", "pom", Path.of("src/starter/pom.xml"));
        maven.install("dispatch-spring-boot-starter", "jar", Host.JAR);
        return maven;
    }

    /** Copies an example into a folder, and builds the copy with the running build. Also runs its tests. */
    static void packageExample(String name, Path folder) throws IOException, InterruptedException {
        Path copy = folder.resolve(name);
        FileSystemUtils.copyRecursively(Path.of("examples", name, "src"), copy.resolve("src"));
        Files.copy(Path.of("examples", name, "pom.xml"), copy.resolve("pom.xml"));
        withThisBuild(folder.resolve("repository")).run(copy, "package");
    }

    private static void linkAllBut(String name, Path real, Path folder) throws IOException {
        Files.createDirectories(folder);
        try (Stream<Path> entries = Files.list(real)) {
            for (Path entry : entries.filter(each -> !each.endsWith(name)).toList()) {
                Files.createSymbolicLink(folder.resolve(entry.getFileName()), entry);
            }
        }
    }

    /** Puts a file of Dispatch into the repository, as its pom or its jar. */
    private void install(String artifact, String type, Path file) throws IOException {
        Path folder = Files.createDirectories(repository.resolve(Path.of("dev/dispatch", artifact, VERSION)));
        Files.copy(file, folder.resolve("%s-%s.%s".formatted(artifact, VERSION, type)));
    }

    void run(Path project, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "MAVEN_OPTS=-XX:TieredStopAtLevel=1",
                Path.of("mvnw").toAbsolutePath().toString(),
                "-B",
                "-q",
                "-Dmaven.repo.local=" + repository));
        command.addAll(List.of(arguments));
        Program.start(project, command).awaitExit(0);
    }
}
