package dev.dispatch.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.spring.lifecycle.WireFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Compares the {@link WireFormat} with {@code wire.txt}, so that versions with the same {@code PROTOCOL} can share a
 * cluster. New facts pass. The test leaves the file of this version in {@code target}. Copy that file at a release, and
 * after you have raised {@code PROTOCOL}.
 */
class WireFormatTests {
    private static final Path EXPECTED = Path.of("src/library/src/test/resources/wire.txt");
    private static final Path WRITTEN = Path.of("src/library/target/wire.txt");
    private static final String SEPARATOR = " = ";

    /** Why the facts of each category must stay. */
    private static final Map<String, String> REASONS = Map.of(
            "type", "A member cannot build a type that it does not know by this name.",
            "field",
                    "A field has the name of its record component. A member silently reads a missing field as zero"
                            + " or empty, and cannot read another type.",
            "answer", "The caller casts the answer to the type that its own version has.",
            "constant", "This constant travels by name, and a member loses a value whose name it does not know.",
            "ordinals",
                    "This enum travels by ordinal, so the other version takes a constant for another one,"
                            + " or fails on a new one.",
            "sample", "This format is hand-written and has no schema, so the other version misreads each change.",
            "class", "This class travels by its full name, so both versions must have it and accept it.",
            "member", "The members of a cluster read or compare this value.",
            "hazelcast", "Two minor versions of Hazelcast cannot share a cluster.");

    @Test
    void wireFormatOfThisProtocolRemains() throws IOException {
        Map<String, String> present = new WireFormat().facts();
        write(present);

        List<String> breaks = new ArrayList<>();
        List<String> lines = Files.readAllLines(EXPECTED);
        assertThat(lines).isNotEmpty();
        for (String line : lines) {
            String key = line.split(SEPARATOR, 2)[0];
            String value = present.get(key);
            if (value == null || !line(key, value).equals(line)) {
                breaks.add("wire.txt has '%s', but now it is %s. %s"
                        .formatted(
                                line,
                                value == null ? "missing" : "'" + value + "'",
                                REASONS.get(key.split(" ", 2)[0])));
            }
        }

        assertThat(breaks)
                .withFailMessage(
                        "A rolling upgrade would break; see 'Change what members send' in CONTRIBUTING.md%n%s",
                        String.join("\n", breaks))
                .isEmpty();
    }

    private static String line(String key, String value) {
        return value.isEmpty() ? key : key + SEPARATOR + value;
    }

    private static void write(Map<String, String> facts) throws IOException {
        StringBuilder lines = new StringBuilder();
        facts.forEach((key, value) -> lines.append(line(key, value)).append('\n'));
        Files.writeString(WRITTEN, lines);
    }
}
