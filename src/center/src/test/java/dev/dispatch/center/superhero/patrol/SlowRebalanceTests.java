package dev.dispatch.center.superhero.patrol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import com.hazelcast.test.Accessors;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.testing.Slow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Slow
class SlowRebalanceTests {
    @RegisterExtension
    final TestCluster cluster = new TestCluster("dispatch.hero.max-wound=0");

    @Test
    void rebalanceWithPausesIsOneTakeover() {
        TestCenter gotham = cluster.start("Gotham");
        TestCenter capitol = cluster.start("Capitol");
        cluster.awaitSize(2);
        gotham.setDrained(capitol, true);
        gotham.registry().enlist(500);
        cluster.patrol(Duration.ofSeconds(1));
        List<Takeover> takeovers = capitol.events(Takeover.class);
        Semaphore migrations = limitMigrations(gotham);

        try {
            gotham.setDrained(capitol, false);
            for (int round = 0; round < 3; round++) {
                int before = capitol.bean(Rosters.class).own().size();
                await().until(() -> {
                    migrations.release();
                    return capitol.bean(Rosters.class).own().size() > before + 1;
                });
                beatAndReport(capitol);
            }
        } finally {
            migrations.release(1_000);
        }
        cluster.awaitSafe();

        int moved = gotham.namesIn("Capitol").size();
        await().until(() -> {
            beatAndReport(capitol);
            return takeovers.stream().mapToLong(Takeover::heroes).sum() == moved;
        });
        assertThat(takeovers).hasSize(1);
    }

    private void beatAndReport(TestCenter center) {
        center.beat();
        cluster.pass(Duration.ofSeconds(2));
        center.report();
    }

    /** From now on, each migration needs a permit. */
    private static Semaphore limitMigrations(TestCenter oldest) {
        Semaphore permits = new Semaphore(0);
        Accessors.getNode(oldest.hazelcast()).partitionService.setMigrationInterceptor(new MigrationInterceptor() {
            @Override
            public void onMigrationStart(MigrationParticipant participant, MigrationInfo migration) {
                if (participant == MigrationParticipant.MASTER) {
                    permits.acquireUninterruptibly();
                }
            }
        });
        return permits;
    }
}
