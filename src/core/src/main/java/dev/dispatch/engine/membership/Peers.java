package dev.dispatch.engine.membership;

import dev.dispatch.engine.store.InstanceTable.Voters;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** The cluster as a {@link Quorum} sees it: that of Hazelcast, or of a simulation. */
public interface Peers {
    /** A member; a lite one holds no data. */
    record Peer(UUID process, boolean holdsData) {}

    /**
     * What an instance tells another one, as a question or an answer.
     *
     * @param term the highest that it has proposed or heard of
     * @param proposals the lists that may replace these voters at any time, or have done so
     * @param counted the processes of its members that vote or hold data
     * @param isReady false while it has rosters to merge or retire
     * @param hasResigned whether it stops, and will never act or be counted again
     * @param seenAt see {@link Roll#seenAt}
     */
    record Stance(
            UUID process,
            long term,
            Voters voters,
            List<Voters> proposals,
            Set<UUID> counted,
            boolean isReady,
            boolean hasResigned,
            long seenAt) {}

    /** The members by their ids, which change in a merge; the oldest first. The same object until that changes. */
    Map<UUID, Peer> members();

    /** Calls {@link Quorum#answer} at another member. Fails within seconds if there is no answer. */
    CompletionStage<Stance> ask(UUID member, Stance own);

    /** Whether each roster has a backup, as far as there are members for that. */
    boolean isReplicated();

    /** Whether this instance has rosters that are not merged into its cluster yet. */
    boolean isMerging();

    /** Has all rosters of a term up to this one loaded again. */
    CompletionStage<?> retire(long term);
}
