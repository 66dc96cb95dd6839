package dev.dispatch.simulation;

import dev.dispatch.engine.shard.save.ShardCheckpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Begins faults, ends them after a random time, and replaces instances that have ended. */
final class FaultInjector {

    final List<Fault> injected = new ArrayList<>();

    private final WorkerSimulation world;
    private final VirtualTime time;
    private final Map<Fault, Long> activeUntil = new EnumMap<>(Fault.class);

    /** The fault that waits for the next save. */
    private @Nullable Fault armed;

    private long endsAt;

    /** Whether delayed calls arrive after minutes. */
    boolean hasLongDelays;

    private Consumer<ShardCheckpoint> commitHook = checkpoint -> {};

    FaultInjector(WorkerSimulation world) {
        this.world = world;
        this.time = world.time;
    }

    boolean haveEnded() {
        return time.now() > Math.max(endsAt, world.database.lateUntil);
    }

    /** Injects a fault now, or in the middle of the next save. */
    void inject(Fault fault) {
        if (armed == null && world.random.nextBoolean()) {
            armed = fault;
            later(1_000, () -> fire(null));
        } else {
            inject(fault, null);
        }
    }

    /** Runs an action once, just before the first commit for which the condition holds is sent. */
    void atCommit(Predicate<ShardCheckpoint> condition, Runnable action) {
        commitHook = checkpoint -> {
            if (!world.haveFaultsEnded && condition.test(checkpoint)) {
                commitHook = later -> {};
                action.run();
            }
        };
    }

    void beforeCommit(SimulatedInstance saver, Collection<ShardCheckpoint> checkpoints) {
        checkpoints.forEach(checkpoint -> commitHook.accept(checkpoint));
        if (armed != null) {
            later(world.random.nextInt(2 * world.scenario.databaseMillis()), () -> fire(saver));
        }
    }

    private void fire(@Nullable SimulatedInstance saver) {
        Fault fault = armed;
        armed = null;
        if (fault != null) {
            inject(fault, saver);
        }
    }

    private void inject(Fault fault, @Nullable SimulatedInstance saver) {
        if (world.instances.isEmpty()) {
            return;
        }
        SimulatedInstance victim = saver != null && saver.isAlive ? saver : world.any(world.instances);
        inject(fault, victim, world.random.nextInt(world.any(List.of(3_000, 10_000, 10_000, 25_000))));
    }

    void inject(Fault fault, SimulatedInstance victim, int millis) {
        long hosts = (world.random.nextLong() & ~(1L << world.any(world.instances).host)) | 1L << victim.host;
        IntPredicate isStruck = host -> (hosts >> host & 1) == 1;
        world.log(
                "FAULT %s for %d ms, at %s or %s",
                fault,
                millis,
                victim,
                world.instances.stream()
                        .filter(each -> isStruck.test(each.host))
                        .toList());
        injected.add(fault);
        switch (fault) {
            case CRASH -> crash(victim);
            case CRASH_OF_ALL -> List.copyOf(world.instances).forEach(this::crash);
            case LEAVE -> leave(victim);
            case JOIN -> world.start(world.newHost());
            case MIGRATION -> world.keys.forEach(key -> world.cluster.move(victim.member.view.master(), key));
            case FREEZE -> freeze(victim, millis);
            case SPLIT -> cut(millis, (from, to) -> isStruck.test(from) != isStruck.test(to));
            case SPLIT_FROM_DATABASE -> {
                cut(millis, (from, to) -> isStruck.test(from) != isStruck.test(to));
                outage(millis, isStruck);
            }
            case SPLIT_OF_ALL -> cut(millis, (from, to) -> true);
            case ASYMMETRIC_SPLIT ->
                cut(
                        millis,
                        world.any(List.<BiPredicate<Integer, Integer>>of(
                                (from, to) -> from == victim.host,
                                (from, to) -> to == victim.host,
                                (from, to) -> isStruck.test(from) && isStruck.test(to),
                                (from, to) -> isStruck.test(8 * from + to))));
            case ISOLATED_START -> {
                int host = world.newHost();
                cut(millis, (from, to) -> from == host || to == host);
                world.start(host);
            }
            case LOST_BACKUPS, LONG_SAVES, ONLY_THE_STANDBY_ANSWERS -> activeUntil.put(fault, lasting(millis));
            case DELAYED_SENDS -> {
                activeUntil.put(fault, lasting(millis));
                hasLongDelays = world.scenario.hasOneFault() && world.random.nextInt(3) == 0;
            }
            case OUTAGE -> outage(millis, host -> true);
            case OUTAGE_FOR_SOME -> outage(millis, isStruck);
            case SLOW_DATABASE -> world.database.slowUntil = lasting(millis);
            case LATE_COMMITS -> world.database.unreliableUntil = lasting(millis);
            case DATABASE_GOES_BACK -> world.database.goBack();
            case WRONG_CLOCKS -> {
                world.clocks.step(true);
                later(millis / 2, () -> world.clocks.step(true));
                later(millis, () -> world.clocks.step(false));
            }
            case SMALL_HEAP -> {
                world.heaps.maxBytes = world.random.nextInt(50_000);
                later(millis, () -> world.heaps.maxBytes = SimulatedHeaps.HUGE);
            }
        }
        if (world.scenario.hasOneFault()) {
            world.progress.struck(fault, millis);
        }
    }

    /** Whether a fault of the network strikes the present message. */
    boolean strikes(Fault fault) {
        return isActive(fault) && world.random.nextInt(6) == 0;
    }

    boolean isActive(Fault fault) {
        return time.now() < activeUntil.getOrDefault(fault, 0L);
    }

    /** The delay of a late message. In a few schedules, calls arrive after their shards have forgotten the retries. */
    long delay(boolean isCall) {
        int millis = isCall && hasLongDelays ? 125_000 : world.random.nextInt(world.any(List.of(200, 3_000, 12_000)));
        return lasting(millis) - time.now();
    }

    void crash(SimulatedInstance victim) {
        victim.crash();
        int host = world.random.nextBoolean() ? victim.host : world.newHost();
        later(world.random.nextInt(4_000), () -> world.start(host));
    }

    private void leave(SimulatedInstance victim) {
        if (!victim.isLeaving) {
            victim.isLeaving = true;
            victim.spawn(0, victim::leave);
            later(world.random.nextInt(2_000), () -> world.start(world.newHost()));
        }
    }

    private void freeze(SimulatedInstance victim, int millis) {
        victim.frozenUntil = Math.max(victim.frozenUntil, lasting(millis));
        if (millis > 3_500) {
            victim.suspendedUntil = victim.frozenUntil + world.random.nextInt(5_000);
        }
    }

    private void cut(int millis, BiPredicate<Integer, Integer> links) {
        world.network.cuts.add(links);
        later(millis, () -> world.network.cuts.remove(links));
    }

    private void outage(int millis, IntPredicate hosts) {
        world.database.outages.add(hosts);
        later(millis, () -> world.database.outages.remove(hosts));
    }

    private void later(int millis, Runnable action) {
        time.briefly(lasting(millis) - time.now(), action);
    }

    /** Notes that a fault lasts so long, and returns its end. */
    private long lasting(int millis) {
        endsAt = Math.max(endsAt, time.now() + millis);
        return time.now() + millis;
    }
}
