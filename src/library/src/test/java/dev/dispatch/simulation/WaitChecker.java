package dev.dispatch.simulation;

import static dev.dispatch.simulation.SimulatedWorkers.describe;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.worker.ScheduleType;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.simulation.SimulatedWorkers.Origin;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks what one command of an owner does to the waits of its workers. It is created before the command runs. */
final class WaitChecker {
    private final WorkerSimulation world;
    private final List<WorkerSnapshot> before;
    private final Set<String> provisional;

    WaitChecker(WorkerSimulation world, @Nullable Shard shard, List<WorkerSnapshot> before) {
        this.world = world;
        this.before = before;
        this.provisional = before.stream()
                .map(WorkerSnapshot::name)
                .filter(name -> shard != null && shard.mail().isProvisional(name))
                .collect(Collectors.toSet());
    }

    void check(@Nullable Shard shard) {
        if (shard == null) {
            return;
        }
        for (WorkerSnapshot old : before) {
            WorkerSnapshot worker = shard.find(old.name());
            if (worker != null && worker.enlistedAt() == old.enlistedAt() && !SimulatedTransactions.has(old.name())) {
                Supplier<String> both = () -> describe(old) + " became " + describe(worker);
                Collection<Envelope> mailbox = shard.mailOperations().mailbox(old.name());
                boolean isChanged = SimulatedWorkers.stamp(worker) != SimulatedWorkers.stamp(old);
                world.require(Invariant.UPDATE_KEEPS_THE_WAIT, !isChanged || keepsWait(old, worker), both);
                world.require(
                        Invariant.FAILED_MESSAGE_LEAVES_NO_WORKER,
                        !provisional.contains(old.name()) || isChanged || !mailbox.isEmpty(),
                        both);
                world.require(
                        Invariant.DEADLINE_AWAITS_FAILING_MESSAGE,
                        !beginsTurnAtItsTime(old, worker) || !overtakes(shard, worker, mailbox),
                        both);
            }
        }
    }

    /** No update of a simulation changes a schedule. */
    private boolean keepsWait(WorkerSnapshot old, WorkerSnapshot worker) {
        Origin state = world.workers.origin(worker);
        if (state.token() != null || !world.workers.origin(old).equals(state.parent())) {
            return true; // a turn or a put
        }
        WorkerEntry entry = old.entry();
        boolean isSnoozed = entry.runs().isSnoozed() && !entry.runs().isDue() && !entry.isFailing();
        return worker.entry().hasGivenUp() == entry.hasGivenUp()
                && (!isSnoozed || worker.nextTurnAt() == old.nextTurnAt() || world.clocks.haveStepped());
    }

    private static boolean beginsTurnAtItsTime(WorkerSnapshot old, WorkerSnapshot worker) {
        WorkerEntry entry = worker.entry();
        return entry.attempt() != null
                && !entry.attempt().equals(old.entry().attempt())
                && !entry.isReceiving()
                && !entry.isFailing()
                && !entry.runs().isDue()
                && ScheduleType.AT.isTypeOf(entry.schedule())
                && entry.plannedAt() == worker.nextTurnAt()
                && worker.enlistedAt() < worker.nextTurnAt() - 1;
    }

    /** Whether a turn passes a punctual message that is failing, although no message has used up its attempts. */
    private static boolean overtakes(Shard shard, WorkerSnapshot worker, Collection<Envelope> mailbox) {
        return mailbox.stream()
                        .anyMatch(each -> each.attempts() > 0 && each.message().sentAt() <= worker.nextTurnAt())
                && shard.mailOperations()
                        .deadLetters()
                        .noneMatch(each -> each.name().equals(worker.name()) && each.attempts() > 1);
    }
}
