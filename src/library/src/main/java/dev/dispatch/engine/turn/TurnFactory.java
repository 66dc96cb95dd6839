package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.ReplicatingClient;
import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.StoredKeys;
import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.grid.member.ProtocolFeature;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Creates a {@link RunningTurn} for each attempt that a roster hands out.
 *
 * @param keys null without a store
 */
record TurnFactory<S>(
        WorkerKind<S> kind,
        ReplicatingClient client,
        @Nullable StoredKeys keys,
        InstantSource clock) {
    List<RunningTurn<S>> create(RosterLink link, Exchange exchange, Exchange.Answer answer) {
        long tokenOfExchange = exchange.firstToken();
        List<RunningTurn<S>> turns = new ArrayList<>(answer.due().size());
        for (WorkerSnapshot worker : answer.due()) {
            WorkerEntry.Attempt attempt = WorkerEntry.of(worker).runningAttempt();
            LongPredicate isKeyStored = prefetchKey(attempt.isRepeat() ? null : attempt.message());
            RunningTurn<S> turn = new RunningTurn<>(
                    kind, link.key, worker, link.attempts.withdrawn, isKeyStored, clock, client.nanoTime());
            turn.hasSkippedBacklog =
                    exchange.request() != null && exchange.request().skipsBacklog();
            List<Envelope> further = answer.pipelines().get(worker.name());
            if (further != null) {
                turn.pipeline = new Pipeline(
                        further.stream()
                                .map(each -> new Pipeline.Item(each, prefetchKey(each)))
                                .toList(),
                        // An older version may have joined meanwhile
                        () -> tokenOfExchange > link.pipelinesEndedUpTo && usesPipelines());
            }
            turns.add(turn);
        }
        return turns;
    }

    /** Whether attempts may go on with further messages now. Any thread may ask. */
    boolean usesPipelines() {
        return kind.isPipelined()
                && Double.isInfinite(kind.settings().rate())
                && !kind.settings().awaitStore()
                && client.instances().allKnow(ProtocolFeature.PIPELINES);
    }

    /**
     * At the hand-out, the roster lacked this key, and it forgets a key only when the store has it. Only this attempt
     * can add keys of its worker. So any answer of the store after the hand-out is right.
     */
    private LongPredicate prefetchKey(@Nullable Envelope envelope) {
        String key = envelope == null ? null : envelope.message().key();
        if (keys == null || envelope == null || key == null) {
            return now -> false;
        }
        return keys.prefetch(kind.name(), envelope.name(), key);
    }
}
