package dev.dispatch.simulation;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.store.tables.MemberList;
import dev.dispatch.simulation.SimulatedReceivers.Target;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks that the cluster goes on: in time after a single fault, and whole once all faults have ended. */
final class ProgressChecker {

    private static final long FAILOVER_MILLIS = 2_000;
    private static final long RECOVERY_MILLIS = 45_000;
    private static final long DELAY_MILLIS = 8_000;

    private final WorkerSimulation world;
    private final VirtualTime time;

    ProgressChecker(WorkerSimulation world) {
        this.world = world;
        this.time = world.time;
    }

    /** Whether a call that begins now must succeed. */
    boolean mustServe(SimulatedInstance instance) {
        Scenario scenario = world.scenario;
        boolean isHarmless = scenario.hasOnly(Fault.JOIN, Fault.MIGRATION, Fault.WRONG_CLOCKS)
                || (scenario.hasOnly(Fault.CRASH, Fault.LEAVE) && scenario.instances() > 1)
                || (scenario.hasOnly(Fault.ISOLATED_START) && scenario.hasStore())
                || (scenario.hasOnly(Fault.OUTAGE, Fault.OUTAGE_FOR_SOME) && scenario.mode() != Scenario.Mode.STORED);
        return world.hasRecovered || (isHarmless && instance.number < scenario.instances());
    }

    /** The only fault of a schedule has begun, and lasts so long. */
    void struck(Fault fault, long millis) {
        List<SimulatedInstance> running =
                world.instances.stream().filter(SimulatedInstance::isAwake).toList();
        long takeover = SimulatedMember.DETECTION_MILLIS + FAILOVER_MILLIS;
        switch (fault) {
            case CRASH -> expectFailover(FAILOVER_MILLIS, running);
            case FREEZE, SPLIT -> {
                if (millis > takeover) {
                    expectFailover(takeover, running);
                }
            }
            case OUTAGE,
                    OUTAGE_FOR_SOME,
                    SLOW_DATABASE,
                    LATE_COMMITS,
                    ISOLATED_START,
                    LONG_SAVES,
                    ONLY_THE_STANDBY_ANSWERS,
                    WRONG_CLOCKS -> {
                MemberList list = world.database.rows.list;
                time.briefly(
                        millis,
                        () -> world.require(
                                Invariant.NOBODY_IS_DELISTED,
                                world.database.rows.list.processes().containsAll(list.processes()),
                                () -> world.database.rows.list));
                if (millis > DELAY_MILLIS + 1_000
                        && !world.scenario.settings().awaitStore()
                        && world.scenario.hasOnly(Fault.OUTAGE, Fault.OUTAGE_FOR_SOME)) {
                    long dueBy = time.now() + 1_000;
                    time.after(1_000, () -> await(Invariant.DUE_WORKER_RUNS_SOON, DELAY_MILLIS, () -> overdue(dueBy)));
                }
            }
            default -> {}
        }
    }

    /** With a store, a side with at least half must go on. Without one, each side must. */
    private void expectFailover(long millis, List<SimulatedInstance> running) {
        BooleanSupplier goOn = world.scenario.hasStore()
                ? () -> 2
                                * running.stream()
                                        .filter(each -> obstacle(each) == null)
                                        .count()
                        >= running.size()
                : () -> running.stream().allMatch(each -> obstacle(each) == null);
        time.after(
                0,
                () -> await(
                        Invariant.FAILOVER_IS_QUICK,
                        millis,
                        () -> goOn.getAsBoolean()
                                ? null
                                : running.stream().map(this::obstacle).toList()));
    }

    /** Blocks until all instances form one cluster that acts, and has its backups. */
    void awaitRecovery() {
        await(Invariant.CLUSTER_RECOVERS, RECOVERY_MILLIS, () -> {
            for (SimulatedInstance instance : world.instances) {
                SimulatedView view = instance.member.view;
                boolean isWhole = view.dataMembers().size() == world.instances.size()
                        && view.equals(view.master().view)
                        && !instance.member.missesAny()
                        && view.replicas().stream()
                                .allMatch(holders -> holders.size() == Math.min(2, world.instances.size()));
                Object obstacle = !isWhole || instance.isLeaving ? List.of(instance, view) : obstacle(instance);
                if (obstacle != null) {
                    return obstacle;
                }
                if (world.scenario.hasStore()
                        && (instance.permit().epoch() != world.database.rows.list.epoch()
                                || instance.store().outage() != null)) {
                    return List.of(
                            instance,
                            instance.permit(),
                            String.valueOf(instance.store().outage()),
                            world.database.rows.list);
                }
            }
            return null;
        });
    }

    /** Why an instance cannot use all shards; null if it can. */
    private @Nullable Object obstacle(SimulatedInstance instance) {
        SimulatedView view = instance.member.view;
        if (!view.members().stream()
                .allMatch(member -> member.isAlive && world.network.connects(instance, member.instance))) {
            return List.of(instance, view);
        }
        if (!instance.client.gate().isOpen() || instance.isSuspended()) {
            return List.of(instance, instance.permit());
        }
        for (int key : world.keys) {
            SimulatedMember owner = view.owner(key);
            Shard shard = owner == null ? null : owner.replicas[key].shard();
            if (shard == null || !shard.isComparedIn(instance.permit().since())) {
                return instance + " lacks shard " + key;
            }
        }
        return null;
    }

    /** Blocks until each worker that is due now has begun a turn. */
    void awaitDueTurns() {
        long now = time.now();
        await(Invariant.DUE_WORKER_RUNS_SOON, DELAY_MILLIS, () -> overdue(now));
    }

    /** Blocks until a receiver has committed several more messages, and two more scheduled turns. */
    void awaitMessagesAndTurns(Target target) {
        long messages = handled(target);
        long turns = turns(target);
        await(
                Invariant.MESSAGES_AND_TURNS_GO_ON,
                DELAY_MILLIS,
                () -> handled(target) < messages + 10 ? "messages" : turns(target) < turns + 2 ? "turns" : null);
    }

    private long handled(Target target) {
        return world.owned(world.key(target.name()))
                .flatMap(replica -> replica.journal.handled())
                .filter(message -> message.target == target)
                .count();
    }

    private long turns(Target target) {
        WorkerSnapshot worker = world.find(target.name());
        return worker == null ? 0 : worker.turns();
    }

    private @Nullable Object overdue(long dueBy) {
        for (String name : world.names()) {
            WorkerSnapshot worker = world.find(name);
            if (worker != null && !world.turns.isRunning(name)) {
                WorkerEntry entry = worker.entry();
                long dueAt = entry.attempt() != null
                        ? entry.attempt().since()
                        : entry.paused()
                                ? Deadline.NEVER
                                : Math.max(entry.dueSince(worker.nextTurnAt()), entry.heldUntil());
                long error = world.instances.stream()
                        .mapToLong(each -> world.clocks.error(each.host))
                        .min()
                        .orElse(0);
                if (dueAt < dueBy + error - world.scenario.skewMillis() / 2) {
                    return worker;
                }
            }
        }
        return null;
    }

    /** Blocks until there is no obstacle. */
    void await(Invariant invariant, long millis, Supplier<@Nullable Object> obstacle) {
        long end = time.now() + millis;
        time.sleepUntil(() -> {
            Object found = obstacle.get();
            world.require(invariant, found == null || time.now() < end, () -> String.valueOf(found));
            return found == null;
        });
    }
}
