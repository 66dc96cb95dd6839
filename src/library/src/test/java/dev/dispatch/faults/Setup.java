package dev.dispatch.faults;

import dev.dispatch.testing.DatabaseServer;
import dev.dispatch.testing.MysqlServer;
import dev.dispatch.testing.Network;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The database of a cluster, the number of its instances, and their arguments. */
record Setup(Database database, int instances, List<String> settings) {
    /** In this order, the two largest clusters do not run side by side. */
    static final List<Setup> MATRIX = Stream.of(Database.POSTGRESQL, Database.MYSQL)
            .flatMap(database -> Stream.of(5, 3, 2).map(instances -> new Setup(database, instances, List.of())))
            .toList();

    enum Database {
        POSTGRESQL("jdbc:postgresql://%s/postgres"),
        /** Has a second host, for a standby. The URL is the one that the manual recommends for a pool. */
        POSTGRESQL_PAIR(
                "jdbc:postgresql://%s/postgres?targetServerType=primary&loadBalanceHosts=true&connectTimeout=3"),
        MYSQL("jdbc:mysql://%s/ledgers?createDatabaseIfNotExist=true&allowPublicKeyRetrieval=true"),
        MARIADB("jdbc:mariadb:sequential://%s/ledgers?createDatabaseIfNotExist=true");

        private final String url;

        Database(String url) {
            this.url = url;
        }

        DatabaseServer start(Network.Host host) throws IOException {
            return switch (this) {
                case POSTGRESQL, POSTGRESQL_PAIR -> PostgresqlServer.in(host.launcher());
                case MYSQL -> MysqlServer.in(host.launcher());
                case MARIADB -> MysqlServer.mariadbIn(host.launcher(), host.number());
            };
        }

        /** The driver tries the addresses in this order. */
        String url(List<String> addresses) {
            return url.formatted(String.join(",", addresses));
        }
    }

    static Setup postgresql(int instances, String... settings) {
        return new Setup(Database.POSTGRESQL, instances, List.of(settings));
    }

    /** Three instances. A setting can name both hosts as <code>${servers}</code>. */
    static Setup postgresqlPair(String... settings) {
        return new Setup(Database.POSTGRESQL_PAIR, 3, List.of(settings));
    }

    String title() {
        return database.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-" + instances;
    }
}
