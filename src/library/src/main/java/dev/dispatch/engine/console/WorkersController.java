package dev.dispatch.engine.console;

import dev.dispatch.engine.call.KindClient;
import dev.dispatch.engine.cluster.LocatedWorker;
import dev.dispatch.engine.cluster.PageRequest;
import dev.dispatch.engine.cluster.RosterClient;
import dev.dispatch.engine.cluster.SnapshotPage;
import dev.dispatch.engine.cluster.protocol.RosterQuery;
import dev.dispatch.engine.console.Http.PageMetadata;
import dev.dispatch.engine.instances.Instances;
import dev.dispatch.engine.model.PresentFailure;
import dev.dispatch.engine.model.roster.Slice;
import dev.dispatch.engine.model.roster.WorkerName;
import dev.dispatch.engine.model.roster.WorkerSnapshot;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.store.WorkerStore;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/**
 * The API that lists and finds the workers of a kind.
 *
 * @param traceUrl see {@link ConsoleRoutes}
 */
record WorkersController(
        KindLookup kinds,
        Supplier<Optional<WorkerStore>> store,
        Supplier<Instances> instances,
        @Nullable String traceUrl) {
    /** An action with this {@code until} spares the workers that enlist later. */
    record PageResource(List<WorkerResource> content, PageMetadata page, Instant until) {}

    ServerResponse list(ServerRequest request) {
        KindClient<?> kind = kinds.of(request);
        Map<String, String> parameters =
                Http.parameters(request, "page", "search", "size", "sort", "status", "cause", "state");
        String state = parameters.getOrDefault("state", "");
        PageRequest page = PageRequest.of(parameters, WorkerEntry.SORT_KEYS, "Workers");
        Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
        if ("ended".equals(parameters.get("status"))) {
            Assert.isTrue(
                    !parameters.containsKey("sort") && !parameters.containsKey("cause"),
                    "Ended workers have no sort and no cause; the latest come first");
            Assert.isTrue(state.isEmpty(), "Only living workers can be searched by state");
            Slice ended = new EndedWorkers(kind, store.get()).page(page);
            return json(
                    page, ended.workers().stream().map(WorkerResource::ofEnded).toList(), ended.matching(), now);
        }
        SnapshotPage living =
                kind.page(page, KindLookup.filter(parameters.get("status"), parameters.get("cause"), state));
        return json(page, resources(kind, asStored(kind.rosters(), living.content())), living.totalElements(), now);
    }

    /** Reads the workers again that an order by failures has altered. Leaves out those that have ended meanwhile. */
    private static List<LocatedWorker> asStored(RosterClient rosters, List<LocatedWorker> ranked) {
        List<String> names = ranked.stream()
                .map(LocatedWorker::worker)
                .filter(PresentFailure::hidesTurn)
                .map(WorkerSnapshot::name)
                .toList();
        if (names.isEmpty()) {
            return ranked;
        }
        Set<Integer> keys = names.stream().map(rosters::key).collect(Collectors.toSet());
        Map<String, LocatedWorker> stored = rosters.query(keys, new RosterQuery.FindWorkers(names)).values().stream()
                .flatMap(slice -> slice.workers().stream())
                .collect(Collectors.toMap(WorkerSnapshot::name, rosters::locate));
        return ranked.stream()
                .map(each -> PresentFailure.hidesTurn(each.worker())
                        ? stored.get(each.worker().name())
                        : each)
                .filter(Objects::nonNull)
                .toList();
    }

    private static ServerResponse json(PageRequest page, List<WorkerResource> workers, long total, Instant now) {
        // A listed worker may have enlisted during the query, or by a clock that is ahead
        Instant until = workers.stream()
                .map(WorkerResource::enlistedAt)
                .filter(now::isBefore)
                .max(Instant::compareTo)
                .orElse(now);
        return Http.json(new PageResource(workers, PageMetadata.of(page, total), until));
    }

    /**
     * Finds a worker. An ended worker is found only with {@code ended=true}, because scripts rely on a 404 to detect
     * the end.
     */
    ServerResponse find(ServerRequest request) {
        KindClient<?> kind = kinds.of(request);
        Map<String, String> parameters = KindLookup.withName(request, "ended");
        String ended = parameters.getOrDefault("ended", "false");
        Assert.isTrue(ended.matches("true|false"), "ended must be true or false, not '" + ended + "'");
        String name = WorkerName.requireUnchanged(Objects.requireNonNull(parameters.get("name")));
        WorkerSnapshot worker = Optional.ofNullable(kind.rosters().lookUp(name).worker())
                .or(() -> ended.equals("true") ? kind.lastEnd(name) : Optional.empty())
                .orElseThrow(() -> KindLookup.noWorker(name));
        WorkerResource summary = worker.isAlive()
                ? resources(kind, List.of(kind.rosters().locate(worker))).get(0)
                : WorkerResource.ofEnded(worker);
        return Http.json(WorkerDetails.of(summary, worker, kind, instances.get(), traceUrl));
    }

    private List<WorkerResource> resources(KindClient<?> kind, List<LocatedWorker> workers) {
        List<String> names = workers.stream().map(each -> each.worker().name()).toList();
        Map<String, MailQueries.Head> mailboxes = new MailClient(kind).heads(names);
        return workers.stream()
                .map(each -> WorkerResource.of(
                        each.worker(),
                        each.instance(),
                        instances.get().hostOf(each.instance()),
                        mailboxes.get(each.worker().name()),
                        kind.kind().isRecurring() ? WorkerResource.Job.of(kind.kind(), each.worker()) : null))
                .toList();
    }
}
