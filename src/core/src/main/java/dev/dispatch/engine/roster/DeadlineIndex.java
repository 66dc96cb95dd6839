package dev.dispatch.engine.roster;

import java.util.BitSet;
import java.util.function.IntToLongFunction;

/**
 * Finds the slot with the earliest deadline: a tournament tree with 4 bytes a slot. Of equal deadlines, the lower slot comes first, so all
 * replicas agree, whatever their history. A change takes logarithmic time.
 */
final class DeadlineIndex {
    private final IntToLongFunction deadlines;
    private final BitSet skipped = new BitSet();

    /** The winner of each inner node. Node {@code n} has the children {@code 2n} and {@code 2n + 1}; the slots follow the inner nodes. */
    private int[] winners = {};

    /** {@code deadlines} gives {@link Roster#NEVER} for a slot that is not used. */
    DeadlineIndex(IntToLongFunction deadlines) {
        this.deadlines = deadlines;
    }

    /** Reads the deadlines of so many slots. */
    void rebuild(int slots) {
        winners = new int[slots];
        for (int node = slots - 1; node > 0; node--) {
            winners[node] = play(node);
        }
    }

    /** Must be called after each change of a deadline. */
    void update(int slot) {
        for (int node = (winners.length + slot) / 2; node > 0; node /= 2) {
            int winner = play(node);
            if (winner == winners[node] && winner != slot) {
                return;
            }
            winners[node] = winner;
        }
    }

    /** The slot of {@link #earliest}, unless that is {@link Roster#NEVER}. */
    int first() {
        return winner(1);
    }

    long earliest() {
        return winners.length == 0 ? Roster.NEVER : deadline(first());
    }

    /** Leaves a slot out until {@link #restoreSkipped}. No slot may move meanwhile. */
    void skip(int slot) {
        skipped.set(slot);
        update(slot);
    }

    void restoreSkipped() {
        for (int slot = skipped.nextSetBit(0); slot >= 0; slot = skipped.nextSetBit(slot)) {
            skipped.clear(slot);
            update(slot);
        }
    }

    private int play(int node) {
        int left = winner(2 * node);
        int right = winner(2 * node + 1);
        int order = Long.compare(deadline(left), deadline(right));
        return order == 0 ? Math.min(left, right) : order < 0 ? left : right;
    }

    private int winner(int node) {
        return node < winners.length ? winners[node] : node - winners.length;
    }

    private long deadline(int slot) {
        return skipped.get(slot) ? Roster.NEVER : deadlines.applyAsLong(slot);
    }
}
