package dev.dispatch.engine.shard.poll;

import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.TurnResults;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One round trip from a turn loop to a {@code Shard}. The loop delivers the results of attempts, and gets due turns in
 * poll.
 *
 * @param here the sending member, with the time of its wall clock
 * @param process the sending process, which keeps its id when its member rejoins
 * @param instance the name of the sender, for histories
 * @param request null if the shard has moved away, so that the sender only delivers its last results
 * @param firstToken the token of the first attempt that is handed out; higher than all earlier tokens of the process
 * @param running the tokens of the sender's attempts that have no result yet
 * @param epoch the sender's {@code Permit.since}. A shard with a store hands out turns only if it was compared with the
 *     store in this epoch or later
 * @param isStopping whether the process has begun a graceful stop. The loss of its attempts then does not count as a
 *     crash
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record Poll(
        Sender here,
        UUID process,
        String instance,
        @Nullable Request request,
        long firstToken,
        TurnResults results,
        long[] running,
        long epoch,
        boolean isStopping,
        long clusterTime) {
    /** A smaller step of the wall clock is not worth a scan of the shard; see {@code ShardClock}. */
    public static final long MIN_CLOCK_STEP_MILLIS = 1_000;

    public Poll {
        instance = instance.intern(); // each history refers to it
    }

    /** A poll of a process that is not stopping, and whose wall clock has the time of the cluster. */
    public Poll(
            Sender here,
            UUID process,
            String instance,
            @Nullable Request request,
            long firstToken,
            TurnResults results,
            long[] running,
            long epoch) {
        this(
                here,
                process,
                instance,
                request,
                firstToken,
                results,
                running,
                epoch,
                false,
                here.now().toEpochMilli());
    }

    /** The time of this poll, in epoch milliseconds. */
    public long now() {
        return here.now().toEpochMilli();
    }

    /** This poll without its request, for a shard that has moved to another process. */
    public Poll withoutRequest() {
        return new Poll(here, process, instance, null, firstToken, results, running, epoch, isStopping, clusterTime);
    }

    /**
     * The owner's request for due turns. Each {@link Option} is a component, because the components are wire format.
     *
     * @param processes the processes in the cluster; the attempts of all other processes are lost
     * @param limit how many turns the owner can take
     */
    public record Request(
            Set<UUID> processes,
            boolean isInMinority,
            int limit,
            boolean takesSuspect,
            boolean awaitsStore,
            boolean awaitsCalls,
            boolean onlyCalled,
            boolean recordsAttempts,
            boolean skipsBacklog) {

        /** What a request can say about the owner, and about the turns that the owner takes. */
        public enum Option {
            /** The owner may be on the smaller side of a split. */
            IN_MINORITY,
            /** One of the turns may be that of a worker that is suspected of crashing instances. */
            TAKES_SUSPECT,
            /** Each scheduled turn waits until the store has the result of the last one. */
            AWAITS_STORE,
            /**
             * The store answers. So a turn waits for the save of the command that has set its state, and of a backlog
             * of its own follow-ups.
             */
            AWAITS_COMMANDS,
            /** The application starts or stops. So the owner handles only the mailboxes in which a caller waits. */
            ONLY_CALLED,
            /** The store gets each attempt before it begins. So a load can tell a job's lost run from a missed one. */
            RECORDS_ATTEMPTS,
            /**
             * The owner takes only attempts of the workers for which a caller waits. Each such worker keeps its own
             * order of turn and messages.
             */
            SKIPS_BACKLOG
        }

        public static Request of(Set<UUID> processes, int limit, Option... options) {
            return of(processes, limit, List.of(options)::contains);
        }

        public static Request of(Set<UUID> processes, int limit, Predicate<Option> applies) {
            return new Request(
                    processes,
                    applies.test(Option.IN_MINORITY),
                    limit,
                    applies.test(Option.TAKES_SUSPECT),
                    applies.test(Option.AWAITS_STORE),
                    applies.test(Option.AWAITS_COMMANDS),
                    applies.test(Option.ONLY_CALLED),
                    applies.test(Option.RECORDS_ATTEMPTS),
                    applies.test(Option.SKIPS_BACKLOG));
        }
    }

    /**
     * The answer to a poll.
     *
     * @param due the workers whose turns the process must run now, with their {@link WorkerEntry#attempt}
     * @param revoked the running attempts whose results will be refused
     * @param nextTurnAt when the next turn is due that no process has yet
     * @param nextCallAt when a request that {@linkplain Request#skipsBacklog skips the backlog} can get an attempt
     * @param waitingSince since when the oldest due turn has been unable to begin; {@link Deadline#NEVER} if none is
     * @param hasSuspect whether the turn of a suspect is due that no process has yet
     * @param awaitsSave whether a due turn waits for the store
     * @param recordedAt the number of the version that the store should have before these turns begin; 0 if they need
     *     not wait
     * @param isAtRecordedOwner false if the shard is elsewhere or not loaded; then it has no {@link Watcher}
     * @param pipelines for names in {@code due}, the further messages with which their attempts may go on
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Answer(
            List<WorkerSnapshot> due,
            long[] revoked,
            long nextTurnAt,
            long nextCallAt,
            long waitingSince,
            boolean hasSuspect,
            boolean awaitsSave,
            long recordedAt,
            boolean isAtRecordedOwner,
            ShardEvents events,
            Map<String, List<Envelope>> pipelines) {
        /** An answer to a process that is not the owner. */
        public Answer(long[] revoked) {
            this(revoked, Deadline.NEVER, Deadline.NEVER, false);
        }

        private Answer(long[] revoked, long nextTurnAt, long waitingSince, boolean isAtRecordedOwner) {
            this(
                    List.of(),
                    revoked,
                    nextTurnAt,
                    Deadline.NEVER,
                    waitingSince,
                    false,
                    false,
                    0,
                    isAtRecordedOwner,
                    ShardEvents.NONE,
                    Map.of());
        }

        /** An answer to the owner that hands out nothing. */
        public static Answer withoutTurns(long[] revoked, long nextTurnAt, long waitingSince) {
            return new Answer(revoked, nextTurnAt, waitingSince, true);
        }

        /** This answer with events, and with the time at which the shard needs a poll even if no turn is due. */
        public Answer with(ShardEvents latest, long pollAt) {
            return new Answer(
                    due,
                    revoked,
                    Math.min(nextTurnAt, pollAt),
                    nextCallAt,
                    waitingSince,
                    hasSuspect,
                    awaitsSave,
                    recordedAt,
                    isAtRecordedOwner,
                    latest,
                    pipelines);
        }
    }

    /** Listens to a shard until the next poll of its owner. Runs on the partition thread, so it must not block. */
    public interface Watcher {
        /** A command, or the save of one, has made a turn due at this time. */
        void dueAt(long time);

        /** A message can be handled, or there are {@link ShardEvents}. The next poll should not wait for a batch. */
        default void needsPoll() {}

        /**
         * A change must be saved at once. The shard also calls this during a poll, so that save and poll wait for the
         * backups in parallel.
         */
        default void needsSave() {}

        /** The attempt with this token must not begin any more, for example because its worker was paused. */
        void withdrawn(long token);

        /** Whether the answer to this poll may have {@link Answer#pipelines}. */
        default boolean takesPipelines() {
            return false;
        }

        /** The attempts that were handed out so far must not go on with further messages. */
        default void endPipelines() {}

        /** The shard has moved, or another object takes its place. No more calls follow. */
        void replaced();
    }
}
