package dev.dispatch.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.testing.TestSettings;
import java.io.File;
import org.junit.jupiter.api.Test;

class StoreLocationTests {
    private static final String BEYOND_LOOPBACK = "dispatch.bind-address=0.0.0.0";

    @Test
    void centersOnLoopbackHaveFileOfTheirCluster() {
        assertThat(location()).isEqualTo("Optional[data/dispatch.db]");
        assertThat(location("dispatch.cluster.name=a/b")).isEqualTo("Optional[data/a_b.db]");
        assertThat(location("dispatch.store.file=/x/y.db")).isEqualTo("Optional[/x/y.db]");
    }

    @Test
    void centersBeyondLoopbackHaveNoFile() {
        assertThat(StoreLocation.of(TestSettings.of(BEYOND_LOOPBACK))).isEmpty();

        DispatchProperties sqlite = TestSettings.of(BEYOND_LOOPBACK, "dispatch.store.type=sqlite");
        assertThatThrownBy(() -> StoreLocation.of(sqlite))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("dispatch.store.url");
    }

    @Test
    void databaseGoesBeforeFile() {
        String url = "dispatch.store.url=jdbc:postgresql://alice:secret@host/heroes?password=secret";

        assertThat(location(url, "dispatch.store.type=none")).isEqualTo("Optional[jdbc:postgresql://host/heroes]");
        assertThat(location(BEYOND_LOOPBACK, url)).contains("host/heroes");
    }

    @Test
    void noStoreIfNoneIsWanted() {
        assertThat(StoreLocation.of(TestSettings.of("dispatch.store.type=none")))
                .isEmpty();
    }

    private static String location(String... settings) {
        return StoreLocation.of(TestSettings.of(settings)).toString().replace(File.separatorChar, '/');
    }
}
