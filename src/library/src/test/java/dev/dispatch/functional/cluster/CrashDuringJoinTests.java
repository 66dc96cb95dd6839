package dev.dispatch.functional.cluster;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.HookedApplication;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;

/** The only instance that holds data crashes while another one joins. */
@Slow
class CrashDuringJoinTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    /** The crash comes during the claim of a name, during the comparison of the settings, or right after both. */
    @ParameterizedTest
    @CsvSource({
        "none, NameClaims.claim, getMap",
        "none, NameClaims.requireSameSettings, getMap",
        "none, Instances.<init>, getCluster",
        "sqlite, NameClaims.requireSameSettings, getMap"
    })
    void joiningInstanceTakesOver(String store, String step, String call, @TempDir Path folder) {
        String[] settings = {"--dispatch.store.type=" + store, "--dispatch.store.file=" + folder.resolve("db")};
        ConfigurableApplicationContext old =
                dispatch.application(HookedApplication.class).run(settings);

        counters(old).enlist("Old", 0);
        HazelcastInstance peer = EngineInternals.member(old);
        Runnable crash = peer.getLifecycleService()::terminate;

        ConfigurableApplicationContext heir = dispatch.application(HookedApplication.class)
                .beans(HookedApplication.when(step, call, crash))
                .run(settings);

        assertThat(peer.getLifecycleService().isRunning()).isFalse();
        assertThat(counters(heir).enlist("Old", 0)).isEqualTo(store.equals("none"));
        counters(heir).enlist("New", 0);
        await().until(() -> counters(heir).find("New").orElseThrow().state() > 0);
        assertThat(EngineInternals.claims(heir).all())
                .containsOnlyKeys(EngineInternals.instances(heir).self().name());
    }

    private static Workers<Integer> counters(ConfigurableApplicationContext instance) {
        return workers(instance, "counters");
    }
}
