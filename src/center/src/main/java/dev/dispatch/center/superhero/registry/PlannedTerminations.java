package dev.dispatch.center.superhero.registry;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import dev.dispatch.center.superhero.registry.PlannedTermination.State;
import dev.dispatch.grid.cluster.Announcements;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Terminations which are delayed so that they can be undone, from any center. A plan is one entry of a partitioned map,
 * which decides for all rosters. The owner of the entry begins a due plan, terminates the heroes, and marks the plan as
 * done. If the owner crashes in between, the next owner repeats this, which is harmless: the selection excludes heroes
 * that enlist later.
 */
@Component
public class PlannedTerminations {
    /** The time in which a termination can be undone. */
    public static final Duration GRACE = Duration.ofSeconds(5);

    /** Maximum number of heroes in a selection by name. */
    public static final int MAX_NAMES = 500;

    /** How long a plan is kept, also when it is done: as long as tombstones. */
    static final Duration RETENTION = Duration.ofHours(1);

    static final String MAP = "terminations";
    private static final Logger log = LoggerFactory.getLogger(PlannedTerminations.class);

    private final IMap<UUID, PlannedTermination> plans;
    private final HeroRegistry registry;
    private final HeroRosterClient client;
    private final InstantSource clock;
    private final Announcements announcements;

    /** A pending or undone plan. It expires, because this center may miss the announcement that a plan is done. */
    private record Announced(PlannedTermination plan, Instant until) {}

    /** The pending and recently undone plans of all centers by id. */
    private final Map<UUID, Announced> announced = new ConcurrentHashMap<>();

    private final Set<UUID> closed = new HashSet<>();

    PlannedTerminations(
            HazelcastInstance hazelcast,
            HeroRegistry registry,
            HeroRosterClient client,
            InstantSource clock,
            Announcements announcements) {
        this.plans = hazelcast.getMap(MAP);
        this.registry = registry;
        this.client = client;
        this.clock = clock;
        this.announcements = announcements;
    }

    /**
     * Plans the termination of the heroes which are selected now.
     *
     * @return empty if no heroes are selected
     * @throws IllegalArgumentException if more than {@link #MAX_NAMES} names are selected
     */
    public Optional<PlannedTermination> plan(WorkerSelection selection) {
        return plan(UUID.randomUUID(), selection);
    }

    Optional<PlannedTermination> plan(UUID id, WorkerSelection selection) {
        int names = selection.names().size();
        if (names > MAX_NAMES) {
            throw new IllegalArgumentException("At most %d can be chosen by name, not %d".formatted(MAX_NAMES, names));
        }
        client.gate().admitChange(); // before the count, which waits for other centers
        client.requireStore(); // only here: once it is planned, a termination also takes effect during an outage
        WorkerSelection.Count count = registry.count(selection);
        if (count.workers() == 0) {
            return Optional.empty();
        }
        WorkerSelection counted = selection.enlistedUntil(count.lastEnlistedAt());
        Instant dueAt = clock.instant().plus(GRACE);
        PlannedTermination plan = new PlannedTermination(id, counted, count.workers(), dueAt, State.PLANNED);
        var unused = client.change(() -> plans.submitToKey(id, new PlannedTermination.MergeTermination(plan)));
        announcements.announce(plan);
        return Optional.of(plan);
    }

    /** The pending terminations that this center knows of. A local read, eventually consistent. */
    public List<PlannedTermination> planned() {
        return known().filter(PlannedTermination::isOpen).toList();
    }

    /**
     * The ids of the terminations that were undone within the last two grace periods. A local read, eventually
     * consistent.
     */
    public List<UUID> recentlyUndone() {
        return known().filter(plan -> plan.state() == State.UNDONE)
                .map(PlannedTermination::id)
                .toList();
    }

    private Stream<PlannedTermination> known() {
        Instant now = clock.instant();
        announced.values().removeIf(each -> !now.isBefore(each.until()));
        return announced.values().stream().map(Announced::plan);
    }

    /** Undoes a termination, and returns whether the heroes live on. Otherwise it was too late, and they end. */
    public boolean undo(UUID id) {
        return decide(id, State.UNDONE) != null;
    }

    /** Whether another pending termination may include a hero of this one. */
    public boolean mayStillTerminate(UUID id) {
        PlannedTermination plan = find(id);
        return plan != null
                && planned().stream()
                        .anyMatch(other ->
                                !other.id().equals(id) && other.selection().mayOverlap(plan.selection()));
    }

    /**
     * Executes due plans that this center owns; to be called about twice a second. Does nothing while this center owns
     * no plan.
     */
    public void executeDue() {
        if (plans.getLocalMapStats().getOwnedEntryCount() == 0) {
            return;
        }
        Set<UUID> own = plans.localKeySet();
        closed.retainAll(own);
        IllegalStateException failure = null;
        for (UUID id : own) {
            try {
                if (!closed.contains(id)) {
                    executeIfDue(id);
                }
            } catch (WorkersUnavailableException e) {
                log.debug("Termination {} is delayed; retrying", id, e);
            } catch (IllegalStateException e) {
                failure = e; // the other plans do not wait for this one
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void executeIfDue(UUID id) {
        PlannedTermination plan = find(id);
        if (plan == null) {
            return; // a merge may bring it back
        }
        if (!plan.isOpen()) {
            closed.add(id);
        } else if (!plan.dueAt().isAfter(clock.instant()) && decide(id, State.BEGUN) != null) {
            WorkerSelection selection = plan.selection();
            int terminated = registry.terminate(id, selection); // a repeated attempt returns the same
            if (registry.count(selection).workers() > 0) {
                // since an earlier attempt, a merge has added heroes
                terminated += registry.terminate(new UUID(id.getMostSignificantBits(), clock.millis()), selection);
            }
            registry.publishTermination(selection, terminated);
            var unused = decide(id, State.DONE);
        }
    }

    private @Nullable PlannedTermination find(UUID id) {
        return client.<@Nullable PlannedTermination>await(() -> plans.getAsync(id));
    }

    /** Returns the plan in its new state; null if another decision came first. */
    private @Nullable PlannedTermination decide(UUID id, State state) {
        PlannedTermination decided = client.<@Nullable PlannedTermination>change(
                () -> plans.submitToKey(id, new PlannedTermination.DecideTermination(state)));
        if (decided != null) {
            announcements.announce(decided);
        }
        return decided;
    }

    /** Called for each change of a plan at any center. For display only: some centers may miss a change. */
    @EventListener
    void announced(PlannedTermination plan) {
        if (plan.state() != State.DONE) {
            announced.put(plan.id(), new Announced(plan, clock.instant().plus(GRACE.multipliedBy(2))));
        } else {
            announced.remove(plan.id());
        }
    }
}
