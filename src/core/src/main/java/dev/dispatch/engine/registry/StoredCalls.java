package dev.dispatch.engine.registry;

import dev.dispatch.engine.cluster.InstanceGate;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.registry.protocol.Acknowledgments;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Makes the calls of an application with a store. A call returns when the backups have its change, and then the store, as far as
 * {@code dispatch.store.acknowledge} asks for that. Thread-safe.
 */
public final class StoredCalls implements RosterAccess {

    final String kind;
    final RosterClient client;
    final Acknowledgments acknowledgments;

    /** Caches the id of the present load of each roster, which each call must name. An owner corrects an outdated id in its reply. */
    final Map<Integer, Long> loads = new ConcurrentHashMap<>();

    public StoredCalls(String kind, RosterClient client, Acknowledgments acknowledgments) {
        this.kind = kind;
        this.client = client;
        this.acknowledgments = acknowledgments;
    }

    @Override
    public int sum(Map<Integer, ? extends RosterCommand<Integer>> commands) {
        long start = client.nanoTime().getAsLong();
        Permit permit = client.awaitPermit(start, InstanceGate.REFUSED);
        client.gate().admitChange();
        List<Delivery> all = new ArrayList<>();
        commands.forEach((key, command) -> all.add(new Delivery(this, key, command)));
        try {
            all.forEach(delivery -> delivery.sendIfDue(permit));
            await(all, start);
            return all.stream().mapToInt(Delivery::answer).sum();
        } catch (Delivery.Failure e) {
            throw new WorkersUnavailableException(e.getMessage() + "; " + effect(all), null);
        } finally {
            all.forEach(Delivery::close);
        }
    }

    private void await(List<Delivery> all, long start) throws Delivery.Failure {
        List<Delivery> open = new ArrayList<>(all);
        while (!open.isEmpty()) {
            open.get(0).awaitBriefly();
            for (Iterator<Delivery> each = open.iterator(); each.hasNext(); ) {
                if (each.next().isAcknowledged()) {
                    each.remove();
                }
            }
            if (!open.isEmpty()) {
                repeat(open, start);
            }
        }
    }

    private void repeat(List<Delivery> open, long start) throws Delivery.Failure {
        Permit permit = client.gate().permit();
        boolean isLate = client.nanoTime().getAsLong() - start > RosterClient.TIMEOUT.toNanos();
        if (permit.isDenied() || isLate) {
            throw new Delivery.Failure(permit.isGranted() ? open.get(0).waitReason() : permit.reason());
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new Delivery.Failure("Interrupted");
        }
        if (permit.isGranted()) {
            if (!client.gate().hasEnoughInstances()) {
                throw new Delivery.Failure(client.gate().shortage());
            }
            open.forEach(delivery -> delivery.sendIfDue(permit));
        }
    }

    /** Tells the caller of a failed call what has become of its change. */
    private static String effect(List<Delivery> all) {
        if (all.stream().allMatch(Delivery::awaitsSave)) {
            return "this call has already run in memory and may still be saved, so " + InstanceGate.UNKNOWN;
        }
        return all.stream().anyMatch(Delivery::mayHaveRun) ? InstanceGate.UNKNOWN : InstanceGate.REFUSED;
    }

    @Override
    public Set<Integer> keys() {
        return client.keys();
    }

    @Override
    public int key(String name) {
        return client.key(name);
    }

    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query) {
        return client.query(keys, query);
    }

    @Override
    public LocatedWorker locate(WorkerSnapshot worker) {
        return client.locate(worker);
    }
}
