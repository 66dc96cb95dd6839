package dev.dispatch.engine.store.sql.pool;

import dev.dispatch.engine.store.sql.Dialect;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.settings.StartRefusedException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The SQLite file that this instance has open. When somebody deletes, moves or replaces the file, connections would go
 * on with the old one, and all that they save would be gone after the last instance has stopped. Not thread-safe.
 */
final class SqliteFile {
    private static final Logger log = LoggerFactory.getLogger(SqliteFile.class);

    private final Path file;
    private final Runnable disconnect;

    /** What identifies the database and its log files, while this instance has them open; empty without connections. */
    private Map<Path, Object> open = Map.of();

    SqliteFile(Path file, Runnable disconnect) {
        this.file = file;
        this.disconnect = disconnect;
    }

    /**
     * Creates only the last folder of the path, so most mistyped paths are refused instead of creating an empty store.
     */
    static void createFolder(Path file) {
        File folder = file.toAbsolutePath().resolveSibling("").toFile();
        // Another instance may create it at the same time
        if (!folder.mkdir() && !folder.isDirectory()) {
            throw new StartRefusedException(Dialect.NOT_WRITABLE.formatted(file, "cannot create its folder"));
        }
    }

    /**
     * Opens new connections if another file, or none, is in the place of the open one.
     *
     * @param creates whether this instance may create the file; all others wait for it
     * @param onReplaced runs first, also if this instance must wait
     * @throws StoreException if another instance must act first
     */
    void reopenIfReplaced(boolean creates, Runnable onReplaced) {
        try {
            Map<Path, Object> present = identify(file);
            Object database = present.get(file);
            boolean replaced = database == null || !(open.isEmpty() || database.equals(open.get(file)));
            if (replaced) {
                onReplaced.run();
                // SQLite would apply the log of the old database to the new one
                List<Path> remains = present.keySet().stream()
                        .filter(path -> database == null || Objects.equals(present.get(path), open.get(path)))
                        .toList();
                if (!creates && (database == null || !remains.isEmpty())) {
                    throw new StoreException(
                            "%s was deleted or replaced; waiting until another instance has opened it again"
                                    .formatted(file),
                            false);
                }
                log.warn("{} was deleted or replaced; opening it again", file);
                for (Path remain : remains) {
                    Files.deleteIfExists(remain);
                }
                if (database == null) {
                    createFolder(file);
                    Files.createFile(file);
                }
                disconnect.run();
            }
            open = replaced ? identify(file) : present;
        } catch (IOException | StartRefusedException e) {
            throw new StoreException("%s cannot be opened: %s".formatted(file, e), false);
        }
    }

    /** A new connection would create a deleted file, before {@link #reopenIfReplaced} has removed its log. */
    void requireUnchanged() {
        try {
            if (!open.isEmpty()
                    && !Objects.equals(open.get(file), identify(file).get(file))) {
                throw new StoreException(file + " was deleted or replaced", false);
            }
        } catch (IOException e) {
            throw new StoreException("%s cannot be opened: %s".formatted(file, e), false);
        }
    }

    private static Map<Path, Object> identify(Path database) throws IOException {
        Map<Path, Object> keys = new HashMap<>();
        for (String suffix : List.of("", "-wal", "-shm")) {
            Path path = database.resolveSibling(database.getFileName() + suffix);
            try {
                Object key =
                        Files.readAttributes(path, BasicFileAttributes.class).fileKey();
                // Windows has no keys, and does not let anybody delete an open file
                keys.put(path, key == null ? path : key);
            } catch (NoSuchFileException e) {
                // not there
            }
        }
        return keys;
    }
}
