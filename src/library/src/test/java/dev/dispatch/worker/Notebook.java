package dev.dispatch.worker;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A receiver whose state is the texts of its messages, one after the other. A scheduled turn adds a dot. Names that
 * begin with "?" have no initial state.
 */
final class Notebook implements Receiver<String, Notebook.Note> {

    record Note(String text, @Nullable String idempotencyKey) implements WorkerMessage<String> {
        Note(String text) {
            this(text, null);
        }
    }

    static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    /** What else happens when a text is added. */
    final Map<String, Consumer<Turn>> actions = new HashMap<>();

    Function<String, Schedule> schedule = state -> Schedule.never();

    static void fail(Turn turn) {
        throw new IllegalStateException("No ink");
    }

    /** Handles what is due, and returns the state of a worker. */
    static String read(TestWorkers<String> workers, String name) {
        workers.pass(Duration.ZERO);
        return workers.find(name).map(Status::state).orElse("absent");
    }

    @Override
    public String receive(String state, Note note, Turn turn) {
        actions.getOrDefault(note.text(), any -> {}).accept(turn);
        return state + note.text();
    }

    @Override
    public @Nullable String initial(String name) {
        return name.startsWith("?") ? null : "";
    }

    @Override
    public String turn(String state, Turn turn) {
        return receive(state, new Note("."), turn);
    }

    @Override
    public Schedule schedule(String state) {
        return schedule.apply(state);
    }
}
