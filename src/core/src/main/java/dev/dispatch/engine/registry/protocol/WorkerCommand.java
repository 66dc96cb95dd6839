package dev.dispatch.engine.registry.protocol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntries;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import dev.dispatch.engine.roster.WorkerSelection;
import java.util.Map.Entry;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A change of workers whose turns run once. */
public interface WorkerCommand<R> extends RosterCommand<R> {
    R run(WorkerEntries tasks);

    @Override
    default R run(Roster roster) {
        return run(roster.tasks());
    }

    /** Enlists tasks, and answers how many had a free name. */
    record EnlistTasks(UUID command, WorkerEntries.Results tasks, long now) implements WorkerCommand<Integer> {
        @Override
        public Integer run(WorkerEntries roster) {
            return roster.enlist(command, tasks, now);
        }
    }

    /** Replaces the state of a worker; see {@link WorkerEntries#update}. */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    record UpdateTask(
            UUID command,
            String name,
            long enlistedAt,
            long revision,
            byte[] state,
            boolean isEqual,
            long nextTurnAt,
            long schedule,
            long plannedAt,
            long now)
            implements WorkerCommand<Integer> {
        /** Answers the place of the {@link WorkerEntries.Update}. */
        @Override
        public Integer run(WorkerEntries tasks) {
            return tasks.update(
                            command,
                            name,
                            enlistedAt,
                            revision,
                            state,
                            isEqual,
                            new Deadline(nextTurnAt, schedule, plannedAt),
                            now)
                    .ordinal();
        }
    }

    /** See {@link WorkerEntries#reschedule}. */
    record RescheduleTasks(WorkerEntries.Results deadlines) implements WorkerCommand<Integer> {
        @Override
        public Integer run(WorkerEntries tasks) {
            return tasks.reschedule(deadlines);
        }
    }

    record CountTasks() implements RosterQuery<WorkerEntries.Count> {
        @Override
        public WorkerEntries.Count run(Roster roster) {
            return roster.tasks().count();
        }
    }

    /** Runs, pauses or resumes the selected workers of a roster, and answers how many there were. */
    record SteerTasks(UUID command, WorkerSelection selection, WorkerEntries.Steering steering, long now)
            implements WorkerCommand<Integer> {
        @Override
        public Integer run(WorkerEntries tasks) {
            return tasks.steer(command, selection, steering, now);
        }
    }

    /**
     * Ends and begins attempts, and answers which of the running ones are revoked.
     *
     * @param creates whether it creates rosters that do not exist yet; false if they are loaded from a store
     */
    record ExchangeTasks(WorkerEntries.Exchange exchange, boolean creates) implements WorkerCommand<long[]> {
        @Override
        public long @Nullable [] process(Entry<Integer, @Nullable Roster> entry) {
            if (creates && entry.getValue() == null) {
                entry.setValue(new Roster(WorkerEntry.TYPE));
            }
            return WorkerCommand.super.process(entry);
        }

        @Override
        public long[] run(WorkerEntries tasks) {
            return tasks.exchange(exchange).revoked();
        }
    }

    /**
     * An exchange as a process sends it. It hands out turns only in that process: the workers are not serialized then. Backups replay it as
     * {@link ExchangeTasks}.
     */
    final class HandOut implements EntryProcessor<Integer, Roster, long @Nullable []>, HazelcastInstanceAware {
        private static final long serialVersionUID = 1;

        private transient volatile ExchangeTasks command;
        private transient volatile WorkerEntries.@Nullable Answer answer;

        public HandOut(ExchangeTasks command) {
            this.command = command;
        }

        public ExchangeTasks command() {
            return command;
        }

        @Override
        public void setHazelcastInstance(HazelcastInstance hazelcast) {
            String process = hazelcast.getCluster().getLocalMember().getAttribute(MemberConfig.PROCESS);
            if (!command.exchange().process().toString().equals(process)) {
                command = new ExchangeTasks(command.exchange().fromElsewhere(), command.creates());
            }
        }

        @Override
        public long @Nullable [] process(Entry<Integer, @Nullable Roster> entry) {
            Roster roster = entry.getValue();
            if (roster == null || command.exchange().request() == null) {
                return command.process(entry);
            }
            WorkerEntries.Answer given = roster.tasks().exchange(command.exchange());
            answer = given;
            return given.revoked();
        }

        @Override
        public EntryProcessor<Integer, Roster, long @Nullable []> getBackupProcessor() {
            return command;
        }

        /** What this process must do; {@code revoked} is the answer of another one. */
        public WorkerEntries.Answer answer(long @Nullable [] revoked) {
            WorkerEntries.Answer given = answer;
            return given != null ? given : new WorkerEntries.Answer(revoked == null ? new long[0] : revoked);
        }
    }
}
