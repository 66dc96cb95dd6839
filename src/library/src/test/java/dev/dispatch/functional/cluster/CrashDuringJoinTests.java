package dev.dispatch.functional.cluster;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.spy;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.boot.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.HookedApplication;
import dev.dispatch.grid.cluster.LocalInstance;
import dev.dispatch.grid.cluster.NameClaims;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/** The only instance that holds data crashes while another one joins. */
@Slow
class CrashDuringJoinTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    /** The step is a method of {@link NameClaims}, or the time after the claim. */
    @ParameterizedTest
    @CsvSource({"none, claim", "none, requireSameSettings", "none, afterClaim", "sqlite, requireSameSettings"})
    void joiningInstanceTakesOver(String store, String step, @TempDir Path folder) {
        String[] settings = {"--dispatch.store.type=" + store, "--dispatch.store.file=" + folder.resolve("db")};
        ConfigurableApplicationContext old =
                dispatch.application(HookedApplication.class).run(settings);

        counters(old).enlist("Old", 0);
        HazelcastInstance peer = EngineInternals.member(old);
        Runnable crash = peer.getLifecycleService()::terminate;

        ConfigurableApplicationContext heir = dispatch.application(HookedApplication.class)
                .beans(HookedApplication.hook(bean -> {
                    if (bean instanceof LocalInstance && step.equals("afterClaim")) {
                        crash.run();
                    }
                    return bean instanceof NameClaims claims ? runningAt(step, crash, claims) : bean;
                }))
                .run(settings);

        assertThat(peer.getLifecycleService().isRunning()).isFalse();
        assertThat(counters(heir).enlist("Old", 0)).isEqualTo(store.equals("none"));
        counters(heir).enlist("New", 0);
        await().until(() -> counters(heir).find("New").orElseThrow().state() > 0);
        ApplicationContext engine = EngineInternals.context(heir);
        assertThat(engine.getBean(NameClaims.class).all())
                .containsOnlyKeys(engine.getBean(LocalInstance.class).name());
    }

    /** Returns claims that run the action before this method uses a map. */
    private static NameClaims runningAt(String method, Runnable action, NameClaims claims) {
        HazelcastInstance member = spy(claims.hazelcast());
        doAnswer(call -> {
                    if (StackWalker.getInstance()
                            .walk(frames -> frames.anyMatch(
                                    frame -> frame.getMethodName().equals(method)))) {
                        action.run();
                    }
                    return call.callRealMethod();
                })
                .when(member)
                .getMap(anyString());
        return new NameClaims(member, claims.key(), claims.properties(), claims.choices());
    }

    private static Workers<Integer> counters(ConfigurableApplicationContext instance) {
        return workers(instance, "counters");
    }
}
