package dev.dispatch.engine.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.core.DistributedObject;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import dev.dispatch.grid.member.HazelcastInternals;
import dev.dispatch.grid.member.MigrationPacer;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Slow;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.ConfigurableApplicationContext;

/** What keeps turns punctual while rosters move to a new instance. */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JoinPreparationTests {
    private final ConfigurableApplicationContext application =
            HookedApplication.of(FreePorts.first(), bean -> bean).run("--dispatch.store.type=none");
    private final HazelcastInstance member =
            HookedApplication.engine(application).getBean(HazelcastInstance.class);

    @AfterAll
    void stop() {
        application.close();
    }

    @Test
    void applicationPacesItsMigrations() {
        assertThat(HazelcastInternals.node(member).partitionService.getMigrationInterceptor())
                .isInstanceOf(MigrationPacer.class);
    }

    /** A rehearsal that ends early would still run without an error, but warm up less. */
    @Test
    void rehearsedWorkerTakesItsTurnAndEndsOutsideTheCluster() {
        RosterCheckpoint saved = new Rehearsal(member, InstantSource.system()).run();

        assertThat(saved.workers()).singleElement().satisfies(worker -> {
            assertThat(worker.turns()).isOne();
            assertThat(worker.isAlive()).isFalse();
        });
        assertThat(member.getDistributedObjects())
                .extracting(DistributedObject::getName)
                .noneMatch(name -> name.contains("rehearsal"));
    }
}
