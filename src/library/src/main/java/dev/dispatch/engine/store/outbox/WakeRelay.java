package dev.dispatch.engine.store.outbox;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.core.ReadOnly;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.grid.roster.Roster;
import java.util.Map.Entry;
import org.jspecify.annotations.Nullable;

/** Tells the owner of a roster that the outbox has rows for it. Answers whether the owner needed to know. */
final class WakeRelay implements EntryProcessor<Integer, Roster, Boolean>, ReadOnly, HazelcastInstanceAware {

    private static final long serialVersionUID = 1;

    private transient volatile @Nullable Committer committer;

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        committer = Committer.of(member);
    }

    @Override
    public Boolean process(Entry<Integer, @Nullable Roster> entry) {
        Committer present = committer;
        return present != null && present.requestRelay();
    }

    @Override
    public @Nullable EntryProcessor<Integer, Roster, Boolean> getBackupProcessor() {
        return null;
    }
}
