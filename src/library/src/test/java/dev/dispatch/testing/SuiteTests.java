package dev.dispatch.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasses;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.util.function.ThrowingFunction;

/** Each test runs in exactly one suite. */
class SuiteTests {

    private static final Pattern TEST =
            Pattern.compile("@(Test|ParameterizedTest|RepeatedTest|TestFactory|AnalyzeClasses)\\b");
    private static final Pattern TEST_OF_NESTED_CLASS = Pattern.compile(" {8}" + TEST);
    private static final List<String> RAN = new ArrayList<>();

    private final String selected = System.getProperty("suites", "");

    static class Methods {
        @Test
        void quick() {
            RAN.add("quick");
        }

        @Test
        @Slow
        void slow() {
            RAN.add("slow");
        }

        @Test
        @Slow
        @Nightly
        void nightly() {
            RAN.add("nightly");
        }

        @ParameterizedTest
        @DatabaseSource({"H2 | slow", "MARIADB | slow"})
        @Slow
        void slowRows(String database, String prefix) {
            RAN.add(prefix + database);
        }
    }

    @ParameterizedClass
    @DatabaseSource
    record Rows(String database) {
        @Test
        void row() {
            RAN.add(database);
        }
    }

    @AfterEach
    void restoreSelection() {
        System.setProperty("suites", selected);
    }

    @ParameterizedTest
    @CsvSource({"QUICK, quick H2 SQLITE", "SLOW, slow slowH2 POSTGRESQL MYSQL", "NIGHTLY, nightly slowMARIADB MARIADB"})
    void suiteRunsOnlyItsOwnTestsAndRows(String suite, String expected) {
        System.setProperty("suites", suite);
        RAN.clear();
        SummaryGeneratingListener results = new SummaryGeneratingListener();

        LauncherFactory.create()
                .execute(
                        request()
                                .selectors(selectClasses(Methods.class, Rows.class))
                                .build(),
                        results);

        assertThat(RAN).containsExactlyInAnyOrder(expected.split(" ", -1));
        assertThat(results.getSummary().getFailures()).isEmpty();
        assertThat(results.getSummary().getTestsFoundCount()).isEqualTo(RAN.size());
    }

    @Test
    void quickTestThatNeedsAServerFails() {
        System.setProperty("suites", "QUICK");

        assertThatThrownBy(PostgresqlServer::shared).hasMessageContaining("belongs in the suite SLOW");
    }

    /** Maven ignores nested classes, and classes with other names. */
    @Test
    void mavenFindsEachTestOfEachModule() throws IOException {
        List<Path> tests;
        try (Stream<Path> files = Files.list(Path.of("src"))) {
            tests = files.map(module -> module.resolve("src/test/java"))
                    .filter(Files::isDirectory)
                    .flatMap(ThrowingFunction.of(SuiteTests::testsIn))
                    .toList();
        }

        assertThat(tests).isNotEmpty().allSatisfy(test -> {
            assertThat(test.toString()).matches(".*(Tests?|IT)\\.java");
            assertThat(test).content(UTF_8).doesNotContainPattern(TEST_OF_NESTED_CLASS);
            assertThat(test.subpath(0, 2).resolve("pom.xml")).content().contains("maven-failsafe-plugin");
        });
    }

    private static Stream<Path> testsIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files
                    .filter(file -> Files.isRegularFile(file) && !file.endsWith("SuiteTests.java"))
                    .filter(file ->
                            TEST.matcher(contentOf(file.toFile(), UTF_8)).find())
                    .toList()
                    .stream();
        }
    }
}
