package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.codec;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** Two versions of an application, whose classes have the same names. */
class TypeFingerprintTests {
    private static final String SOURCE = """
            import com.fasterxml.jackson.annotation.*;
            import java.util.*;

            public record Cart(Map<String, List<Line[]>> lines, Payment payment, Shipping shipping, Plan plan) { /*cart*/ }
            record Line(String product /*line*/) {}
            enum Plan { FREE /*plan*/ }
            sealed interface Payment {}
            record Cash(long cents /*cash*/) implements Payment {}
            @JsonSubTypes(@JsonSubTypes.Type(Parcel.class)) interface Shipping {}
            class Parcel extends Freight implements Shipping { /*parcel*/ }
            class Freight { /*freight*/ public int kilos; }
            """;

    private final Path folder;

    TypeFingerprintTests(@TempDir Path folder) {
        this.folder = folder;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            line    | , int discount                    | true
            plan    | , GOLD                            | true
            cash    | , String currency                 | true
            parcel  | public int width;                 | true
            freight | public int width;                 | true
            freight | @JsonProperty("weight")           | true
            cart    | static int count; void print() {} | false
            """)
    void fingerprintChangesWithTheStoredFields(String place, String addition, boolean changes) throws Exception {
        String changed = SOURCE.replace("/*" + place + "*/", addition);
        assertThat(!fingerprintOf(changed).equals(fingerprintOf(SOURCE))).isEqualTo(changes);
    }

    private String fingerprintOf(String source) throws IOException, ClassNotFoundException {
        Path version = Files.createTempDirectory(folder, "version");
        Path file = Files.writeString(version.resolve("Cart.java"), source);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", file.toString()))
                .isZero();
        try (URLClassLoader classes = new URLClassLoader(
                new URL[] {version.toUri().toURL()}, getClass().getClassLoader())) {
            return codec(new JsonMapper(), classes.loadClass("Cart")).fingerprint();
        }
    }

    record Node<T extends Node<T>>(T next, Map<String, List<Node<T>>> children) {}

    @Test
    void recursiveTypeHasAFingerprint() {
        assertThat(codec(Node.class).fingerprint()).isNotEmpty();
    }
}
