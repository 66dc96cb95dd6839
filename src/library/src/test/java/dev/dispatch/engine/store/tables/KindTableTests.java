package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.tables.KindTable.Declaration;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

class KindTableTests {
    record Site(String url) {}

    record Page(String url) {}

    record Order(long cents) {}

    static class Later {
        record Site(String url, int visits) {}
    }

    static class Building {
        record Site(String foreman) {}
    }

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    private static Declaration bean(Class<?> state) {
        return new Declaration(state, true);
    }

    @ParameterizedTest
    @DatabaseSource
    void onlyANewBeanWithTheStateOfAMissingKindIsRefused(TestDatabase type, @TempDir Path folder) {
        WorkerTable table = stores.opened(stores.pool(type.create(folder)));
        var database = table.database();
        OpenStores.save(table, "Ada"); // a worker of the kind "sites"
        new KindTable("shop", Map.of("early", bean(Site.class))).register(database);
        new KindTable("shop", Map.of("sites", bean(Site.class), "orders", bean(Order.class))).register(database);

        for (Class<?> state : new Class<?>[] {Site.class, Page.class, Later.Site.class}) {
            assertThatThrownBy(() -> new KindTable("shop", Map.of("pages", bean(state))).register(database))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("@Kind(\"sites\")");
        }

        Stream.of(
                        Map.of("named", new Declaration(Site.class, false)),
                        Map.of("sites", bean(Site.class), "second", bean(Site.class)), // no kind is missing
                        Map.of("early", bean(Site.class)), // a caller with few beans
                        Map.of("buildings", bean(Building.Site.class)), // only the same simple name
                        Map.of("texts", bean(String.class)), // another type
                        Map.of("purchases", bean(Order.class))) // "orders" has no workers
                .forEach(kinds -> new KindTable("shop", kinds).register(database));
        new KindTable("another application", Map.of("pages", bean(Site.class))).register(database);
    }
}
