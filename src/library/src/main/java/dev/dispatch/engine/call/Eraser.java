package dev.dispatch.engine.call;

import dev.dispatch.engine.cluster.protocol.RosterQuery.FindNames.Which;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.CommandHandler;
import dev.dispatch.engine.model.query.NameFilter;
import dev.dispatch.engine.model.query.Selection;
import dev.dispatch.engine.model.query.Selection.Condition;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Erases workers of one kind. A command and its save do most of the work, as one atomic change for each name. The steps
 * around them do what would take too long for a save, or lies outside the roster. Each step is idempotent, so a retry
 * completes a failed call. Thread-safe.
 */
record Eraser(KindConnection<?> rosters, InstantSource clock) {
    /** Does not look for what is kept, because the answer would change no step. */
    void erase(String name) {
        var _ = askingForRetry("'" + name + "'", () -> eraseFound(Selection.of(name), Set.of(name), Set.of()));
    }

    /**
     * Erases the selected workers, living or ended. Returns the number of names under which something was kept.
     *
     * @param until spares the names of workers that have enlisted later. Unlike the limit of a selection, it still lets
     *     a selection by name erase what has no worker
     */
    long eraseAll(Selection asked, long until) {
        asked.requireNoBlankText();
        Selection guarded = asked.until(until);
        Selection searched = asked.isByName() ? asked : guarded;
        // The rosters come first, because an end moves from there to the store
        Set<String> found = new HashSet<>(rosters.finder().names(searched, Which.KEPT));
        Set<String> ended = rosters.findStoredEnds(searched);
        found.addAll(ended);
        Set<String> namesakes = new HashSet<>();
        if (asked.isByName()) {
            found.addAll(rosters.findWaitingChanges(asked.names()));
            if (!guarded.equals(asked)) {
                namesakes.addAll(ended);
                namesakes.removeAll(rosters.findStoredEnds(guarded));
            }
        }
        return askingForRetry(
                "The workers",
                () -> asked.isByName() ? eraseFound(guarded, found, namesakes) : eraseWithKeysFirst(guarded, found));
    }

    /** For a selection by name. Its retry finds the idempotency keys even if their workers are gone. */
    private long eraseFound(Selection selection, Set<String> found, Set<String> namesakes) {
        Set<String> spared = new HashSet<>(namesakes);
        Set<String> erased = eraseInPages(selection, found, spared, false);
        erased.addAll(rosters.dropLeftovers(selection.names(), spared));
        return erased.size();
    }

    /** Only their rows tell which names are selected. So the rows go last, or a retry could not find the keys. */
    private long eraseWithKeysFirst(Selection selection, Set<String> found) {
        Set<String> ended = eraseInPages(selection, found, new HashSet<>(), true);
        if (!ended.isEmpty()) {
            var _ = rosters.dropLeftovers(NameFilter.of(ended), Set.of());
            var _ = eraseInPages(Selection.ALL.inCondition(Condition.ENDED, 0, 0), ended, new HashSet<>(), false);
        }
        return ended.size();
    }

    /** Returns the erased names. Adds those to {@code spared} whose latest worker is not selected. */
    private Set<String> eraseInPages(Selection selection, Set<String> names, Set<String> spared, boolean keepsRows) {
        Set<String> erased = new HashSet<>(names);
        // Sorted by roster, because each command reads all dead letters and keys of its roster
        names.stream().collect(Collectors.groupingBy(rosters::key)).values().stream()
                .flatMap(List::stream)
                .gather(Gatherers.windowFixed(NameFilter.SHORT_LIST))
                .forEach(page -> erasePage(selection.named(page), spared, keepsRows));
        erased.removeAll(spared);
        return erased;
    }

    private void erasePage(Selection page, Set<String> spared, boolean keepsRows) {
        if (!page.isByName()) {
            spared.addAll(rosters.finder().names(page, Which.NAMESAKES));
        }
        Predicate<String> isErased = Predicate.not(spared::contains);
        Map<String, List<UUID>> followUps = rosters.dropWaitingChanges(
                page.names().list().stream().filter(isErased).toList());
        rosters.change(page, part -> {
            List<String> names = part.names().list().stream().filter(isErased).toList();
            List<UUID> ids = names.stream()
                    .flatMap(name -> followUps.getOrDefault(name, List.of()).stream())
                    .toList();
            return new WorkerCommand.EraseWorkers(
                    UUID.randomUUID(),
                    new CommandHandler.Erase(rosters.kind().name(), part, names, ids, keepsRows),
                    clock.millis());
        });
    }

    private long askingForRetry(String subject, LongSupplier steps) {
        try {
            return steps.getAsLong();
        } catch (WorkersUnavailableException e) {
            throw new WorkersUnavailableException(
                    "%s of %s may be only partly erased, so erase again: %s"
                            .formatted(subject, rosters.kind().name(), e.getMessage()),
                    e);
        }
    }
}
