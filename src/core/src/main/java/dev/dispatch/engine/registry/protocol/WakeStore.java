package dev.dispatch.engine.registry.protocol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.core.ReadOnly;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.roster.Roster;
import java.util.Map.Entry;
import org.jspecify.annotations.Nullable;

/** Tells the owner of a roster that the outbox has rows for it. */
public final class WakeStore implements EntryProcessor<Integer, Roster, Boolean>, ReadOnly, HazelcastInstanceAware {

    private static final long serialVersionUID = 1;
    private static final String LISTENER = "dispatch.wake-store";

    private transient volatile @Nullable Runnable listener;

    /** The listener runs on a partition thread, and must not block. */
    public static void listen(HazelcastInstance member, Runnable listener) {
        member.getUserContext().put(LISTENER, listener);
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        listener = (Runnable) member.getUserContext().get(LISTENER);
    }

    @Override
    public Boolean process(Entry<Integer, @Nullable Roster> entry) {
        Runnable present = listener;
        if (present != null) {
            present.run();
        }
        return present != null;
    }

    @Override
    public @Nullable EntryProcessor<Integer, Roster, Boolean> getBackupProcessor() {
        return null;
    }
}
