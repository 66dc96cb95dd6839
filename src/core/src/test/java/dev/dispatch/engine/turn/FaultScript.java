package dev.dispatch.engine.turn;

import java.util.List;

/**
 * Faults that are aimed at the owner of a busy roster, and timed to bring out a {@link PlantedBug}. Random faults need hundreds of schedules for
 * some bugs. A script needs only a few, whatever the seeds are.
 */
enum FaultScript {
    CRASH_OF_ALL(1, 0, Fault.CRASH_OF_ALL),
    DATABASE_GOES_BACK(1, 0, Fault.DATABASE_GOES_BACK),
    SPLIT_FROM_DATABASE(2, 10_000, Fault.SPLIT_FROM_DATABASE),
    SPLIT_OF_ALL(3, 8_000, Fault.SPLIT_OF_ALL),
    FREEZE(2, 10_000, Fault.FREEZE),
    ISOLATED_START(1, 500, Fault.ISOLATED_START),

    LATE_COMMITS(2, 8_000, Fault.LATE_COMMITS) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            keepBusy(world, millis);
        }
    },

    /** Exchanges time out and are repeated. Turns become overdue meanwhile, so one exchange ends an attempt and begins the next. */
    REPEATED_EXCHANGES(2, 40_000, Fault.LOST_BACKUPS),

    /** The owner crashes while it saves rows of the outbox. Its commit arrives in the next epoch, so the store refuses it. */
    REFUSED_SAVE_OF_OUTBOX(2, 3_000, Fault.MIGRATION, Fault.CRASH, Fault.LATE_COMMITS) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.transactions.begin();
            world.faults.atCommit(() -> !world.database.rows.outbox.isEmpty(), () -> {
                long epoch = world.database.rows.list.epoch();
                world.database.holdNextWriteUntil(() -> world.database.rows.list.epoch() > epoch);
                crashReplicas(world, 1);
            });
        }
    },

    /** Some copies of calls arrive after their roster has forgotten the calls. */
    VERY_LATE_CALLS(1, 3_000, Fault.DELAYED_SENDS) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.faults.hasLongDelays = true;
            keepBusy(world, millis);
        }
    },

    /** The backup misses a change. Then the owner crashes during a commit, so the promoted backup is behind the store. */
    STALE_BACKUP_TAKES_OVER(2, 6_000, Fault.LOST_BACKUPS, Fault.CRASH) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.faults.atCommit(() -> hasStaleBackup(world), () -> crashReplicas(world, 1));
            keepBusy(world, millis);
        }
    },

    /** The same, but that commit reaches the database only after the takeover. */
    COMMIT_AFTER_TAKEOVER(2, 6_000, Fault.LOST_BACKUPS, Fault.CRASH, Fault.LATE_COMMITS) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.faults.atCommit(() -> hasStaleBackup(world), () -> {
                long nextEpoch = world.database.rows.list.epoch() + 1;
                world.database.holdNextWriteUntil(() -> world.owned(0)
                        .map(SimulatedReplica::roster)
                        .anyMatch(roster -> roster != null && roster.isComparedIn(nextEpoch)));
                crashReplicas(world, 1);
            });
            keepBusy(world, millis);
        }
    },

    /** Owner and backup crash during a commit. The callers survive, and repeat their saved calls on a roster that was loaded again. */
    RELOAD_DURING_CALLS(5, 1_000, Fault.MIGRATION, Fault.CRASH) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.time.sleep(300); // until the earlier calls have returned
            world.scenario
                    .roles()
                    .forEach(role -> world.time.after(0, () -> world.call(SimulatedClient.Method.UPDATE, role)));
            world.faults.atCommit(() -> true, () -> crashReplicas(world, 2));
        }
    };

    private final int instances;

    /** How long the first fault lasts. */
    final int millis;

    @SuppressWarnings("ImmutableEnumChecker") // it is immutable
    private final List<Fault> faults;

    FaultScript(int instances, int millis, Fault... faults) {
        this.instances = instances;
        this.millis = millis;
        this.faults = List.of(faults);
    }

    Scenario scenario() {
        // Without await-store, a call that skips the store shows as an early turn, before the crash can lose it
        return Scenario.withOneRoster(faults, instances, this == CRASH_OF_ALL);
    }

    /** Blocks while the first fault lasts. */
    void run(WorkerSimulation world) {
        keepBusy(world, 500);
        world.faults.inject(faults.get(0), replicas(world).get(0).instance, millis);
        long end = world.time.now() + millis;
        afterFirstFault(world);
        world.time.sleepUntil(() -> world.time.now() >= end);
    }

    void afterFirstFault(WorkerSimulation world) {}

    private static void keepBusy(WorkerSimulation world, int millis) {
        for (int passed = 0; passed < millis; passed += 100) {
            world.callSoon();
            world.callSoon();
            world.time.sleep(100);
        }
    }

    /** The owner, and then the backup. */
    private static List<SimulatedMember> replicas(WorkerSimulation world) {
        return world.instances.get(0).member.view.replicas().get(0);
    }

    private static boolean hasStaleBackup(WorkerSimulation world) {
        return replicas(world).stream().anyMatch(member -> member.replicas[0].hasGap);
    }

    private static void crashReplicas(WorkerSimulation world, int count) {
        replicas(world).stream().limit(count).forEach(member -> world.faults.crash(member.instance));
    }
}
