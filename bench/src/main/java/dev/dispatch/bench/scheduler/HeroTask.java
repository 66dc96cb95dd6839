package dev.dispatch.bench.scheduler;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import com.hazelcast.scheduledexecutor.NamedTask;
import com.hazelcast.scheduledexecutor.StatefulTask;
import dev.dispatch.bench.peer.PeerHero;
import dev.dispatch.bench.peer.TurnMetrics;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A hero as a task: each run is a turn, after which Hazelcast replicates the state from {@link #save} to the backup.
 */
final class HeroTask
        implements Runnable,
                NamedTask,
                StatefulTask<String, int[]>,
                HazelcastInstanceAware,
                IdentifiedDataSerializable {
    static final int FACTORY_ID = 1;

    /** The key of the {@link TurnMetrics} in the user context of a member. */
    static final String METRICS = "metrics";

    /** One entry for all numbers: each entry adds a key and a type to every message. */
    private static final String RECORD = "record";

    private final PeerHero hero = new PeerHero();
    private String name = "";

    private @Nullable TurnMetrics metrics;

    /** For deserialization; Hazelcast then calls {@link #readData}. */
    HeroTask() {}

    HeroTask(String name) {
        this.name = name;
    }

    @Override
    public void run() {
        if (metrics == null) {
            throw new IllegalStateException(name + " runs outside a member");
        }
        hero.takeTurn(ThreadLocalRandom.current());
        metrics.countTurn();
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public void save(Map<String, int[]> snapshot) {
        snapshot.put(RECORD, hero.save());
    }

    @Override
    public void load(Map<String, int[]> snapshot) {
        int[] saved = snapshot.get(RECORD);
        if (saved != null) {
            hero.restore(saved);
        }
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance hazelcast) {
        metrics = (TurnMetrics) hazelcast.getUserContext().get(METRICS);
    }

    @Override
    public int getFactoryId() {
        return FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return 1;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        out.writeString(name);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        String read = in.readString();
        name = read == null ? "" : read;
    }
}
