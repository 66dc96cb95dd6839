package dev.dispatch.center.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.center.settings.Variables;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.Mount;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that SQLite cannot use: the start is refused in one line, and nothing is touched. */
class RefusedFileTests {
    private static final int PAGE = 4_096;

    private static byte[] content = {};

    @TempDir
    Path folder = Path.of("");

    private Path file = Path.of("");

    @BeforeAll
    static void create(@TempDir Path folder) throws IOException {
        TestStore.withoutHeroes("SQLITE", folder).addFormerHeroes(5_000);
        content = Files.readAllBytes(folder.resolve("heroes.db"));
    }

    @BeforeEach
    void copy() throws IOException {
        file = Files.write(folder.resolve("heroes.db"), content);
    }

    private static void start(Path file) {
        new TestStore("jdbc:sqlite:" + file).open();
    }

    private static void assertRefused(Path file, String line) {
        assertThatThrownBy(() -> start(file))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageStartingWith(file + " ")
                .extracting(refusal -> Variables.replaceSettings(refusal.getMessage()))
                .asString()
                .contains(line)
                .doesNotContain("\n");
    }

    @Test
    void soundFileIsAccepted() {
        start(file);
    }

    @Test
    void fileWithoutHeaderIsRefused() throws IOException {
        overwrite(0);

        assertRefusedUntouched("is no SQLite database; move it away or set DISPATCH_STORE_FILE");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 50})
    void fileWithDamagedPageIsRefused(int page) throws IOException {
        overwrite(page * PAGE);

        assertRefusedUntouched("; restore a backup, or move it away to begin with an empty store");
    }

    @Test
    void fileThatIsCutOffIsRefused() throws IOException {
        try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            content.setLength(content.length() / 2);
        }

        assertRefusedUntouched("; restore a backup, or move it away to begin with an empty store");
    }

    @Test
    void folderInPlaceOfFileIsRefused() {
        assertRefused(folder, "cannot be written");
    }

    @Test
    void fileInFolderThatDoesNotExistIsRefused() throws IOException {
        assertRefused(folder.resolve("no/such/heroes.db"), "its folder must exist, and this user needs the right");
        assertRefused(file.resolve("heroes.db"), "its folder must exist, and this user needs the right");
        assertThat(files()).containsExactly(file);
    }

    /** Not by permissions: root ignores them. */
    @Test
    @Slow
    void readOnlyFolderIsRefused() throws Exception {
        byte[] before = Files.readAllBytes(file);
        Mount.run("mount", "--bind", folder, folder);
        try {
            Mount.run("mount", "-o", "remount,ro,bind", folder);
            assertRefused(file, "this user needs the right to write the file and its folder");
            assertRefused(folder.resolve("new.db"), "this user needs the right to write the file and its folder");
        } finally {
            Mount.unmount(folder);
        }
        assertThat(files()).containsExactly(file);
        assertThat(file).hasBinaryContent(before);
    }

    private void overwrite(int from) throws IOException {
        try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            assertThat(content.length()).isGreaterThan(from + PAGE);
            content.seek(from);
            content.write("garbage ".repeat(PAGE / 8).getBytes(StandardCharsets.US_ASCII));
        }
    }

    private void assertRefusedUntouched(String line) throws IOException {
        byte[] before = Files.readAllBytes(file);
        assertRefused(file, line);
        assertThat(file).hasBinaryContent(before);
        assertThat(files()).containsExactly(file);
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
