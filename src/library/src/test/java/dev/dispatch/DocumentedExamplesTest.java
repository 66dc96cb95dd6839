package dev.dispatch;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.springframework.core.io.ClassPathResource;

/**
 * Compiles the Java examples of the documents, and runs the tests among them. An example with a package is a whole
 * file, and all others are members of one class.
 */
class DocumentedExamplesTest {
    private static final Pattern JAVA_BLOCK = Pattern.compile("(?ms)^ *```java$(.*?)^ *```$");
    private static final Pattern TEST = Pattern.compile("@Test\\b");

    @TempDir
    Path classes;

    @Test
    void examplesCompileAndTheirTestsPass() throws IOException {
        List<String> examples = DocumentationTest.documents()
                .flatMap(page -> JAVA_BLOCK.matcher(page.text()).results())
                .map(block -> block.group(1).strip())
                .toList();
        String tests =
                examples.stream().filter(DocumentedExamplesTest::isTestMethod).collect(joining("\n"));
        String members = examples.stream()
                .filter(example -> !isFile(example) && !isTestMethod(example))
                .collect(joining("\n"))
                .replaceAll("(?m)^class ", "static class ");
        String template = new ClassPathResource("docs/Examples.java.txt").getContentAsString(StandardCharsets.UTF_8);

        List<String> files = new ArrayList<>(
                examples.stream().filter(DocumentedExamplesTest::isFile).toList());
        files.add(template.replace("// TESTS", tests).replace("// EXAMPLES", members));

        assertThat(files).hasSizeGreaterThan(1);
        assertCompiles(files);

        TestExecutionSummary results = runTests();
        assertThat(results.getFailures())
                .map(failure -> failure.getTestIdentifier().getUniqueId() + ": " + failure.getException())
                .isEmpty();
        assertThat(results.getTestsSucceededCount())
                .isPositive()
                .isEqualTo(TEST.matcher(String.join("\n", files)).results().count());
    }

    /** JUnit and Spring find the compiled examples through the class loader of the thread. */
    private TestExecutionSummary runTests() throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, original)) {
            thread.setContextClassLoader(loader);
            LauncherFactory.create()
                    .execute(
                            request()
                                    .selectors(selectClasspathRoots(Set.of(classes)))
                                    .build(),
                            results);
        } finally {
            thread.setContextClassLoader(original);
        }
        return results.getSummary();
    }

    private static boolean isFile(String example) {
        return example.startsWith("package ");
    }

    private static boolean isTestMethod(String example) {
        return TEST.matcher(example).lookingAt();
    }

    private void assertCompiles(List<String> files) {
        StringWriter errors = new StringWriter();
        List<String> options =
                List.of("-proc:none", "-d", classes.toString(), "-cp", System.getProperty("java.class.path"));
        boolean compiles = ToolProvider.getSystemJavaCompiler()
                .getTask(
                        errors,
                        null,
                        null,
                        options,
                        null,
                        files.stream().map(Source::new).toList())
                .call();
        assertThat(compiles).withFailMessage(errors::toString).isTrue();
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String code;

        Source(String code) {
            super(URI.create("string:///Example.java"), Kind.SOURCE);
            this.code = code;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return code;
        }

        /** An example has no file name, so its public class may have any name. */
        @Override
        public boolean isNameCompatible(String simpleName, Kind kind) {
            return code.contains("class " + simpleName);
        }
    }
}
