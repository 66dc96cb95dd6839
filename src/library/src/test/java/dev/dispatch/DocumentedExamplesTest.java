package dev.dispatch;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.io.ClassPathResource;

/** Compiles the Java examples of the documents. An example with a package is a whole file, and all others are members of one class. */
class DocumentedExamplesTest {
    private static final Pattern JAVA_BLOCK = Pattern.compile("(?ms)^ *```java$(.*?)^ *```$");

    @TempDir
    Path classes;

    @Test
    void examplesCompile() throws IOException {
        List<String> examples = DocumentationTest.documents()
                .flatMap(page -> JAVA_BLOCK.matcher(page.text()).results())
                .map(block -> block.group(1).strip())
                .toList();
        String members = examples.stream().filter(example -> !isFile(example)).collect(joining("\n"));
        String template = new ClassPathResource("docs/Examples.java.txt").getContentAsString(StandardCharsets.UTF_8);

        List<String> files = new ArrayList<>(
                examples.stream().filter(DocumentedExamplesTest::isFile).toList());
        files.add(template.replace("// EXAMPLES", members));

        assertThat(files).hasSizeGreaterThan(1);
        assertCompiles(files);
    }

    private static boolean isFile(String example) {
        return example.startsWith("package ");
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
