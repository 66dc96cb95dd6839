package dev.dispatch.center.simulation;

import com.hazelcast.map.EntryProcessor;
import com.hazelcast.spi.merge.MergingValue;
import dev.dispatch.center.superhero.registry.HeroCommand;
import dev.dispatch.center.superhero.registry.PlannedTermination;
import dev.dispatch.center.superhero.registry.RegistryMergePolicy;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.grid.registry.RosterCommand;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An operation on one partition. Its owner runs it, and its backups replay it. */
interface Operation {
    /** Changes the replica with the real entry processor, and returns its answer. */
    @Nullable
    Object run(Replica replica);

    /** The operation that backups of this owner replay. */
    default Operation forBackup(Replica owner) {
        return this;
    }

    /**
     * Enlists heroes or terminates some.
     *
     * @param madeAt in virtual time
     */
    record Command(UUID id, long madeAt, RosterCommand<Integer> command) implements Operation {
        @Override
        public @Nullable Integer run(Replica replica) {
            return command.process(replica.rosterEntry());
        }

        /** The names of the heroes to enlist; empty for a termination. */
        List<String> names() {
            return command instanceof HeroCommand.Enlist enlist ? enlist.names() : List.of();
        }
    }

    /** One beat of the patrol. */
    record Beat(HeroCommand.TakeTurns command) implements Operation {
        /** Whether it does nothing at a center, and is not replayed. */
        boolean isLateAt(SimulatedCenter center) {
            HeroCommand.Beat sent = new HeroCommand.Beat(command);
            sent.runAt(center.id);
            return sent.getBackupProcessor() == null;
        }

        @Override
        public @Nullable Object run(Replica replica) {
            return command.process(replica.rosterEntry());
        }

        @Override
        public String toString() {
            return "a beat of %s at %d"
                    .formatted(command.here().city(), command.here().since().toEpochMilli());
        }
    }

    /** Changes nothing, so it has no backups. */
    record Query(Function<Replica, @Nullable Object> question) implements Operation {
        @Override
        public @Nullable Object run(Replica replica) {
            return question.apply(replica);
        }
    }

    /** Stores or decides a planned termination. */
    record ChangePlan(UUID id, EntryProcessor<UUID, PlannedTermination, ?> change) implements Operation {
        @Override
        public @Nullable Object run(Replica replica) {
            return change.process(replica.planEntry(id));
        }
    }

    /** Merges the roster and the plans of a side that has joined this one. */
    record Merge(Replica merging) implements Operation {
        private record Side(Object value) implements MergingValue<Object> {
            @Override
            public Object getRawValue() {
                return value;
            }

            @Override
            public Object getDeserializedValue() {
                return value;
            }
        }

        @Override
        public Boolean run(Replica replica) {
            if (merging.roster != null) {
                replica.roster = (HeroRoster) merge(replica.roster, merging.roster);
            }
            merging.plans.forEach(
                    (id, plan) -> replica.plans.put(id, (PlannedTermination) merge(replica.plans.get(id), plan)));
            return true;
        }

        /** Merges two values as Hazelcast does. */
        static Object merge(@Nullable Object existing, Object merging) {
            return new RegistryMergePolicy().merge(new Side(merging), existing == null ? null : new Side(existing));
        }

        @Override
        public Operation forBackup(Replica owner) {
            return new Put(owner.copy());
        }
    }

    /** Creates a roster from the store. */
    record Load(HeroRoster loaded) implements Operation {
        @Override
        public Boolean run(Replica replica) {
            return new RosterCommand.LoadRoster(HeroRoster.of(loaded.snapshot(), loaded.extras()))
                    .process(replica.rosterEntry());
        }
    }

    /** Records what a center has saved. */
    record MarkSaved(HeroCommand.MarkSaved command) implements Operation {
        @Override
        public @Nullable Boolean run(Replica replica) {
            return command.process(replica.rosterEntry());
        }
    }

    /** Replaces a backup by a copy of the owner's replica. */
    record Put(Replica copy) implements Operation {
        @Override
        public Boolean run(Replica replica) {
            Replica own = copy.copy();
            replica.roster = own.roster;
            replica.plans.clear();
            replica.plans.putAll(own.plans);
            return true;
        }
    }
}
