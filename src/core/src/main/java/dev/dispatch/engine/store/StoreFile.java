package dev.dispatch.engine.store;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StoreLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * The SQLite file that this center has open, if the store is one. When somebody deletes, moves or replaces the file, connections would go
 * on with the old one, and all that they save would be gone after the last center has stopped. Not thread-safe.
 */
@Component
public class StoreFile {
    private static final Logger log = LoggerFactory.getLogger(StoreFile.class);

    private final @Nullable Path file;
    private final HikariDataSource connections;

    /** What identifies the database and its log files, while this center has them open; empty without connections. */
    private Map<Path, Object> open = Map.of();

    private boolean incomplete;

    public StoreFile(DispatchProperties properties, HikariDataSource storeConnections) {
        this.file = StoreLocation.of(properties).map(StoreLocation::file).orElse(null);
        this.connections = storeConnections;
    }

    /** Whether the file was deleted or replaced, and this center has not saved all its heroes again since. */
    public boolean isIncomplete() {
        return incomplete;
    }

    /** This center has saved all its heroes. */
    public void complete() {
        incomplete = false;
    }

    /**
     * Opens new connections if another file, or none, is in the place of the open one.
     *
     * @param creates whether this center may create the file; all others wait for it
     * @throws StoreException if another center must act first
     */
    public void reopenIfReplaced(boolean creates) {
        if (file == null) {
            return;
        }
        try {
            Map<Path, Object> present = identify(file);
            Object database = present.get(file);
            boolean replaced = database == null || !(open.isEmpty() || database.equals(open.get(file)));
            if (replaced) {
                incomplete = true;
                // SQLite would apply the log of the old database to the new one
                List<Path> remains = present.keySet().stream()
                        .filter(path -> database == null || Objects.equals(present.get(path), open.get(path)))
                        .toList();
                if (!creates && (database == null || !remains.isEmpty())) {
                    throw new StoreException(
                            file + " was deleted or replaced; waiting until the oldest center has opened it again",
                            false);
                }
                log.warn("{} was deleted or replaced; opening it again", file);
                for (Path remain : remains) {
                    Files.deleteIfExists(remain);
                }
                if (database == null) {
                    StoreConfiguration.createFolder(file);
                    Files.createFile(file);
                }
                connections.getHikariPoolMXBean().softEvictConnections();
            }
            open = replaced ? identify(file) : present;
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
