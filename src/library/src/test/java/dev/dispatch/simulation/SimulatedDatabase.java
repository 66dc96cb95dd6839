package dev.dispatch.simulation;

import dev.dispatch.engine.store.sql.SimulatedStandby;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.tables.SimulatedRows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The database of a simulation. It can be slow or away, commit late, lose an answer, and go back in time. */
final class SimulatedDatabase {

    private static final int TIMEOUT_MILLIS = 5_000;

    SimulatedRows rows = new SimulatedRows();

    /** Each says whether it keeps a host from the database. */
    final List<IntPredicate> outages = new ArrayList<>();

    long slowUntil;

    /** Until then, some writes fail, but commit all the same: before the failure, or seconds after it. */
    long unreliableUntil;

    /** When the last statement ends that is late or hangs. */
    long lateUntil;

    boolean wentBack;

    private SimulatedRows standby = new SimulatedRows();
    private final WorkerSimulation world;
    private final VirtualTime time;
    private final List<SimulatedRows> backups = new ArrayList<>(List.of(new SimulatedRows()));

    private @Nullable BooleanSupplier releasesNextWrite;

    SimulatedDatabase(WorkerSimulation world) {
        this.world = world;
        this.time = world.time;
    }

    /** Makes the next write fail for its sender, and commit as soon as the condition holds. */
    void holdNextWriteUntil(BooleanSupplier condition) {
        releasesNextWrite = condition;
    }

    void backUp() {
        backups.add(rows.copy());
    }

    void replicate() {
        SimulatedRows copy = rows.copy();
        time.briefly(4_000, () -> standby = copy);
    }

    /** Restores any backup; the first one is empty. */
    void goBack() {
        backups.subList(world.random.nextInt(backups.size()) + 1, backups.size())
                .clear();
        rows = backups.getLast().copy();
        wentBack = true;
        world.log("the database goes back to %s, %s", rows.list, rows.versions);
    }

    SimulatedRows.Connection connect(SimulatedInstance instance) {
        return new SimulatedRows.Connection() {
            @Override
            public <T> T read(Function<SimulatedRows, T> transaction) {
                if (world.faults.isActive(Fault.ONLY_THE_STANDBY_ANSWERS)) {
                    instance.sleep(latency());
                    return world.bug == PlantedBug.STANDBY_IS_TRUSTED
                            ? transaction.apply(standby)
                            : SimulatedStandby.read(() -> transaction.apply(standby));
                }
                return execute(instance, transaction);
            }

            @Override
            public <T> T write(Function<SimulatedRows, T> transaction) {
                if (releasesNextWrite != null) {
                    time.when(releasesNextWrite, 5, () -> {
                        var _ = apply(instance, transaction);
                    });
                    releasesNextWrite = null;
                    throw failure(instance);
                }
                if (time.now() < unreliableUntil && !isAway(instance) && world.random.nextInt(3) == 0) {
                    int millis = world.random.nextInt(world.any(List.of(5, 500, 10_000)));
                    lateUntil = Math.max(lateUntil, time.now() + millis);
                    time.briefly(millis, () -> {
                        var _ = apply(instance, transaction);
                    });
                    throw failure(instance);
                }
                return execute(instance, transaction);
            }
        };
    }

    /** A statement that is on its way also runs if its instance crashes or freezes. */
    private <T> T execute(SimulatedInstance instance, Function<SimulatedRows, T> transaction) {
        List<T> answer = new ArrayList<>(1);
        time.await(done -> time.briefly(latency(), () -> {
            if (!isAway(instance)) {
                answer.add(apply(instance, transaction));
            }
            instance.after(latency(), done);
        }));
        if (answer.isEmpty() || isAway(instance)) {
            throw failure(instance);
        }
        return answer.get(0);
    }

    private <T> T apply(SimulatedInstance instance, Function<SimulatedRows, T> transaction) {
        long epoch = rows.list.epoch();
        T answer = transaction.apply(rows);
        if (rows.list.epoch() != epoch) {
            world.log("%s writes %s", instance, rows.list);
        }
        return answer;
    }

    /** A connection is refused at once, or hangs. */
    private StoreException failure(SimulatedInstance instance) {
        int millis = world.random.nextInt(4) == 0 ? TIMEOUT_MILLIS : 5;
        lateUntil = Math.max(lateUntil, time.now() + millis);
        instance.sleep(millis);
        return new StoreException("The simulated store is away", false);
    }

    private boolean isAway(SimulatedInstance instance) {
        return world.faults.isActive(Fault.ONLY_THE_STANDBY_ANSWERS)
                || (!outages.isEmpty() && outages.stream().anyMatch(outage -> outage.test(instance.host)));
    }

    private int latency() {
        return world.random.nextInt(
                time.now() < slowUntil && world.random.nextInt(3) == 0 ? 2_500 : world.scenario.databaseMillis());
    }
}
