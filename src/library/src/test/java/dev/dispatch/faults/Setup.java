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
        MYSQL("jdbc:mysql://%s/ledgers?createDatabaseIfNotExist=true&allowPublicKeyRetrieval=true"),
        MARIADB("jdbc:mariadb:sequential://%s/ledgers?createDatabaseIfNotExist=true");

        private final String url;

        Database(String url) {
            this.url = url;
        }

        DatabaseServer start(Network.Host host) throws IOException {
            return switch (this) {
                case POSTGRESQL -> PostgresqlServer.in(host.launcher());
                case MYSQL -> MysqlServer.in(host.launcher());
                case MARIADB -> MysqlServer.mariadbIn(host.launcher(), host.number());
            };
        }

        String url(Network.Host host) {
            return url(List.of(host.address()));
        }

        /** The driver tries the addresses in this order. */
        String url(List<String> addresses) {
            return url.formatted(String.join(",", addresses));
        }
    }

    static Setup postgresql(int instances, String... settings) {
        return new Setup(Database.POSTGRESQL, instances, List.of(settings));
    }

    String title() {
        return database.name().toLowerCase(Locale.ROOT) + "-" + instances;
    }
}
