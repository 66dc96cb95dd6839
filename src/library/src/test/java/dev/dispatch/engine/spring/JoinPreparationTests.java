package dev.dispatch.engine.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.core.DistributedObject;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.member.internals.HazelcastInternals;
import dev.dispatch.engine.cluster.member.internals.MigrationPacer;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.spring.lifecycle.Rehearsal;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.HookedApplication;
import dev.dispatch.testing.Slow;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** What keeps turns punctual while shards move to a new instance. */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JoinPreparationTests {

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ConfigurableApplicationContext application =
            dispatch.application(HookedApplication.class).run("--dispatch.store.type=none");
    private final HazelcastInstance member = EngineInternals.member(application);

    @Test
    void applicationPacesItsMigrations() {
        assertThat(HazelcastInternals.node(member).partitionService.getMigrationInterceptor())
                .isInstanceOf(MigrationPacer.class);
    }

    /** A rehearsal that ends early would still run without an error, but warm up less. */
    @Test
    void rehearsedWorkerTakesItsTurnAndEndsOutsideTheCluster() {
        ShardCheckpoint saved = new Rehearsal(member, InstantSource.system()).run();

        assertThat(saved.workers()).singleElement().satisfies(worker -> {
            assertThat(worker.turns()).isOne();
            assertThat(worker.isAlive()).isFalse();
        });
        assertThat(member.getDistributedObjects())
                .extracting(DistributedObject::getName)
                .noneMatch(name -> name.contains("rehearsal"));
    }
}
