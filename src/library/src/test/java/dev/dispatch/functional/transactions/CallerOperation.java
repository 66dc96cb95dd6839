package dev.dispatch.functional.transactions;

import static dev.dispatch.functional.transactions.CallerOperation.Column.AFTER_TURN;
import static dev.dispatch.functional.transactions.CallerOperation.Column.CALL;
import static dev.dispatch.functional.transactions.CallerOperation.Column.ON_COMMIT;
import static dev.dispatch.functional.transactions.CallerOperation.Column.PLAIN;
import static dev.dispatch.functional.transactions.CallerOperation.Column.READ;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.functional.transactions.Shop.Append;
import dev.dispatch.functional.transactions.Shop.Note;
import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A method of {@link Workers} or {@link OnCommit}, with its effect on a worker as {@link Shop#inStore} describes it.
 *
 * @param name begins with the name of the method, which is followed by a space if it has several rows
 */
record CallerOperation(String name, Column column, String before, String after, Action action) {

    enum Column {
        READ,
        PLAIN,
        CALL,
        ON_COMMIT,
        AFTER_TURN
    }

    interface Action {
        void run(Workers<Note> notes, @Nullable Turn turn, String worker);
    }

    private static final Note NEW = new Note("new");

    static final List<CallerOperation> ALL = Stream.of(
                    read("find", Workers::find),
                    read("findEnded", (notes, name) -> notes.findEnded(name + " never")),
                    read("watch", (notes, name) -> notes.watch(name, _ -> {}).close()),
                    read(
                            "stream",
                            (notes, _) -> assertThat(notes.stream().findAny()).isPresent()),
                    read("page", (notes, name) -> notes.page(only(name), 0, 1)),
                    read("count", (notes, name) -> notes.count(only(name))),
                    read("countByInstance", (notes, _) -> notes.countByInstance()),
                    read("instanceOf", Workers::instanceOf),
                    direct("enlist one", PLAIN, "absent", "new", (notes, name) -> notes.enlist(name, NEW)),
                    direct("enlist many", PLAIN, "absent", "new", (notes, name) -> notes.enlist(Map.of(name, NEW))),
                    direct("put", PLAIN, "old", "new", (notes, name) -> notes.put(name, NEW)),
                    direct("update", PLAIN, "old", "new", (notes, name) -> notes.update(name, _ -> NEW)),
                    direct(
                            "send without a key",
                            PLAIN,
                            "old",
                            "old+",
                            (notes, name) -> notes.send(name, new Append(null))),
                    direct(
                            "send with a key",
                            PLAIN,
                            "old",
                            "old+",
                            (notes, name) -> notes.send(name, new Append("key"))),
                    direct("run", PLAIN, "old", "turned", Workers::run),
                    direct("pause", PLAIN, "old", "old, paused", Workers::pause),
                    direct("resume", PLAIN, "old, paused", "old", Workers::resume),
                    direct("terminate", PLAIN, "old", "ended", Workers::terminate),
                    direct("terminateAll", PLAIN, "old", "ended", (notes, name) -> notes.terminateAll(only(name))),
                    direct("erase", PLAIN, "old", "absent", Workers::erase),
                    direct("eraseAll", PLAIN, "old", "absent", (notes, name) -> notes.eraseAll(only(name))),
                    direct(
                            "call without a key",
                            CALL,
                            "old",
                            "old+",
                            (notes, name) -> notes.call(name, new Append(null))),
                    direct(
                            "call with a key",
                            CALL,
                            "old",
                            "old+",
                            (notes, name) -> notes.call(name, new Append("key"))),
                    deferred("enlist", "absent", "new", (later, name) -> later.enlist(name, NEW)),
                    deferred("put", "old", "new", (later, name) -> later.put(name, NEW)),
                    deferred("send", "old", "old+", (later, name) -> later.send(name, new Append(null))),
                    deferred("run", "old", "turned", OnCommit::run),
                    deferred("pause", "old", "old, paused", OnCommit::pause),
                    deferred("resume", "old, paused", "old", OnCommit::resume),
                    deferred("terminate", "old", "ended", OnCommit::terminate))
            .flatMap(List::stream)
            .toList();

    /** No name is a part of another one. */
    String worker(String visit) {
        return visit + name + ";";
    }

    private static WorkerQuery only(String name) {
        return WorkerQuery.all().nameContains(name);
    }

    private static List<CallerOperation> read(String name, BiConsumer<Workers<Note>, String> action) {
        return direct(name, READ, "old", "old", action);
    }

    private static List<CallerOperation> direct(
            String name, Column column, String before, String after, BiConsumer<Workers<Note>, String> action) {
        return List.of(
                new CallerOperation(name, column, before, after, (notes, _, worker) -> action.accept(notes, worker)));
    }

    private static List<CallerOperation> deferred(
            String name, String before, String after, BiConsumer<OnCommit<Note>, String> action) {
        return List.of(
                new CallerOperation(
                        "onCommit." + name,
                        ON_COMMIT,
                        before,
                        after,
                        (notes, _, worker) -> action.accept(notes.onCommit(), worker)),
                new CallerOperation(
                        "afterTurn." + name,
                        AFTER_TURN,
                        before,
                        after,
                        (notes, turn, worker) -> action.accept(notes.afterTurn(requireNonNull(turn)), worker)));
    }
}
