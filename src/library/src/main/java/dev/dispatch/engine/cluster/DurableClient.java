package dev.dispatch.engine.cluster;

import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.grid.cluster.Gate;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.roster.CallTimes;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Makes the calls of an application with a store. A call returns when the backups have its change, and then the store,
 * as far as {@code dispatch.store.acknowledge} asks for that. Thread-safe.
 *
 * <p>The default is {@code prefer-stored}, because applications rely on calls that succeed during an outage. Such a
 * call returns only after all listed instances have answered a ping. Otherwise a cut-off instance could still reach the
 * database, and go on without the change.
 *
 * <p>A long save does not count as an outage. Otherwise calls would return before they are saved.
 */
public final class DurableClient extends ReplicatingClient {

    final String kind;
    final Acknowledgments acknowledgments;

    /**
     * Caches the id of the present load of each roster, which each call must name. An owner corrects an outdated id in
     * its reply.
     */
    final Map<Integer, Long> loads = new ConcurrentHashMap<>();

    public DurableClient(String kind, ReplicatingClient client, Acknowledgments acknowledgments) {
        super(client.rosters(), client.instances(), client.properties(), client.nanoTime(), client.parkNanos());
        this.kind = kind;
        this.acknowledgments = acknowledgments;
    }

    @Override
    public int change(Map<Integer, ? extends RosterCommand<Integer>> commands) {
        long start = nanoTime().getAsLong();
        Permit permit = awaitPermit(start, Gate.REFUSED);
        gate().admitChange();
        List<CommandDelivery> all = new ArrayList<>();
        commands.forEach((key, command) -> all.add(new CommandDelivery(this, key, command)));
        try {
            all.forEach(delivery -> delivery.sendIfDue(permit));
            await(all, start);
            return all.stream().mapToInt(CommandDelivery::answer).sum();
        } catch (CommandDelivery.Failure e) {
            throw new WorkersUnavailableException(e.getMessage() + "; " + effect(all), null);
        } finally {
            all.forEach(CommandDelivery::close);
        }
    }

    private void await(List<CommandDelivery> all, long start) throws CommandDelivery.Failure {
        List<CommandDelivery> open = new ArrayList<>(all);
        while (!open.isEmpty()) {
            open.get(0).awaitBriefly();
            for (Iterator<CommandDelivery> each = open.iterator(); each.hasNext(); ) {
                if (each.next().isAcknowledged()) {
                    each.remove();
                }
            }
            if (!open.isEmpty()) {
                repeat(open, start);
            }
        }
    }

    private void repeat(List<CommandDelivery> open, long start) throws CommandDelivery.Failure {
        Permit permit = gate().permit();
        boolean isLate = nanoTime().getAsLong() - start > CallTimes.TIMEOUT.toNanos();
        if (permit.isDenied() || isLate) {
            throw new CommandDelivery.Failure(permit.isGranted() ? open.get(0).waitReason() : permit.reason());
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new CommandDelivery.Failure("Interrupted");
        }
        if (permit.isGranted()) {
            if (!gate().hasEnoughInstances()) {
                throw new CommandDelivery.Failure(gate().shortage());
            }
            open.forEach(delivery -> delivery.sendIfDue(permit));
        }
    }

    /** Tells the caller of a failed call what has become of its change. */
    private static String effect(List<CommandDelivery> all) {
        if (all.stream().allMatch(CommandDelivery::awaitsSave)) {
            return "this call has already run in memory and may still be saved, so " + Gate.UNKNOWN;
        }
        return all.stream().anyMatch(CommandDelivery::mayHaveRun) ? Gate.UNKNOWN : Gate.REFUSED;
    }
}
