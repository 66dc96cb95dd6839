package dev.dispatch.engine.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.core.DistributedObject;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Slow;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;

@Slow
class RehearsalTests {
    /** A rehearsal that ends early would still run without an error, but warm up less. */
    @Test
    void workerTakesItsTurnAndEndsOutsideTheCluster() {
        try (ConfigurableApplicationContext application =
                HookedApplication.of(FreePorts.first(), bean -> bean).run("--dispatch.store.type=none")) {
            HazelcastInstance member = HookedApplication.engine(application).getBean(HazelcastInstance.class);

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
}
