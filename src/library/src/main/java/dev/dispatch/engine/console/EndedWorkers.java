package dev.dispatch.engine.console;

import dev.dispatch.engine.call.KindClient;
import dev.dispatch.engine.cluster.PageRequest;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.roster.Slice;
import dev.dispatch.engine.model.roster.WorkerSnapshot;
import dev.dispatch.engine.store.WorkerStore;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lists the finished and terminated workers of a kind. The store has them for as long as {@code keep-ended} says. The
 * rosters have only the latest ones, including those that are not saved yet.
 *
 * <p>The list begins with the latest worker, and counts at most 10,000.
 */
record EndedWorkers(KindClient<?> client, Optional<WorkerStore> store) {
    private static final Comparator<WorkerSnapshot> LATEST_FIRST =
            Comparator.comparingLong(WorkerSnapshot::endedAt).reversed().thenComparing(WorkerSnapshot::name);

    /** The latest first. */
    Slice page(PageRequest page) {
        if (store.isPresent()) {
            return store.get()
                    .reader()
                    .listEnded(client.kind().name(), page.search(), since(), page.page(), page.size());
        }
        Set<String> names = new HashSet<>(); // as in a store, only the latest worker of each
        List<WorkerSnapshot> all = inRosters(page.search())
                .filter(ended -> names.add(ended.name()))
                .toList();
        return new Slice(
                all.size(),
                0,
                all.stream()
                        .skip((long) page.page() * page.size())
                        .limit(page.size())
                        .toList());
    }

    private Stream<WorkerSnapshot> inRosters(String search) {
        long since = since();
        return client
                .rosters()
                .query(client.rosters().keys(), new WorkerCommand.FindRecentlyEnded(search))
                .values()
                .stream()
                .flatMap(slice -> slice.workers().stream())
                .filter(ended -> ended.endedAt() >= since)
                .sorted(LATEST_FIRST);
    }

    private long since() {
        return System.currentTimeMillis() - client.kind().settings().keepEnded().toMillis();
    }
}
