package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/**
 * Tells whether a router gives a caller a connection to the database of the store. A tenant's database can have our
 * tables too, but nobody reads its outbox. Another address alone proves nothing, because it may name a pooler or a
 * schema. So the check looks for the heartbeat of this instance. Thread-safe.
 */
public final class RouterCheck {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /** Connections with the same address reach the same database. */
    record Address(@Nullable String url, @Nullable String catalog) {
        static Address of(JdbcTemplate jdbc) {
            return Objects.requireNonNull(jdbc.execute(
                    (Connection open) -> new Address(open.getMetaData().getURL(), open.getCatalog())));
        }

        /** Whether both addresses differ at most in their schemas. In MySQL and MariaDB, the database is the schema. */
        boolean isSameDatabaseAs(Address other) {
            return !namesServerElsewhere(String.valueOf(url)) && withoutSchema().equals(other.withoutSchema());
        }

        private String withoutSchema() {
            return String.valueOf(url).replaceFirst("(jdbc:(?:mysql|mariadb)[^/]*//[^/?]*).*|[?;].*", "$1");
        }
    }

    private final Database store;
    private final StoreReader reader;
    private final UUID process;
    private final LongSupplier lastHeartbeat;

    /** Only hits are cached, because the row of this instance can be missing for a while. */
    private final Set<Address> ofStore = ConcurrentHashMap.newKeySet();

    /** The addresses at which the user may read the table of the instances. */
    private final Set<Address> withHeartbeats = ConcurrentHashMap.newKeySet();

    /** Does not connect. {@code lastHeartbeat} is a time of the database, or 0 before the first heartbeat. */
    public RouterCheck(Database store, StoreReader reader, UUID process, LongSupplier lastHeartbeat) {
        this.store = store;
        this.reader = reader;
        this.process = process;
        this.lastHeartbeat = lastHeartbeat;
    }

    /** Whether a URL has no host, or a socket factory, which may ignore the host. Cloud SQL uses both. */
    static boolean namesServerElsewhere(String url) {
        return url.matches("(?i).*(:///|socketFactory).*");
    }

    public static boolean isRouter(DataSource bean) {
        try {
            return bean.isWrapperFor(AbstractRoutingDataSource.class);
        } catch (SQLException | RuntimeException e) {
            log.debug("Cannot tell whether the DataSource of the store is a router", e);
            return false;
        }
    }

    /** Learns the address of the store now, so that the first caller needs no second connection. */
    public void prepare() {
        try {
            ofStore.add(reader.address());
        } catch (WorkersUnavailableException e) {
            log.debug("The first caller will ask for the address of the store", e);
        }
    }

    /**
     * Whether the connection of this thread reaches the outbox of the store.
     *
     * @throws WorkersUnavailableException if the store has never answered, and does not answer now
     * @throws IllegalStateException if the user of the connection lacks the right to find that out
     */
    public boolean reachesStore(JdbcTemplate caller) {
        // This lookup needs a second connection, for which the caller would wait in vain in a full pool
        if (ofStore.isEmpty() && lastHeartbeat.getAsLong() == 0) {
            ofStore.add(reader.address());
        }
        Address address = Address.of(caller);
        if (!ofStore.contains(address) && isStore(caller, address)) {
            ofStore.add(address);
        }
        return ofStore.contains(address);
    }

    private boolean isStore(JdbcTemplate caller, Address address) {
        // The tables come first, because in PostgreSQL a failed query would abort the transaction of the caller
        if (!withHeartbeats.contains(address)) {
            List<String> tables = store.accessibleTables(caller);
            if (!tables.contains("dispatch_instances")) {
                return hasOutboxOfStore(tables, address);
            }
            withHeartbeats.add(address);
        }
        // A copy of the store has the row too, but with an old heartbeat. In an outage, the store itself has no new one
        String select = "SELECT process FROM dispatch_instances WHERE process = ? AND seen_at > ?";
        // The same server and database cannot be a copy, so an old heartbeat only means an old snapshot there
        long since = isAtStore(address) ? 0 : lastHeartbeat.getAsLong() - HeartbeatTimes.DEAD_AFTER.toMillis();
        return !caller.queryForList(store.qualify(select), String.class, process.toString(), since)
                .isEmpty();
    }

    /** For a user who cannot read the heartbeats. A row in the outbox of another database would be lost. */
    private boolean hasOutboxOfStore(List<String> tables, Address address) {
        boolean hasOutbox = tables.contains("dispatch_outbox");
        if (hasOutbox && !isAtStore(address)) {
            throw new IllegalStateException(
                    "onCommit() cannot tell whether this route of the DataSource leads to the store; grant its user SELECT on dispatch_instances");
        }
        return hasOutbox;
    }

    private boolean isAtStore(Address address) {
        return ofStore.stream().anyMatch(address::isSameDatabaseAs);
    }
}
