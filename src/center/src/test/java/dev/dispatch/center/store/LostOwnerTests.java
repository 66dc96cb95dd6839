package dev.dispatch.center.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.cluster.Address;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.partition.impl.PartitionDataSerializerHook;
import com.hazelcast.internal.server.OperationPacketFilter;
import com.hazelcast.spi.impl.SpiDataSerializerHook;
import com.hazelcast.test.Accessors;
import com.hazelcast.test.PacketFiltersUtil;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.center.superhero.registry.HeroCommand.Enlist;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.registry.RosterCommand.Terminate;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.testing.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The store after the crash of an owner whose backup lacks the last changes. */
@Slow
class LostOwnerTests {
    @TempDir
    static Path folder;

    @RegisterExtension
    final TestCluster cluster = new TestCluster(
            "dispatch.store.type=sqlite",
            "dispatch.store.file=" + folder.resolve("heroes.db"),
            "dispatch.hero.max-wound=0");

    @Test
    void storeHasNoEndAndNoEnlistmentThatTheBackupLacks() {
        TestCenter gotham = cluster.start("Gotham");
        TestCenter metropolis = cluster.start("Metropolis");
        cluster.awaitSize(2);
        RunningStore.beatWhenLoaded(cluster);
        Rosters rosters = gotham.bean(Rosters.class);
        List<String> names = IntStream.range(0, 100)
                .mapToObj(number -> "Hero " + number)
                .filter(name -> rosters.own().contains(rosters.key(name)))
                .toList();
        String veteran = names.get(0);
        String newcomer = names.get(1);
        gotham.enlist(veteran);
        RunningStore.awaitSaved(cluster);
        double failures = gotham.failures("store");

        dropBackupsFrom(gotham.hazelcast());
        UUID termination = UUID.randomUUID();
        runAtOwner(
                rosters, veteran, new Terminate(termination, WorkerSelection.named(List.of(veteran)), cluster.now()));
        TurnRules rules = gotham.bean(TurnRules.class);
        runAtOwner(rosters, newcomer, new Enlist(UUID.randomUUID(), List.of(newcomer), cluster.now(), rules));
        // An attempt to save has given up on the backup
        await().atMost(Duration.ofSeconds(60)).until(() -> gotham.failures("store") > failures);
        gotham.crash();
        cluster.awaitSize(1);

        assertThat(metropolis.everybody()).containsOnlyKeys(veteran);
        HeroDatabase database = metropolis.bean(HeroDatabase.class);
        Rosters remaining = metropolis.bean(Rosters.class);
        assertThat(database.find(remaining.key(veteran), veteran)).get().returns(true, WorkerSnapshot::isAlive);
        assertThat(database.find(remaining.key(newcomer), newcomer)).isEmpty();
    }

    /** Also drops the copies that would repair the backups. */
    private static void dropBackupsFrom(HazelcastInstance owner) {
        PacketFiltersUtil.setCustomFilter(owner, new OperationPacketFilter(Accessors.getSerializationService(owner)) {
            @Override
            protected Action filterOperation(Address receiver, int factory, int type) {
                boolean isBackup = factory == SpiDataSerializerHook.F_ID && type == SpiDataSerializerHook.BACKUP;
                boolean isCopy = factory == PartitionDataSerializerHook.F_ID
                        && type == PartitionDataSerializerHook.REPLICA_SYNC_RESPONSE;
                return isBackup || isCopy ? Action.DROP : Action.ALLOW;
            }
        });
    }

    /** Does not wait for the backup. */
    private static void runAtOwner(Rosters rosters, String name, RosterCommand<Integer> command) {
        var unused = rosters.submit(Set.of(rosters.key(name)), command)
                .toCompletableFuture()
                .join();
    }
}
