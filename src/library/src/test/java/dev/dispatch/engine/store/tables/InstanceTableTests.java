package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.store.tables.InstanceTable.Identity;
import dev.dispatch.engine.store.tables.InstanceTable.InstanceRow;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.Slow;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstanceTableTests {
    @RegisterExtension
    final OpenStores stores = new OpenStores();

    @ParameterizedTest
    @DatabaseSource
    void rowKeepsABegunStopAndTheIdentity(TestDatabase type, @TempDir Path folder) {
        var database = stores.opened(TestDatabase.connect(type.create(folder))).database();
        InstanceTable table = new InstanceTable(new WorkerSchema(database, true));
        Identity self = new Identity(UUID.randomUUID(), "shop", Set.of("mails", "orders"), "web-1", "", 1, true);
        table.beat(self, null);
        assertThat(table.read().instances()).singleElement().returns(false, InstanceRow::isStopping);

        table.recordStop(self);
        table.beat(self, null);

        assertThat(table.read().instances())
                .singleElement()
                .returns(true, InstanceRow::isStopping)
                .returns(false, InstanceRow::hasOtherProtocol)
                .returns(self, InstanceRow::identity);
    }

    @ParameterizedTest
    @Slow
    @CsvSource(
            delimiter = '|',
            value = {
                "jdbc:postgresql://db:5432/shop?ssl=true | db",
                "jdbc:postgresql://a,[::1]:5433/shop | a [::1]",
                "jdbc:mysql://user:secret@10.0.0.7/shop | 10.0.0.7",
                "jdbc:mariadb://address=(host=db)(port=3307)(type=primary)/shop | db",
                "jdbc:postgresql:shop | localhost",
                "jdbc:postgresql:shop?host=db | db",
                "jdbc:postgresql://a,b/shop?PGHOST=b&PGPORT=5432 | a b",
                "jdbc:postgresql:///shop?cloudSqlInstance=p:r:i | 192.0.2.1 2001:db8::1",
                "jdbc:mysql:///shop?cloudSqlInstance=p:r:i | 192.0.2.1 2001:db8::1",
                "jdbc:mysql://localhost/shop?socketFactory=Cloud | localhost 192.0.2.1 2001:db8::1",
                "jdbc:mysql:loadbalance://a:3306,b/shop | a b",
                "jdbc:h2:tcp://db/./shop;NETWORK_TIMEOUT=30000 | db",
                "jdbc:h2:file:///data/shop | ''",
                "jdbc:sqlite:file:///data/shop.db | ''",
                "jdbc:sqlite:data/shop.db | ''"
            })
    void serversAreReadFromTheUrl(String url, String hosts) {
        assertThat(String.join(" ", InstanceTable.hosts(url)).strip()).isEqualTo(hosts);
    }
}
