package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.core.ReadOnly;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.model.WorkerId;
import dev.dispatch.grid.roster.Roster;
import java.util.List;
import java.util.Map.Entry;
import org.jspecify.annotations.Nullable;

/** A query to a roster that the {@link Committer} of its owner answers, even if the roster is not loaded. */
public abstract class CommitterQuery<R extends @Nullable Object>
        implements EntryProcessor<Integer, Roster, R>, ReadOnly, HazelcastInstanceAware {
    private static final long serialVersionUID = 1;

    transient volatile @Nullable Committer committer;

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        committer = Committer.of(member);
    }

    /** Tells the owner that the outbox has rows for some of its workers. Answers whether the owner needed to know. */
    public static final class WakeRelay extends CommitterQuery<Boolean> {
        private static final long serialVersionUID = 1;

        private final List<WorkerId> workers;

        public WakeRelay(List<WorkerId> workers) {
            this.workers = workers;
        }

        public List<WorkerId> workers() {
            return workers;
        }

        @Override
        public Boolean process(Entry<Integer, @Nullable Roster> entry) {
            Committer owner = committer;
            return owner != null && owner.requestRelay(workers);
        }
    }

    /** Answers the {@link Committer#heapShortage} of the owner if the roster is missing; else null. */
    public static final class FindHeapShortage extends CommitterQuery<@Nullable String> {
        private static final long serialVersionUID = 1;

        @Override
        public @Nullable String process(Entry<Integer, @Nullable Roster> entry) {
            Committer owner = committer;
            return owner != null && entry.getValue() == null ? owner.heapShortage() : null;
        }
    }
}
