package dev.dispatch.engine.client;

import dev.dispatch.engine.cluster.protocol.ShardQuery.FindNames.Which;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.worker.WorkersUnavailableException;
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
 * around them do what would take too long for a save, or lies outside the shard. Each step is idempotent, so a retry
 * completes a failed call. Thread-safe.
 *
 * <p>The fenced save deletes the rows of a worker in order with all other saves, so no late save brings them back.
 * Idempotency keys are deleted by a scan, because an index on their names would slow down each message. A query by more
 * than names also scans before it erases the workers, because a retry could not find their names afterwards.
 */
record Eraser(KindConnection<?> shards) {
    /** Erases one name, without looking for what is kept under it. */
    void erase(String name) {
        var _ = askingForRetry("'" + name + "'", () -> erase(Selection.of(name), Set.of(name), true, Set.of()));
    }

    /**
     * Erases the selected workers, living or ended. Returns the number of names under which something was kept.
     *
     * @param until spares the names of workers that have enlisted later. Unlike the limit of a selection, it still lets
     *     a selection by name erase what has no worker
     */
    long eraseAll(Selection asked, long until) {
        asked.requireNoBlankText();
        boolean isByName = asked.isByName();
        Selection guarded = asked.until(until);
        // In this order, because a waiting change moves to its shard, and an end moves from there to the store
        Set<String> found = new HashSet<>(isByName ? shards.store().findWaitingChanges(asked.names()) : Set.of());
        found.addAll(shards.finder().names(isByName ? asked : guarded, Which.KEPT));
        Set<String> ended = shards.store().findEndedNames(guarded);
        found.addAll(ended);
        Set<String> later = new HashSet<>(
                isByName && !guarded.equals(asked) ? shards.store().findEndedNames(asked) : Set.of());
        later.removeAll(ended);
        found.removeAll(later);
        return askingForRetry("The workers", () -> erase(guarded, found, isByName, later));
    }

    /**
     * @param isByName whether the idempotency keys of all matching names go, and not only those of the found ones
     * @param later the names of ended workers that have enlisted too late
     */
    private long erase(Selection selection, Set<String> found, boolean isByName, Set<String> later) {
        if (!isByName && !found.isEmpty()) {
            // Once the workers are gone, a retry of this selection could not find their keys
            var _ = dropLeftovers(NameFilter.of(found), namesakes(selection.named(found)));
        }
        Set<String> spared = new HashSet<>(later);
        // Sorted by shard, because each command reads all dead letters and keys of its shard
        found.stream().collect(Collectors.groupingBy(shards::key)).values().stream()
                .flatMap(List::stream)
                .gather(Gatherers.windowFixed(NameFilter.SHORT_LIST))
                .forEach(page -> spared.addAll(erasePage(selection.named(page))));
        Set<String> erased = new HashSet<>(found);
        if (isByName || !found.isEmpty()) {
            erased.addAll(dropLeftovers(isByName ? selection.names() : NameFilter.of(found), spared));
        }
        erased.removeAll(spared);
        return erased.size();
    }

    /** Returns the spared names. */
    private Set<String> erasePage(Selection page) {
        Set<String> spared = namesakes(page);
        List<String> names = page.names().list().stream()
                .filter(Predicate.not(spared::contains))
                .toList();
        shards.requireOpen(); // a stopping instance must not drop the changes of workers that it cannot erase
        Map<String, List<UUID>> followUps = shards.store().dropWaitingChanges(names);
        int erased = shards.change(page, part -> {
            List<UUID> ids = part.names().list().stream()
                    .flatMap(name -> followUps.getOrDefault(name, List.of()).stream())
                    .toList();
            return new WorkerCommand.EraseWorkers(
                    UUID.randomUUID(), shards.kind().name(), part, ids);
        });
        return erased == names.size() ? spared : namesakes(page); // a worker has changed meanwhile
    }

    private Set<String> dropLeftovers(NameFilter names, Set<String> spared) {
        shards.forgetFailedCalls(names);
        return shards.store().dropLeftovers(names, spared);
    }

    private Set<String> namesakes(Selection listed) {
        return listed.isByName() ? Set.of() : Set.copyOf(shards.finder().names(listed, Which.NAMESAKES));
    }

    private long askingForRetry(String subject, LongSupplier steps) {
        try {
            return steps.getAsLong();
        } catch (WorkersUnavailableException e) {
            throw new WorkersUnavailableException(
                    "%s of %s may be only partly erased, so erase again: %s"
                            .formatted(subject, shards.kind().name(), e.getMessage()),
                    e);
        }
    }
}
