package dev.dispatch.engine.lifecycle;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.protocol.ExchangeOperation;
import dev.dispatch.engine.cluster.protocol.ExchangeTurns;
import dev.dispatch.engine.cluster.protocol.RosterQuery;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.member.CompactType;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.roster.OutboxReceipt;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.roster.Sender;
import dev.dispatch.engine.model.value.Deadline;
import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.Exchange.Request.Option;
import dev.dispatch.engine.model.value.LoadCause;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import dev.dispatch.engine.model.value.TurnResult;
import dev.dispatch.engine.model.value.TurnResults;
import dev.dispatch.engine.settings.WorkerSettings;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.store.outbox.ApplyOutbox;
import dev.dispatch.engine.store.outbox.PendingRow;
import dev.dispatch.engine.turn.InlineTurn;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.worker.Worker;
import java.time.InstantSource;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Warms up a new instance before rosters move to it. Otherwise their first turns would wait while hundreds of classes
 * load, most of them on a partition thread.
 *
 * <p>It takes one made-up worker through its life, in a roster that belongs to no map. So it runs no code of the
 * application, and changes neither the cluster nor the store.
 */
public final class Rehearsal {
    private static final String NAME = "rehearsal";
    private static final long EPOCH = 1;

    record State(String text, long count) {}

    private final HazelcastInstance member;
    private final InstantSource clock;
    private final UUID process = UUID.randomUUID();
    private final Map.Entry<Integer, WorkerRoster> entry;
    private long nextToken = 1;

    public Rehearsal(HazelcastInstance member, InstantSource clock) {
        this.member = member;
        this.clock = clock;
        WorkerRoster roster = WorkerRoster.stored(Mark.NONE, 1);
        roster.finishLoad(LoadCause.START, clock.millis());
        this.entry = new AbstractMap.SimpleEntry<>(0, roster);
    }

    /** Returns what a store would get in the end: the finished worker. */
    public RosterCheckpoint run() {
        WorkerKind<State> kind = kindThatFinishes();
        save();
        enlistByOutbox();
        List<InlineTurn> turns = InlineTurn.runAll(kind, exchange(List.of()).due(), Set.of(), clock);
        migrate();
        exchange(turns.stream().map(InlineTurn::result).toList());
        submit(new SaveCommand.MeasureHeap());
        submit(new SaveCommand.QueueDeferredChanges());
        submit(new RosterQuery.Sweep(process));
        migrate();
        return save();
    }

    private static WorkerKind<State> kindThatFinishes() {
        Worker<State> worker = (state, turn) -> {
            turn.finish();
            return state;
        };
        JsonMapper mapper = JsonMapper.shared();
        StateCodec<State> codec = new StateCodec<>(mapper, mapper.constructType(State.class));
        return new WorkerKind<>(NAME, () -> worker, codec, WorkerSettings.of(Map.of()));
    }

    private void enlistByOutbox() {
        long now = clock.millis();
        byte[] state = JsonMapper.shared().writeValueAsBytes(new State("", 0));
        NewWorker worker = new NewWorker(NAME, state, Deadline.planned(now, 0));
        OutboxReceipt receipt = new OutboxReceipt(NAME, 1, now);
        PendingRow row =
                new PendingRow(new RosterId(NAME, 0), receipt, "ENLIST", worker, null, now, false, false, false);
        ApplyOutbox.Change change = new ApplyOutbox.Change(row, null, ApplyOutbox.Verdict.READY, null, KeyCheck.NONE);
        Mark stored = submit(new RosterQuery.IfCompared<>(EPOCH, new RosterQuery.FindStoredMark()));
        submit(new ApplyOutbox(stored, List.of(change), 1, now, now));
    }

    private Exchange.Answer exchange(List<TurnResult> results) {
        Exchange.Request oneTurn = Exchange.Request.of(Set.of(process), 1, Option.AWAITS_COMMANDS);
        Sender here = new Sender(process, clock.instant());
        Exchange exchange =
                new Exchange(here, process, "", oneTurn, nextToken, TurnResults.of(results), new long[0], EPOCH);
        nextToken += oneTurn.limit() + 1;
        var operation = new ExchangeOperation(copy(new ExchangeTurns(exchange, false)), null);
        return operation.answer(operation.process(entry));
    }

    private void migrate() {
        entry.setValue(copy(entry.getValue()));
    }

    private RosterCheckpoint save() {
        RosterCheckpoint checkpoint = submit(new SaveCommand.TakeCheckpoint(List.of()));
        submit(new SaveCommand.Compare(checkpoint.from(), checkpoint.to(), EPOCH));
        return checkpoint;
    }

    /** Serializes the command and its answer, as between two instances. */
    private <R> R submit(EntryProcessor<Integer, WorkerRoster, ? extends @Nullable R> command) {
        return copy(Objects.requireNonNull(copy(command).process(entry)));
    }

    private <T> T copy(T value) {
        return CompactType.copy(member, value);
    }
}
