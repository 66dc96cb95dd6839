package dev.dispatch.faults;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Builds the command that starts an application with little processor time. */
final class InstanceCommand {
    /** The jars of a small application. Each further one would slow its start. */
    private static final Pattern NEEDED =
            Pattern.compile("(spring-(aop|beans|context|core|expression|jdbc|tx|boot(-autoconfigure|-health)?)"
                    + "|jackson-\\w+|logback-\\w+|(jul-to-)?slf4j(-api)?|commons-logging|micrometer-(commons|observation)"
                    + "|jspecify|hazelcast|HikariCP|postgresql|mysql-connector-j)-[\\d.]+jar");

    /** The further jars of an {@link AccountApplication}. */
    private static final Pattern WEB_AND_MARIADB =
            Pattern.compile("(spring-(web|webmvc|boot-(webmvc|servlet|tomcat|web-server|http-converter|jackson))"
                    + "|tomcat-embed-core|jakarta.annotation-api|mariadb-java-client)-[\\d.]+jar");

    private static final String MAIN = LedgerApplication.class.getName();

    private InstanceCommand() {}

    static List<String> plain() {
        return jvm(Stream.concat(jars(), ownClasses()), MAIN);
    }

    /** Starts an {@link AccountApplication}, which ends when its heap is full. */
    static List<String> accounts(int heapMegabytes) {
        Stream<String> further =
                classPath().filter(entry -> WEB_AND_MARIADB.matcher(name(entry)).matches());
        return jvm(
                Stream.concat(Stream.concat(jars(), further), ownClasses()),
                "-Xmx" + heapMegabytes + "m",
                "-XX:+ExitOnOutOfMemoryError",
                AccountApplication.class.getName());
    }

    /** Starts a {@link ShelfApplication}, which ends when its heap is full. */
    static List<String> shelves(int heapMegabytes) {
        return jvm(
                Stream.concat(jars(), ownClasses()),
                "-Xmx" + heapMegabytes + "m",
                "-XX:+ExitOnOutOfMemoryError",
                ShelfApplication.class.getName());
    }

    /**
     * Archives the classes that an instance loads (class data sharing). That needs a training run, so it pays only for
     * many starts.
     */
    static List<String> withClassArchive(Path folder) throws IOException {
        List<String> jars = new ArrayList<>(jars().toList());
        for (String entry : ownClasses().toList()) {
            jars.add(entry.endsWith(".jar") ? entry : pack(entry, folder.resolve("classes-" + jars.size() + ".jar")));
        }
        Path classes = folder.resolve("classes.txt");
        train(jvm(jars.stream(), "-XX:DumpLoadedClassList=" + classes, MAIN), folder.resolve("training"));
        String archive = "-XX:SharedArchiveFile=" + folder.resolve("classes.jsa");
        execute(
                jvm(jars.stream(), "-Xshare:dump", "-XX:SharedClassListFile=" + classes, archive),
                folder.resolve("classes.log"));
        return jvm(jars.stream(), archive, MAIN);
    }

    /** The JVM archives only classes from jars. */
    private static String pack(String classes, Path jar) throws IOException {
        execute(List.of(tool("jar"), "c0Mf", jar.toString(), "-C", classes, "."), jar.resolveSibling("classes.log"));
        return jar.toString();
    }

    /** Runs the command beside a second instance, so that it also loads the classes of TLS, backups and migrations. */
    private static void train(List<String> command, Path logs) throws IOException {
        Setup setup = Setup.postgresql(2);
        try (Cluster cluster = new Cluster(setup, plain(), logs)) {
            cluster.start(command, cluster.network().add());
            List<Instance> other = cluster.start(1);
            new Run(cluster, new Row(setup, Scenario.JOIN_AND_STOP)).settle();
            cluster.stop(other);
            cluster.stop(cluster.instances());
        }
    }

    static void execute(List<String> command, Path log) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(command.get(0) + " failed; see " + log);
        }
    }

    private static String tool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    private static Stream<String> ownClasses() {
        return classPath()
                .filter(entry ->
                        Files.isDirectory(Path.of(entry)) || name(entry).startsWith("dispatch-"))
                .filter(entry -> !entry.isEmpty());
    }

    private static List<String> jvm(Stream<String> classPath, String... options) {
        List<String> command = new ArrayList<>(List.of(
                tool("java"),
                "-Xms96m",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-XX:+DisplayVMOutputToStderr",
                "-Xlog:disable",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-cp",
                classPath.collect(joining(File.pathSeparator))));
        command.addAll(List.of(options));
        return command;
    }

    private static Stream<String> jars() {
        return classPath().filter(entry -> NEEDED.matcher(name(entry)).matches());
    }

    private static Stream<String> classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator));
    }

    private static String name(String entry) {
        return new File(entry).getName();
    }
}
