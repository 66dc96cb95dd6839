package dev.dispatch.center.superhero.patrol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.MigrationListener;
import com.hazelcast.partition.MigrationState;
import com.hazelcast.partition.ReplicaMigrationEvent;
import java.time.Duration;
import java.time.InstantSource;
import org.springframework.stereotype.Component;

/** Knows whether the cluster is moving partitions, without asking another center. Thread-safe. */
@Component
final class MigrationActivity implements MigrationListener {
    /** Migrations count as finished after this silence, because the last event is lost if the oldest center crashes. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final InstantSource clock;
    private volatile long activeUntil;

    MigrationActivity(HazelcastInstance hazelcast, InstantSource clusterClock) {
        this.clock = clusterClock;
        hazelcast.getPartitionService().addMigrationListener(this);
    }

    /** Whether migrations were in progress after this time, in epoch milliseconds. */
    boolean wasActiveAfter(long time) {
        return activeUntil > time;
    }

    @Override
    public void migrationStarted(MigrationState state) {
        update(state);
    }

    @Override
    public void replicaMigrationCompleted(ReplicaMigrationEvent event) {
        update(event.getMigrationState());
    }

    @Override
    public void replicaMigrationFailed(ReplicaMigrationEvent event) {
        update(event.getMigrationState());
    }

    @Override
    public void migrationFinished(MigrationState state) {
        activeUntil = clock.millis();
    }

    private void update(MigrationState state) {
        activeUntil = clock.millis() + (state.getRemainingMigrations() > 0 ? TIMEOUT.toMillis() : 0);
    }
}
