package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.store.InstanceTable.Identity;
import dev.dispatch.engine.store.InstanceTable.InstanceRow;
import dev.dispatch.testing.DatabaseSource;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

class InstanceTableTests {
    @RegisterExtension
    final OpenStores stores = new OpenStores();

    @ParameterizedTest
    @DatabaseSource
    void rowKeepsABegunStopAndItsKinds(TestDatabase type, @TempDir Path folder) {
        var database = stores.opened(TestDatabase.connect(type.create(folder))).database();
        InstanceTable table = new InstanceTable(new WorkerSchema(database, true));
        Identity self = new Identity(UUID.randomUUID(), "shop", Set.of("mails", "orders"), "web-1", "", 1);
        table.beat(self, null);
        assertThat(table.read().instances()).singleElement().returns(false, InstanceRow::isStopping);

        table.recordStop(self);
        table.beat(self, null);

        assertThat(table.read().instances())
                .singleElement()
                .returns(true, InstanceRow::isStopping)
                .returns(self, InstanceRow::identity);
    }
}
