package dev.dispatch.starter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.web.client.RestClient;

/** Stages the last commit with {@code bin/release} and a throwaway key, and uses the result. */
@Nightly
class ReleaseIT {
    private static final String VERSION = "1.2.3";
    private static final String STARTER = "dispatch-spring-boot-starter";
    private static final String CENTER = "dispatch-center-" + VERSION + ".jar";

    /** Differs from the project's own, but lies in the folder that {@link Maven} does not share. */
    private static final String NAMESPACE = "dev.dispatch.example";

    @TempDir
    static Path folder;

    private final int port = FreePorts.first();

    @BeforeAll
    static void stage() throws Exception {
        Builds.cloneProject(folder.resolve("a clone"));
        shell(0, """
                mkdir -m 700 "$GNUPGHOME"
                trap 'gpgconf --kill gpg-agent' EXIT
                unlocked() { gpg --batch --pinentry-mode loopback --passphrase "$RELEASE_PASSPHRASE" "$@"; }
                unlocked --quick-generate-key "$RELEASE_CONTACT" ed25519
                primary=$(gpg --list-keys --with-colons | awk -F : '$1 == "fpr" { print $10 }')
                unlocked --quick-add-key "$primary" ed25519 sign
                unlocked --armor --export-secret-keys >../key
                unlocked --armor --export-secret-subkeys >../subkey
                unlocked --quick-generate-key certifier ed25519 cert
                unlocked --armor --export-secret-keys certifier >../certifier
                echo "$RELEASE_CONTACT" >>SECURITY.md
                git -c user.name=Owner -c user.email="$RELEASE_CONTACT" commit --no-gpg-sign -qam 'Name the contact'
                """);
        Path local = Maven.withoutDispatch(folder.resolve("owner")).repository();
        shell(0, """
                MAVEN_OPTS=-Dmaven.repo.local=%s bin/release %s || { tail -50 target/release.log; exit 1; }
                """.formatted(local, VERSION));
    }

    @Test
    void everyFileHasChecksumsAndASignatureOfThePrimaryKey() throws Exception {
        String output = shell(0, """
                cd target/release/*
                shasum -c *.sha256
                gpg --status-fd 1 --verify *.jar.asc
                jar -xf maven-central.zip
                diff -r dev repository/dev
                for file in $(find dev -type f ! -name '*.asc' ! -name '*.md5' ! -name '*.sha1'); do
                  gpg --status-fd 1 --verify $file.asc
                  echo "$(cat $file.md5)  $file" | md5sum -c
                  echo "$(cat $file.sha1)  $file" | shasum -c
                done
                """);

        // The first field is the key that has signed, and the last one is its primary key
        assertThat(output.lines().filter(line -> line.contains("VALIDSIG")))
                .as("the center, the SBOM, and the POM and three jars of the starter")
                .hasSize(6)
                .allMatch(line -> line.matches(".* VALIDSIG (\\w{40}) .* \\1"));
    }

    @Test
    void everyJarHasTheLicense() throws IOException {
        String license = Files.readString(Path.of("LICENSE"));

        assertThat(read(staged(CENTER), "META-INF/LICENSE")).isEqualTo(license);
        try (Stream<Path> files = Files.walk(staged("repository"))) {
            assertThat(files.filter(file -> file.toString().endsWith(".jar")))
                    .as("the classes, the sources and the Javadoc of the starter")
                    .hasSize(3)
                    .allSatisfy(jar -> assertThat(read(jar, "META-INF/LICENSE")).isEqualTo(license));
        }
    }

    @Test
    void centerListsEachLibraryWithItsLicense() throws IOException {
        String list = read(staged(CENTER), "META-INF/THIRD-PARTY.txt");
        List<String> listed = Pattern.compile("(?m)^ +\\(.+\\) .+ \\([^: ]+:([^: ]+):(\\S+) - ")
                .matcher(list)
                .results()
                .map(library -> "BOOT-INF/lib/%s-%s.jar".formatted(library.group(1), library.group(2)))
                .toList();

        // Spring Boot's plugin adds its jarmode tools, which are no dependency
        assertThat(entries(staged(CENTER)))
                .filteredOn(name -> name.matches("BOOT-INF/lib/(?!dispatch-|spring-boot-jarmode-).+"))
                .isNotEmpty()
                .isSubsetOf(listed);
        assertThat(list).contains("(MIT) @hotwired/turbo").doesNotContain("junit", "dispatch-core");
    }

    @ParameterizedTest
    @CsvSource({
        "META-INF/LICENSE-minimal-json.txt, EclipseSource",
        "META-INF/LICENSE-JSON.org.txt, JSON.org",
        "LICENSE-ClassGraph.txt, Luke Hutchison"
    })
    void starterHasTheNoticesOfTheCodeInHazelcast(String file, String owner) throws IOException {
        assertThat(read(published(".jar"), file))
                .containsPattern("Copyright .* " + owner)
                .contains("Permission is hereby granted");
    }

    @Test
    void footerOfTheJavadocNamesTheLicense() throws IOException {
        assertThat(read(published("-javadoc.jar"), "dev/dispatch/worker/Worker.html"))
                .contains("Licensed under the Apache License")
                .doesNotContainIgnoringCase("All rights reserved");
    }

    @Test
    void pomIsCompleteAndNamesNoUnpublishedModule() {
        assertThat(published(".pom"))
                .content()
                .contains("<description>", "<license>", "<name>Smith &amp; Co &lt;3</name>")
                .contains("\n  <url>https://example.org/owner/project<", ">scm:git:https://example.org/owner/project<")
                .doesNotContain("<parent>", "dispatch-core", "SNAPSHOT", "${", ">dev.dispatch<");
    }

    @Test
    void starterHasSourcesJavadocAndSbom() throws IOException {
        assertThat(entries(published("-sources.jar"))).contains("dev/dispatch/worker/Worker.java");
        assertThat(entries(published("-javadoc.jar")))
                .contains("dev/dispatch/worker/Worker.html", "dev/dispatch/worker/WorkersUnavailableException.html")
                .noneMatch(name -> name.contains("engine"));
        assertThat(published("-cyclonedx.json")).content().contains("pkg:maven/com.hazelcast/hazelcast@");
    }

    @Test
    void applicationOfTheTutorialTakesATurn(@TempDir Path office) throws Exception {
        assertTutorialTakesATurn(office, staged("repository"), NAMESPACE, VERSION);
    }

    @Test
    void snapshotInAFolderNeedsNoKey(@TempDir Path office) throws Exception {
        Path clone = folder.resolve("snapshot");
        Path snapshots = folder.resolve("snapshots");
        Builds.cloneProject(clone);

        Maven.withoutDispatch(folder.resolve("developer"))
                .run(clone, "-Dmaven.test.skip=true", "-Drelease.folder=" + snapshots, "deploy");

        assertTutorialTakesATurn(office, snapshots, "dev.dispatch", Maven.VERSION);
    }

    private void assertTutorialTakesATurn(Path office, Path source, String group, String version) throws Exception {
        String repository = "<repositories><repository><id>staged</id><url>%s</url></repository></repositories>"
                .formatted(source.toUri());
        Matcher listing = Pattern.compile("(?s)Save this as `(.*?)`:\\s+```\\w+\\R(.*?)```")
                .matcher(Files.readString(Path.of("docs/library/tutorial.md")));
        while (listing.find()) {
            Path file = office.resolve(listing.group(1));
            Files.createDirectories(file.getParent());
            Files.writeString(
                    file,
                    listing.group(2)
                            .replaceAll(
                                    "<groupId>.*\\s+<artifactId>" + STARTER + ".*\\s+<version>.*",
                                    "<groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>"
                                            .formatted(group, STARTER, version))
                            .replace("<build>", repository + "<build>"));
        }
        Maven.withoutDispatch(office.resolve("repository")).run(office, "package");

        try (Program application = start(office, office.resolve("target/office-1.jar"), "--server.port=")) {
            application.awaitOutput("Started OfficeApplication");
            client().post().uri("/devices/Printer").retrieve().toBodilessEntity();
            application.awaitOutput("Printer: poll 2");
        }
    }

    @Test
    void centerRunsAndReportsTheVersion() throws IOException {
        try (Program center = start(folder, staged(CENTER), "--dispatch.port=")) {
            center.awaitOutput(" is ready at ");
            assertThat(client().get().uri("/actuator/info").retrieve().body(String.class))
                    .contains("\"version\":\"" + VERSION + "\"");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bin/release                                      | a version such as 1.2.3
            bin/release v1.0                                 | not v1.0
            bin/release 2.0.0-SNAPSHOT                       | is a snapshot
            bin/release 1.2.3                                | exists already
            touch new; trap "rm new" EXIT; bin/release 2.0.0 | uncommitted changes
            RELEASE_REPOSITORY= bin/release 2.0.0            | RELEASE_REPOSITORY is missing
            RELEASE_NAMESPACE=org/example bin/release 2.0.0  | but must be your namespace
            RELEASE_DEVELOPER= bin/release 2.0.0             | RELEASE_DEVELOPER is missing
            RELEASE_CONTACT=me@example.org bin/release 2.0.0 | SECURITY.md does not name
            RELEASE_KEY= bin/release 2.0.0                   | RELEASE_KEY is missing
            RELEASE_KEY=$(gpg -a --export) bin/release 2.0.0 | exactly one secret key
            RELEASE_KEY=$(<../subkey) bin/release 2.0.0      | primary key of RELEASE_KEY cannot sign
            RELEASE_KEY=$(<../certifier) bin/release 2.0.0   | primary key of RELEASE_KEY cannot sign
            RELEASE_PASSPHRASE=wrong bin/release 2.0.0       | Bad passphrase
            """)
    void mistakeIsRefusedInOneLineBeforeTheBuild(String command, String message) throws Exception {
        assertThat(shell(1, command)).hasLineCount(1).contains(message);
    }

    /** Runs a script in the clone, with the values of an owner. */
    private static String shell(int status, String script) throws IOException, InterruptedException {
        String owner = """
                export RELEASE_REPOSITORY=https://example.org/owner/project RELEASE_NAMESPACE=%s
                export RELEASE_DEVELOPER='Smith & Co <3' RELEASE_CONTACT=security@example.org
                export RELEASE_KEY="$(cat key 2>/dev/null)" RELEASE_PASSPHRASE='throw away'
                export GNUPGHOME="$PWD/gpg" LANGUAGE=en
                cd 'a clone'
                """.formatted(NAMESPACE);
        return Program.start(folder, List.of("bash", "-ec", owner + script)).awaitExit(status);
    }

    private Program start(Path home, Path jar, String portOption) throws IOException {
        return Program.java(
                home,
                List.of(
                        "-jar",
                        jar.toString(),
                        portOption + port,
                        "--dispatch.cluster.port=" + (port + 1),
                        "--dispatch.cluster.name=release-" + port));
    }

    private RestClient client() {
        return RestClient.create("http://localhost:" + port);
    }

    private static Path staged(String name) {
        return folder.resolve(Path.of("a clone/target/release", VERSION, name));
    }

    private static Path published(String suffix) {
        return staged("repository")
                .resolve(Path.of(NAMESPACE.replace('.', '/'), STARTER, VERSION, STARTER + "-" + VERSION + suffix));
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }

    private static String read(Path jar, String name) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            ZipEntry entry = zip.getEntry(name);
            assertThat(entry).as("%s in %s", name, jar).isNotNull();
            return new String(zip.getInputStream(entry).readAllBytes(), UTF_8);
        }
    }
}
