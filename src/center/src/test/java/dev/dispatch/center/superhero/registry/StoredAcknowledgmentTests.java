package dev.dispatch.center.superhero.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.center.superhero.registry.HeroCommand.Enlist;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.WorkersUnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/** Changes that are acknowledged when the store has them. */
@Slow
class StoredAcknowledgmentTests {
    @TempDir
    static Path folder;

    @RegisterExtension
    final TestCluster cluster = new TestCluster(
            "dispatch.store.type=sqlite", "dispatch.store.file=" + folder.resolve(System.nanoTime() + ".db"));

    /** Otherwise a loss of power could undo a commit. */
    @Test
    void sqliteFlushesEachCommit() {
        JdbcTemplate store = new JdbcTemplate(cluster.start("Gotham").bean(DataSource.class));

        assertThat(store.queryForObject("PRAGMA synchronous", Integer.class))
                .as("FULL")
                .isEqualTo(2);
    }

    @Test
    void changeIsNotAcknowledgedIfItsRosterIsLostBeforeItIsSaved() {
        TestCenter gotham = cluster.start("Gotham");
        DispatchProperties properties = gotham.bean(DispatchProperties.class);
        TurnRules rules = gotham.bean(TurnRules.class);
        Rosters rosters =
                new Rosters(
                        gotham.bean(HazelcastInstance.class),
                        gotham.bean(Instances.class),
                        RegistryConfiguration.ROSTERS,
                        true,
                        "") {
                    /** As if owner and backups crashed after their answer. */
                    @Override
                    public <R extends @Nullable Object> CompletionStage<R> submit(
                            int key, EntryProcessor<Integer, Roster, R> processor) {
                        return super.submit(key, processor).thenApply(answer -> {
                            if (processor instanceof Enlist) {
                                cluster.pass(Duration.ofSeconds(1));
                                gotham.hazelcast()
                                        .getMap(RegistryConfiguration.ROSTERS)
                                        .delete(key);
                            }
                            return answer;
                        });
                    }
                };
        HeroRosterClient client = new HeroRosterClient(
                rosters,
                gotham.centers().instances(),
                properties,
                () -> true,
                System::nanoTime,
                LockSupport::parkNanos);
        int key = rosters.key("Batman");
        Enlist enlist = new Enlist(UUID.randomUUID(), List.of("Batman"), cluster.now(), rules);
        awaitLoaded(rosters, key);

        assertThatThrownBy(() -> client.execute(key, enlist))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("the heroes were loaded again")
                .hasMessageEndingWith("the change may or may not have been made");
        awaitLoaded(rosters, key);
        cluster.beat();
        assertThat(gotham.bean(HeroRosterClient.class).execute(key, enlist)).isEqualTo(1);
    }

    private static void awaitLoaded(Rosters rosters, int key) {
        await().until(() ->
                !rosters.sweep(Set.of(key)).toCompletableFuture().join().isEmpty());
    }
}
