package dev.dispatch.engine.model.roster;

import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A sort order of workers: by a field, then by name.
 *
 * @param inState null unless the field is one of the state
 */
public record WorkerOrder(String field, @Nullable StateField inState) {
    public static final WorkerOrder NAME = new WorkerOrder("name");
    public static final WorkerOrder INSTANCE = new WorkerOrder("instance");
    public static final String TURNS = "turns";
    public static final String NEXT_TURN = "nextTurnAt";
    public static final String ENLISTED = "enlistedAt";
    private static final String STATE = "state";

    public static final WorkerOrder NEXT_TURN_AT = new WorkerOrder(NEXT_TURN);
    public static final WorkerOrder ENLISTED_AT = new WorkerOrder(ENLISTED);
    public static final Comparator<String> BY_NAME =
            String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder());

    public WorkerOrder(String field) {
        this(field, null);
    }

    public static WorkerOrder of(StateField field) {
        return new WorkerOrder(STATE, field);
    }

    /** The fields by which workers with these keys can be sorted. */
    public static List<String> fields(SortKeys<?> keys) {
        return Stream.concat(Stream.of(NAME.field, INSTANCE.field, TURNS, NEXT_TURN), keys.numbers().keySet().stream())
                .toList();
    }

    public long rank(SortKeys<?> keys, WorkerSnapshot worker) {
        return switch (field) {
            case "name", "instance", STATE -> 0;
            case TURNS -> worker.turns();
            case NEXT_TURN -> worker.nextTurnAt();
            case ENLISTED -> worker.enlistedAt();
            default -> keys.number(field, worker.state());
        };
    }

    /** What decides between workers of the same rank. */
    public FieldValue value(Supplier<Record> state) {
        return inState == null ? FieldValue.NULL : inState.valueIn(state.get());
    }

    /**
     * Compares workers of any rosters, and is not thread-safe. For {@link #INSTANCE} it compares names only: a snapshot
     * does not say where the worker lives.
     */
    public Comparator<WorkerSnapshot> comparator(SortKeys<?> keys) {
        IdentityHashMap<WorkerSnapshot, FieldValue> parsed = new IdentityHashMap<>();
        return Comparator.<WorkerSnapshot>comparingLong(worker -> rank(keys, worker))
                .thenComparing(worker -> parsed.computeIfAbsent(worker, first -> value(worker::state)))
                .thenComparing(WorkerSnapshot::name, BY_NAME);
    }
}
