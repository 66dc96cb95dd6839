package dev.dispatch.engine.shard.memory;

import java.util.BitSet;
import java.util.function.IntToLongFunction;

/**
 * Finds the slot with the earliest deadline: a tournament tree with 4 bytes a slot. Of equal deadlines, the lower slot
 * comes first, so all replicas agree, whatever their history. A change takes logarithmic time.
 */
public final class DeadlineIndex {
    private final IntToLongFunction deadlines;
    private final BitSet skipped = new BitSet();

    /**
     * The winner of each inner node. Node {@code n} has the children {@code 2n} and {@code 2n + 1}; the slots follow
     * the inner nodes.
     */
    private int[] winners = {};

    /** {@code deadlines} gives {@link Long#MAX_VALUE} for a slot that is not used. */
    public DeadlineIndex(IntToLongFunction deadlines) {
        this.deadlines = deadlines;
    }

    /** Builds the tree again for this number of slots. */
    public void rebuild(int slots) {
        winners = new int[slots];
        for (int node = slots - 1; node > 0; node--) {
            winners[node] = play(node);
        }
    }

    /** Must be called after each change of a deadline. */
    public void update(int slot) {
        int winner = slot;
        long earliest = deadline(slot);
        for (int node = winners.length + slot; node > 1; node /= 2) {
            int rival = winner(node ^ 1); // of the sibling
            long rivalsDeadline = deadline(rival);
            if (comesFirst(rival, rivalsDeadline, winner, earliest)) {
                winner = rival;
                earliest = rivalsDeadline;
            }
            if (winner == winners[node / 2] && winner != slot) {
                return;
            }
            winners[node / 2] = winner;
        }
    }

    /** The slot of {@link #earliest}, unless that is {@link Long#MAX_VALUE}. */
    public int first() {
        return winner(1);
    }

    public long earliest() {
        return winners.length == 0 ? Long.MAX_VALUE : deadline(first());
    }

    /** Leaves a slot out until {@link #restoreSkipped}. No slot may move meanwhile. */
    public void skip(int slot) {
        skipped.set(slot);
        update(slot);
    }

    public void restoreSkipped() {
        for (int slot = skipped.nextSetBit(0); slot >= 0; slot = skipped.nextSetBit(slot)) {
            skipped.clear(slot);
            update(slot);
        }
    }

    private int play(int node) {
        int left = winner(2 * node);
        int right = winner(2 * node + 1);
        return comesFirst(left, deadline(left), right, deadline(right)) ? left : right;
    }

    private static boolean comesFirst(int slot, long deadline, int other, long othersDeadline) {
        return deadline < othersDeadline || (deadline == othersDeadline && slot < other);
    }

    private int winner(int node) {
        return node < winners.length ? winners[node] : node - winners.length;
    }

    private long deadline(int slot) {
        return skipped.get(slot) ? Long.MAX_VALUE : deadlines.applyAsLong(slot);
    }
}
