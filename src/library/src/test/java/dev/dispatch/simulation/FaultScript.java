package dev.dispatch.simulation;

import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.simulation.SimulatedMessage.Behavior;
import dev.dispatch.simulation.SimulatedMessage.Way;
import dev.dispatch.simulation.SimulatedReceivers.Target;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Faults that are aimed at the owner of a busy shard, and timed to bring out a {@link PlantedBug}. Random faults need
 * hundreds of schedules for some bugs. A script needs only a few, whatever the seeds are.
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

    LONG_SAVES(2, 8_000, Fault.LONG_SAVES) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            keepBusy(world, millis);
        }
    },

    /** Calls are acknowledged from memory, while a standby catches up. */
    PRIMARY_RESTARTS(2, 8_000, Fault.ONLY_THE_STANDBY_ANSWERS) {
        @Override
        void run(WorkerSimulation world) {
            keepBusy(world, 4_000);
            super.run(world);
        }

        @Override
        void afterFirstFault(WorkerSimulation world) {
            keepBusy(world, millis);
        }
    },

    /** Callers repeat their commands, because the saves are slow. */
    RETRIES_WITH_WRONG_CLOCKS(2, 10_000, Fault.WRONG_CLOCKS, Fault.LONG_SAVES) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.faults.inject(Fault.LONG_SAVES, world.instances.get(0), millis);
            keepBusy(world, millis);
        }
    },

    /** The outbox has more than fits. Then all instances restart with heaps that are too small for their shard. */
    MORE_THAN_FITS(2, 15_000, Fault.SMALL_HEAP, Fault.CRASH_OF_ALL) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.heaps.maxBytes = 80_000;
            world.time.sleep(300); // a real heap does not shrink after a measurement
            world.transactions.enlistLargeAccounts(50, 2_000);
            world.heaps.checkFor(3_000);
            world.heaps.maxBytes = 3_000;
            crashReplicas(world, 2);
            world.heaps.checkFor(10_000);
        }
    },

    /** A worker ends the only instance, again and again. */
    KILLER_ENDS_ALL(1, 60_000, Fault.MIGRATION, Fault.CRASH_OF_ALL) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            String name = SimulatedWorkers.Role.KILLER.name();
            world.time.after(0, () -> world.call(SimulatedClient.Method.ENLIST, SimulatedWorkers.Role.KILLER));
            world.progress.await(Invariant.KILLER_IS_PAUSED, millis, () -> {
                WorkerSnapshot killer = world.find(name);
                return killer != null && killer.entry().paused() ? null : name;
            });
        }
    },

    /**
     * Polls time out and are repeated. Turns become overdue meanwhile, so one poll ends an attempt and begins the next.
     */
    REPEATED_POLLS(2, 40_000, Fault.LOST_BACKUPS),

    /**
     * The owner crashes while it saves rows of the outbox. Its commit arrives in the next epoch, so the store refuses
     * it.
     */
    REFUSED_SAVE_OF_OUTBOX(2, 3_000, Fault.MIGRATION, Fault.CRASH, Fault.LATE_COMMITS) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.transactions.begin();
            world.faults.atCommit(any -> !world.database.rows.outbox.isEmpty(), () -> crashBeforeCommit(world, 1));
        }
    },

    /** Some copies of calls arrive after their shard has forgotten the calls. */
    VERY_LATE_CALLS(1, 3_000, Fault.DELAYED_SENDS) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.faults.hasLongDelays = true;
            keepBusy(world, millis);
        }
    },

    /**
     * The backup misses a change. Then the owner crashes during a commit, so the promoted backup is behind the store.
     */
    STALE_BACKUP_TAKES_OVER(2, 6_000, Fault.LOST_BACKUPS, Fault.CRASH) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.faults.atCommit(any -> hasStaleBackup(world), () -> crashReplicas(world, 1));
            keepBusy(world, millis);
        }
    },

    /** The same, but that commit reaches the database only after the takeover. */
    COMMIT_AFTER_TAKEOVER(2, 6_000, Fault.LOST_BACKUPS, Fault.CRASH, Fault.LATE_COMMITS) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.faults.atCommit(any -> hasStaleBackup(world), () -> {
                long nextEpoch = world.database.rows.list.epoch() + 1;
                world.database.holdNextWriteUntil(() -> world.owned(0)
                        .map(SimulatedReplica::shard)
                        .anyMatch(shard -> shard != null && shard.isComparedIn(nextEpoch)));
                crashReplicas(world, 1);
            });
            keepBusy(world, millis);
        }
    },

    /**
     * Owner and backup crash during a commit. The callers survive, and repeat their saved calls on a shard that was
     * loaded again.
     */
    RELOAD_DURING_CALLS(5, 1_000, Fault.MIGRATION, Fault.CRASH) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.time.sleep(300); // until the earlier calls have returned
            world.scenario
                    .roles()
                    .forEach(role -> world.time.after(0, () -> world.call(SimulatedClient.Method.UPDATE, role)));
            world.faults.atCommit(any -> true, () -> crashReplicas(world, 2));
        }
    },

    /** Copies of sends arrive after their retries, when a full mailbox has room again. */
    LATE_MESSAGES(List.of(Target.values()), 2, 8_000, Fault.DELAYED_SENDS) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            keepBusy(world, millis);
        }
    },

    /** Two callers use each key at once, so the second message is handed out before the store has the key. */
    KEY_REPEATS_BEFORE_SAVE(List.of(Target.STEADY), 2, 3_000, Fault.SLOW_DATABASE) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            for (int i = 0; i < 20; i++) {
                SimulatedMessage message = world.senders.message(
                        "caller " + i, Way.CALL, Target.STEADY, "twice " + i / 2, Behavior.SUCCEEDS);
                world.senders.run(message.sender, instance -> world.senders.send(instance, message));
                world.time.sleep(i % 2 * 300L);
            }
        }
    },

    /** The owner crashes, perhaps with its backup, and the store never gets its save of follow-ups. */
    CRASH_BEFORE_SAVE_OF_FOLLOW_UPS(
            List.of(Target.values()), 2, 3_000, Fault.MIGRATION, Fault.CRASH, Fault.LATE_COMMITS) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.faults.atCommit(
                    FaultScript::hasFollowUps, () -> crashBeforeCommit(world, world.random.nextInt(1, 3)));
            keepBusy(world, millis);
        }
    },

    /** The same, but the store commits that save, and no replica is told. */
    CRASH_AFTER_SAVE_OF_FOLLOW_UPS(List.of(Target.values()), 2, 3_000, Fault.MIGRATION, Fault.CRASH) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.faults.atCommit(FaultScript::hasFollowUps, () -> crashReplicas(world, world.random.nextInt(1, 3)));
            keepBusy(world, millis);
        }
    },

    /** Owner and backup crash, and the store never gets the outcome of a call. The caller may survive. */
    CRASH_BEFORE_SAVE_OF_REPLY(List.of(Target.values()), 4, 3_000, Fault.MIGRATION, Fault.CRASH, Fault.LATE_COMMITS) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            world.faults.atCommit(
                    checkpoint -> checkpoint.acknowledgments().stream().anyMatch(each -> each.reply() != null),
                    () -> crashBeforeCommit(world, 2));
            keepBusy(world, millis);
        }
    },

    /** The backup misses changes of mailboxes, replays later ones, and takes over. */
    STALE_MAILBOX_TAKES_OVER(List.of(Target.values()), 3, 4_000, Fault.LOST_BACKUPS, Fault.CRASH) {
        @Override
        void afterFirstFault(WorkerSimulation world) {
            keepBusy(world, world.random.nextInt(millis));
            for (int left = 10; left > 0 && !hasStaleBackup(world); left--) {
                keepBusy(world, 100);
            }
            crashReplicas(world, 1);
            keepBusy(world, 1_000);
        }
    },

    /** Customers are erased while commits arrive late. */
    ERASURES(List.of(Target.STEADY), 2, 8_000, Fault.LATE_COMMITS),

    /** Three threads send to one worker without a pause. Its messages and its scheduled turns must both go on. */
    SENDERS_NEVER_PAUSE(List.of(Target.STEADY), 2, 0, Fault.MIGRATION) {
        @Override
        void run(WorkerSimulation world) {
            world.isQuiet = true; // a pause or a failing message would hold the worker up
            world.awaitMessages();
            for (String sender : List.of("first", "second", "third")) {
                world.senders.run(sender, instance -> {
                    while (!world.haveFaultsEnded) {
                        world.senders.send(
                                instance,
                                world.senders.message(sender, Way.SEND, Target.STEADY, null, Behavior.SUCCEEDS));
                        instance.sleep(10); // a refusal takes almost no virtual time
                    }
                });
            }
            world.progress.awaitMessagesAndTurns(Target.STEADY);
            super.run(world);
            world.progress.awaitMessagesAndTurns(Target.STEADY);
        }
    };

    @SuppressWarnings("ImmutableEnumChecker") // it is immutable
    private final List<Target> targets;

    private final int instances;

    /** How long the first fault lasts. */
    final int millis;

    @SuppressWarnings("ImmutableEnumChecker") // it is immutable
    private final List<Fault> faults;

    FaultScript(int instances, int millis, Fault... faults) {
        this(List.of(), instances, millis, faults);
    }

    FaultScript(List<Target> targets, int instances, int millis, Fault... faults) {
        this.targets = targets;
        this.instances = instances;
        this.millis = millis;
        this.faults = List.of(faults);
    }

    Scenario scenario(SplittableRandom random) {
        if (!targets.isEmpty()) {
            Scenario.Mode[] modes = Scenario.Mode.values();
            boolean fitsAllModes = this == STALE_MAILBOX_TAKES_OVER || this == SENDERS_NEVER_PAUSE;
            Scenario.Mode mode = fitsAllModes ? modes[random.nextInt(modes.length)] : Scenario.Mode.STORED;
            return Scenario.withMessages(mode, faults, targets, instances, random.nextBoolean() ? 2 : 20);
        }
        return Scenario.withOneShard(
                this == PRIMARY_RESTARTS || this == LONG_SAVES ? Scenario.Mode.PREFER_STORED : Scenario.Mode.STORED,
                faults,
                instances,
                this == CRASH_OF_ALL);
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

    private static boolean hasFollowUps(ShardCheckpoint checkpoint) {
        return !checkpoint.mail().followUps().isEmpty();
    }

    /** The present commit arrives in the next epoch, so the store refuses it. */
    private static void crashBeforeCommit(WorkerSimulation world, int count) {
        long epoch = world.database.rows.list.epoch();
        world.database.holdNextWriteUntil(() -> world.database.rows.list.epoch() > epoch);
        crashReplicas(world, count);
    }

    private static void crashReplicas(WorkerSimulation world, int count) {
        replicas(world).stream().limit(count).forEach(member -> world.faults.crash(member.instance));
    }
}
