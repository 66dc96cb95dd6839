package dev.dispatch.center.superhero.roster;

import dev.dispatch.grid.roster.MembershipView;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The last placements of a roster and the number of its moves. */
final class PlacementHistory {
    private static final int CAPACITY = 16;

    private static final Comparator<PlacementHistory> ORDER = Comparator.comparingInt(PlacementHistory::epoch)
            .thenComparing(PlacementHistory::since)
            .thenComparing(history -> history.placements.toString());

    private final List<Placement> placements = new ArrayList<>();
    private int epoch;

    /** The history with more moves. Ties are broken in the same way on all replicas. */
    static PlacementHistory latest(PlacementHistory a, PlacementHistory b) {
        return ORDER.compare(a, b) < 0 ? b : a;
    }

    /** How often the roster has moved. */
    int epoch() {
        return epoch;
    }

    /** The oldest comes first. Empty until the roster has a home. */
    List<Placement> all() {
        return List.copyOf(placements);
    }

    boolean isAt(UUID member) {
        return !placements.isEmpty() && current().centerId().equals(member);
    }

    /** Start of the current placement; {@link Instant#EPOCH} if there is none. */
    Instant since() {
        return placements.isEmpty() ? Instant.EPOCH : current().since();
    }

    /**
     * Moves the roster to another member, and returns the previous placement; null if there was none, or it was the
     * same member before a merge.
     *
     * @param members determine the reason; may be null for the first placement
     */
    @Nullable
    Placement moveTo(Placement next, @Nullable MembershipView members) {
        if (placements.isEmpty()) {
            placements.add(next);
            return null;
        }
        Placement previous = current();
        if (members != null
                && members.merged().contains(previous.centerId())
                && previous.city().equals(next.city())) {
            // the same member under a new id is no move
            placements.set(
                    placements.size() - 1,
                    new Placement(next.centerId(), previous.city(), previous.since(), previous.reason()));
            return null;
        }
        epoch++;
        placements.add(next.withReason(members == null ? null : members.whyMovedFrom(previous.centerId())));
        if (placements.size() > CAPACITY) {
            placements.remove(0);
        }
        return previous;
    }

    /** The placements of a living worker. */
    List<Placement> of(WorkerSnapshot worker) {
        return life(Math.max(0, placements.size() - 1 - worker.epoch()), placements.size());
    }

    /**
     * The placements of a worker that is gone: all that began before its end, except those that ended before it
     * enlisted.
     */
    List<Placement> of(Tombstone tombstone) {
        int end = countUntil(tombstone.at());
        return life(Math.max(0, countUntil(tombstone.enlistedAt()) - 1), end);
    }

    private int countUntil(long epochMillis) {
        return (int) placements.stream()
                .filter(placement -> placement.since().toEpochMilli() <= epochMillis)
                .count();
    }

    private List<Placement> life(int from, int to) {
        List<Placement> life = new ArrayList<>(placements.subList(from, to));
        if (!life.isEmpty()) {
            life.set(0, life.get(0).withReason(null));
        }
        return life;
    }

    void load(int otherEpoch, List<Placement> others) {
        epoch = otherEpoch;
        placements.addAll(others);
    }

    private Placement current() {
        return placements.get(placements.size() - 1);
    }
}
