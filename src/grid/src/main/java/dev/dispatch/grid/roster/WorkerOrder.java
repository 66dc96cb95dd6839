package dev.dispatch.grid.roster;

import java.util.Comparator;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/** A sort order of workers: by a field, then by name. */
public record WorkerOrder(String field) {
    public static final WorkerOrder NAME = new WorkerOrder("name");
    public static final WorkerOrder CENTER = new WorkerOrder("center");
    private static final String TURNS = "turns";
    private static final String NEXT_TURN = "nextTurnAt";
    public static final Comparator<String> BY_NAME =
            String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder());

    /** The fields by which workers with these keys can be sorted. */
    public static List<String> fields(SortKeys<?> keys) {
        return Stream.concat(Stream.of(NAME.field, CENTER.field, TURNS, NEXT_TURN), keys.numbers().keySet().stream())
                .toList();
    }

    /** The key of each slot. It ignores the member, which is the same for all workers of a roster. */
    IntToLongFunction ranks(WorkerColumns workers) {
        return switch (field) {
            case "name", "center" -> slot -> 0;
            case TURNS -> slot -> workers.turns[slot];
            case NEXT_TURN -> slot -> workers.nextTurnAt[slot];
            default -> workers.sortValues(field);
        };
    }

    long rank(SortKeys<?> keys, WorkerSnapshot worker) {
        return switch (field) {
            case "name", "center" -> 0;
            case TURNS -> worker.turns();
            case NEXT_TURN -> worker.nextTurnAt();
            default -> keys.number(field, worker.state());
        };
    }

    /**
     * Compares workers of any rosters. For {@link #CENTER} it compares names only: a snapshot does not say where the
     * worker lives.
     */
    public Comparator<WorkerSnapshot> comparator(SortKeys<?> keys) {
        return Comparator.<WorkerSnapshot>comparingLong(worker -> rank(keys, worker))
                .thenComparing(WorkerSnapshot::name, BY_NAME);
    }
}
