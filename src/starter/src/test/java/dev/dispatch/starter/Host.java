package dev.dispatch.starter;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.SpringBootVersion;

/** The dependencies of an application to which a team adds Dispatch. Each has Spring MVC. */
enum Host {
    MINIMAL(SpringBootVersion.getVersion()),
    /** Like Spring Petclinic, it has the API of JCache but no provider. Also has the optional libraries of the core. */
    CACHE_API(
            "4.0.0",
            boot("cache"),
            boot("actuator"),
            "io.micrometer:micrometer-tracing",
            "com.zaxxer:HikariCP",
            "org.springframework:spring-jdbc",
            "org.springframework:spring-test",
            "org.postgresql:postgresql",
            "org.xerial:sqlite-jdbc",
            "javax.cache:cache-api",
            "com.github.ben-manes.caffeine:caffeine"),
    CACHE_PROVIDER(
            SpringBootVersion.getVersion(), boot("cache"), boot("actuator"), "com.github.ben-manes.caffeine:jcache"),
    OWN_HAZELCAST("4.1.0", "com.hazelcast:hazelcast"),
    CLASSIC(SpringBootVersion.getVersion(), boot("classic")),
    /** Has two optional libraries of the core, for which the classic starter adds beans. */
    CLASSIC_WITH_LIBRARIES(
            SpringBootVersion.getVersion(),
            boot("classic"),
            "io.micrometer:micrometer-core",
            "org.springframework:spring-jdbc"),
    JPA(SpringBootVersion.getVersion(), boot("data-jpa"), "org.postgresql:postgresql"),
    BOOT_3("3.5.0");

    static final Path JAR = Path.of("src/starter/target/dispatch-spring-boot-starter-%s.jar".formatted(Maven.VERSION));

    static final Path CLASSES = Path.of("src/starter/target/test-classes").toAbsolutePath();

    /** What a team adds. */
    enum With {
        NOTHING(""),
        STARTER(dispatch("dispatch-spring-boot-starter")),
        /** The library with a Hazelcast that is not relocated. */
        CORE(dispatch("dispatch-core"));

        private final String dependency;

        With(String dependency) {
            this.dependency = dependency;
        }
    }

    private final String version;
    private final String dependencies;

    Host(String version, String... dependencies) {
        this.version = version;
        this.dependencies = Stream.concat(Stream.of(boot("web")), Stream.of(dependencies))
                .map(each -> dependency(each, ""))
                .collect(joining());
    }

    /** Resolves all class paths in one run of Maven, from the poms and jars that users get. */
    static void resolveAll(Path folder) throws IOException, InterruptedException {
        Maven maven = Maven.withThisBuild(folder.resolve("repository"));
        StringBuilder modules = new StringBuilder();
        for (Host host : values()) {
            for (With with : With.values()) {
                if (host == MINIMAL || with != With.CORE) {
                    modules.append("<module>%s</module>".formatted(host.module(with)));
                    writePom(folder.resolve(host.module(with)), host.pom(with.dependency));
                }
            }
        }
        writePom(folder, "<packaging>pom</packaging><modules>%s</modules>".formatted(modules));
        writeClassPaths(maven, folder);
    }

    /** Resolves only the application's own jars, with further ones as {@code group:artifact[:version]}. */
    List<Path> resolve(Path folder, String... further) throws IOException, InterruptedException {
        Path project = folder.resolve(module(With.NOTHING));
        writePom(
                project,
                pom(Stream.of(further).map(each -> dependency(each, "")).collect(joining())));
        writeClassPaths(Maven.withoutDispatch(folder.resolve("repository")), project);
        return jars(folder, With.NOTHING);
    }

    private static void writeClassPaths(Maven maven, Path project) throws IOException, InterruptedException {
        String plugin =
                "org.apache.maven.plugins:maven-dependency-plugin:" + System.getProperty("dependency-plugin.version");
        maven.run(project, plugin + ":build-classpath", "-Dmdep.outputFile=classpath");
    }

    /** The jars, after {@link #resolveAll}. */
    List<Path> jars(Path folder, With with) throws IOException {
        return Stream.of(Files.readString(folder.resolve(module(with)).resolve("classpath"))
                        .split(File.pathSeparator, -1))
                .filter(file -> file.endsWith(".jar"))
                .map(Path::of)
                .toList();
    }

    private String module(With with) {
        return this + "-" + with;
    }

    private String pom(String further) {
        String boot = dependency(
                "org.springframework.boot:spring-boot-dependencies",
                "<version>%s</version><type>pom</type><scope>import</scope>".formatted(version));
        return "<dependencyManagement><dependencies>%s</dependencies></dependencyManagement><dependencies>%s</dependencies>"
                .formatted(boot, dependencies + further);
    }

    private static void writePom(Path folder, String content) throws IOException {
        Files.writeString(
                Files.createDirectories(folder).resolve("pom.xml"), """
                <project><modelVersion>4.0.0</modelVersion>
                <groupId>com.example</groupId><artifactId>%s</artifactId><version>1</version>%s</project>""".formatted(folder.getFileName(), content));
    }

    private static String boot(String starter) {
        return "org.springframework.boot:spring-boot-starter-" + starter;
    }

    private static String dispatch(String artifact) {
        return dependency("dev.dispatch:%s:%s".formatted(artifact, Maven.VERSION), "");
    }

    private static String dependency(String coordinates, String more) {
        String[] parts = coordinates.split(":", 3);
        String version = parts.length == 3 ? "<version>%s</version>".formatted(parts[2]) : "";
        return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId>%s</dependency>"
                .formatted(parts[0], parts[1], version + more);
    }
}
