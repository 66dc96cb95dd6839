package dev.dispatch.engine.roster;

import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * The terms in which a copy of a roster was used. A cluster with a store begins a higher term whenever it loses an instance, and only one side
 * of a split gets it. Without a store, there are no terms.
 *
 * @param terms the latest ones, in ascending order
 * @param answersSince commands of this term or a later one are deduplicated reliably; see {@link WorkerRoster#remembers}
 * @param isStale whether the store may have later changes. The roster then counts as not loaded
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Lineage(long[] terms, long answersSince, boolean isStale) {
    static final Lineage NONE = new Lineage(new long[0], 0, false);

    /** A copy from an earlier term is merged worker by worker, which is never wrong. */
    private static final int KEPT_TERMS = 32;

    /** The latest term; 0 if there is none. */
    long term() {
        return terms.length == 0 ? 0 : terms[terms.length - 1];
    }

    /** The earliest term that is kept; 0 if there is none. */
    long earliestTerm() {
        return terms.length == 0 ? 0 : terms[0];
    }

    /** Whether this copy has gone on from the other one. It then has all changes that were acknowledged there. */
    boolean continues(Lineage other) {
        return term() > other.term() && Arrays.binarySearch(terms, other.term()) >= 0;
    }

    Lineage entered(long term) {
        boolean begins = term() == 0 || answersSince > term(); // after a load, or a merge of equal terms
        return term <= term() ? this : new Lineage(termsWith(term), begins ? term : answersSince, isStale);
    }

    /** The lineage of a merged roster. A merge keeps all answers, but can lose the changes of the lower term, or of equal terms. */
    Lineage plus(Lineage other, boolean stale) {
        long safe = term() == other.term() ? term() + 1 : Math.max(term(), other.term());
        long since = Math.max(safe, Math.max(answersSince, other.answersSince));
        return new Lineage(termsWith(other.terms), since, stale);
    }

    private long[] termsWith(long... others) {
        long[] all = LongStream.concat(LongStream.of(terms), LongStream.of(others))
                .sorted()
                .distinct()
                .toArray();
        return Arrays.copyOfRange(all, Math.max(0, all.length - KEPT_TERMS), all.length);
    }
}
