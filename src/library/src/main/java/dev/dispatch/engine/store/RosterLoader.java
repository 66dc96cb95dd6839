package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.heap.HeapBudget;
import dev.dispatch.engine.cluster.heap.HeapLimit;
import dev.dispatch.engine.cluster.heap.HeapUsage;
import dev.dispatch.engine.instances.Instances;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.store.tables.FencedTable;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads missing rosters from the store, as far as they fit into the heaps. The others wait in the store, until more
 * instances have joined.
 *
 * <p>Usually all fit, so a load simply begins. Only when it has used its part of the free memory does the loader ask
 * the store for the sizes of the rest. It never reads more than that part at once, because the backups of other loads
 * arrive meanwhile. Not thread-safe.
 */
final class RosterLoader {

    private static final Logger log = LoggerFactory.getLogger(RosterLoader.class);

    /** A load of these rosters must stop when it has read more than {@code maxBytes}. */
    private record Plan(Set<RosterId> rosters, long maxBytes) {}

    private final FencedTable table;
    private final Instances instances;
    private final HeapBudget heap;
    private final CrashCheck crashes;
    private final StoreStatus status;
    private final InstantSource clock;
    private final Runnable saveWaitingCalls;

    private long loads;

    /** Whether this instance has had all its rosters. One that is missing after that was lost in a crash. */
    private boolean wasComplete;

    /** True after a load has exceeded its plan, and false once all rosters are loaded. */
    private boolean isTight;

    /** The heap that each missing roster would need. It is measured only while memory is tight. */
    private final Map<RosterId, Long> sizes = new TreeMap<>();

    RosterLoader(
            FencedTable table,
            Instances instances,
            HeapBudget heap,
            CrashCheck crashes,
            StoreStatus status,
            InstantSource clock,
            Runnable saveWaitingCalls) {
        this.table = table;
        this.instances = instances;
        this.heap = heap;
        this.crashes = crashes;
        this.status = status;
        this.clock = clock;
        this.saveWaitingCalls = saveWaitingCalls;
    }

    /**
     * Reads the missing rosters that fit into the heaps, page by page.
     *
     * @param mayGoOn is asked after each page; the load ends if it returns false
     * @param receiver gets the rosters that each page has completed, perhaps none
     */
    void load(Set<RosterId> missing, BooleanSupplier mayGoOn, Consumer<Map<RosterId, WorkerRoster>> receiver) {
        if (missing.isEmpty()) {
            return;
        }
        heap.measure().ifPresent(usage -> {
            Plan plan = plan(missing, usage);
            if (plan.rosters().isEmpty()) {
                status.setHeapShortage(
                        "Some workers wait in the store, because they do not fit into the heaps of the instances. "
                                + usage.explain());
            } else {
                status.setHeapShortage(null);
                read(plan, mayGoOn, receiver);
            }
        });
    }

    private void read(Plan plan, BooleanSupplier mayGoOn, Consumer<Map<RosterId, WorkerRoster>> receiver) {
        Map<RosterId, WorkerRoster> empty = new TreeMap<>();
        new TreeMap<>(table.marks(plan.rosters()))
                .forEach((id, mark) -> empty.put(id, WorkerRoster.stored(mark, nextLoadId())));
        Map<RosterId, WorkerRoster> unfinished = new HashMap<>(empty); // the others belong to their partition threads
        Map<RosterId, Long> bytes = new HashMap<>();
        try {
            table.fill(empty, clock.millis(), filled -> {
                unfinished.forEach((id, roster) -> bytes.put(id, roster.bytes().total()));
                if (bytes.values().stream().mapToLong(Long::longValue).sum() > plan.maxBytes()) {
                    setTight(true);
                    throw new CancellationException();
                }
                unfinished.keySet().removeAll(filled.keySet());
                if (!mayGoOn.getAsBoolean()) {
                    throw new CancellationException();
                }
                filled.values().forEach(roster -> roster.finishLoad(crashes.loadCause(wasComplete), clock.millis()));
                receiver.accept(filled);
            });
        } catch (CancellationException e) {
            log.debug("Stopped loading", e);
        }
    }

    /** Each process counts from its own random number, so two loads do not get the same id. */
    private long nextLoadId() {
        return instances.process().getLeastSignificantBits() + ++loads;
    }

    /** Notes that no roster of this instance is missing. */
    void complete(boolean hasRosters) {
        wasComplete |= hasRosters;
        setTight(false);
        status.setHeapShortage(null);
    }

    /** Notes that the rosters which are missing now were unloaded on purpose. */
    void expectMissing() {
        wasComplete = false;
    }

    private Plan plan(Set<RosterId> missing, HeapUsage usage) {
        int loaders = Math.min(usage.replicas(), usage.heaps().size());
        int parts = Math.max(2, loaders);
        if (!isTight) {
            return new Plan(missing, usage.free(HeapLimit.CALLS) / parts);
        }
        sizes.keySet().retainAll(missing);
        missing.forEach(id -> sizes.computeIfAbsent(id, this::sizeInStore));
        long rest = sizes.values().stream().mapToLong(Long::longValue).sum();
        long free = usage.free(rest * loaders <= usage.free(HeapLimit.ALL) ? HeapLimit.ALL : HeapLimit.CALLS);

        // The smallest come first, so that a large kind does not keep the others out
        Set<RosterId> chosen = new TreeSet<>();
        long bytes = 0;
        for (Map.Entry<RosterId, Long> roster :
                sizes.entrySet().stream().sorted(Map.Entry.comparingByValue()).toList()) {
            bytes += roster.getValue();
            if (bytes <= (chosen.isEmpty() ? free : free / parts)) {
                chosen.add(roster.getKey());
            }
        }
        return new Plan(chosen, Long.MAX_VALUE);
    }

    private long sizeInStore(RosterId id) {
        saveWaitingCalls.run(); // so calls wait for the measurement of one roster at most
        return table.heapBytes(id);
    }

    private void setTight(boolean tight) {
        isTight = tight;
        sizes.clear();
    }
}
