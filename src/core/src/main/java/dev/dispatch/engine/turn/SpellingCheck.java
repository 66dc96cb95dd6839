package dev.dispatch.engine.turn;

import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerOrder;
import dev.dispatch.engine.roster.WorkerQuery;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.store.WorkerStore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Refuses a start that would spell the fields of a kind in another way than its workers have them, such as with another naming strategy. It
 * looks at a sample. A state that it misses is refused when it is read.
 */
public final class SpellingCheck {
    private SpellingCheck() {}

    /** Asks the other instances, or else the store. */
    public static void run(WorkerKind<?> kind, Rosters rosters, boolean hasOthers, Optional<WorkerStore> store) {
        List<byte[]> states = hasOthers ? sample(rosters) : List.of();
        if (states.isEmpty() && store.isPresent()) {
            states = store.get().sample(kind.name());
        }
        List<String> misspellings = states.stream()
                .map(state -> kind.codec().misspelling(state))
                .filter(Objects::nonNull)
                .toList();
        // A single state, perhaps edited by hand, must not keep the others from running
        if (2 * misspellings.size() > states.size()) {
            throw new StartRefusedException("The workers of %s were written with another naming strategy. %s"
                    .formatted(kind.name(), misspellings.get(0)));
        }
    }

    /** One state of each roster; none if the rosters do not answer soon. */
    private static List<byte[]> sample(Rosters rosters) {
        WorkerQuery any = new WorkerQuery("", WorkerOrder.NAME, false, null);
        return rosters
                .submit(rosters.all(), new RosterQuery.SelectWorkers(any, 1))
                .toCompletableFuture()
                .completeOnTimeout(Map.of(), 2, TimeUnit.SECONDS)
                .exceptionally(failure -> Map.of())
                .join()
                .values()
                .stream()
                .flatMap(slice -> slice.workers().stream())
                .map(worker -> WorkerEntry.of(worker).state())
                .toList();
    }
}
