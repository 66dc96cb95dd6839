package dev.dispatch.engine.turn;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.outbox.OutboxRow;
import dev.dispatch.engine.registry.protocol.Call;
import dev.dispatch.engine.registry.protocol.SaveCommand;
import dev.dispatch.engine.roster.Checkpoint;
import dev.dispatch.engine.roster.Exchange;
import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.Results;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.SaveLog;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.save.FencedTable;
import dev.dispatch.engine.store.InstanceTable;
import dev.dispatch.engine.store.MemberList;
import dev.dispatch.engine.store.SimulatedInstanceTable;
import dev.dispatch.engine.store.SimulatedRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Breaks one rule of the product from outside, to show that the checks notice it. */
enum PlantedBug {
    NONE(null),
    /** Save: a commit does not check the stored mark. */
    SAVE_IGNORES_MARK(Invariant.STORED_STATE_STAYS, Fault.LATE_COMMITS),

    /** Compare: a roster stays although it has not passed through the stored mark. */
    COMPARE_KEEPS_STALE_ROSTER(Invariant.STORE_CATCHES_UP, Fault.LOST_BACKUPS, Fault.CRASH),
    /** Calls: a call returns before the store has it. */
    CALL_SKIPS_STORE(Invariant.ACKNOWLEDGED_CHANGE_STAYS, Fault.CRASH_OF_ALL),
    /** Calls: a copy of a command also runs on a later load of its roster. */
    CALL_IGNORES_LOAD(Invariant.ACKNOWLEDGED_CHANGE_STAYS, Fault.CRASH),
    /** Calls: a copy of a command also runs after its roster has forgotten the command. */
    CALL_IGNORES_DEADLINE(Invariant.ACKNOWLEDGED_CHANGE_STAYS, Fault.DELAYED_SENDS),
    /** Gate: an instance goes on acting after a loss or a freeze. */
    GATE_STAYS_OPEN(Invariant.COMMITTED_TURN_STAYS, Fault.SPLIT),
    /** Member list: an instance takes all instances outside its view for dead. */
    LIST_DROPS_THE_LIVING(Invariant.NOBODY_IS_DELISTED, Fault.ISOLATED_START),
    /** Member list: a side with less than half never gets the list. */
    LIST_NEEDS_HALF(Invariant.CLUSTER_RECOVERS, Fault.SPLIT_OF_ALL),
    /** Join: an instance that rejoins brings its rosters along. */
    JOIN_KEEPS_ROSTERS(Invariant.COMMITTED_TURN_STAYS, Fault.FREEZE),
    /** A database that went back: its rosters are loaded. */
    RESTORED_DATABASE_WINS(Invariant.ACKNOWLEDGED_CHANGE_STAYS, Fault.DATABASE_GOES_BACK),
    /** A roster forgets that an attempt runs. */
    ATTEMPT_IS_FORGOTTEN(Invariant.ONE_ATTEMPT_AT_A_TIME),
    /** A result is committed although another attempt has begun since. */
    COMMIT_WITHOUT_TOKEN(Invariant.COMMIT_FOLLOWS_ITS_STATE, Fault.LOST_BACKUPS),
    /** A row of the outbox is deleted, although its save is refused. */
    DELETE_BEFORE_SAVE(Invariant.OUTBOX_ROW_TAKES_EFFECT, Fault.LATE_COMMITS),
    /** The effect of a row is saved, and the row stays. */
    RECEIPT_IS_LOST(Invariant.OUTBOX_ROW_TAKES_EFFECT_ONCE);

    final @Nullable Invariant breaks;

    @SuppressWarnings("ImmutableEnumChecker") // it is immutable
    private final List<Fault> needed;

    PlantedBug(@Nullable Invariant breaks, Fault... needed) {
        this.breaks = breaks;
        this.needed = List.of(needed);
    }

    /** Shortens the search: the scenario has the faults that bring this bug out, and few others. */
    boolean mayShowIn(Scenario scenario) {
        return scenario.hasStore()
                && scenario.faults().containsAll(needed)
                && scenario.faults().size() <= needed.size() + 1;
    }

    FencedTable.Outcome commit(SimulatedRows rows, long epoch, Map<RosterId, Checkpoint> checkpoints, long now) {
        Map<Long, OutboxRow> kept = this == RECEIPT_IS_LOST ? Map.copyOf(rows.outbox) : Map.of();
        checkpoints.forEach((id, checkpoint) -> {
            if (this == SAVE_IGNORES_MARK && epoch == rows.list.epoch()) {
                rows.marks.put(id, checkpoint.from());
            } else if (this == DELETE_BEFORE_SAVE) {
                checkpoint.receipts().forEach(receipt -> rows.outbox.remove(receipt.id()));
            }
        });
        FencedTable.Outcome outcome = rows.commit(epoch, checkpoints, now);
        rows.outbox.putAll(kept);
        return outcome;
    }

    /** Replaces an operation that has arrived at the owner. */
    @SuppressWarnings("unchecked") // each replacement has the same type of answer
    <R extends @Nullable Object> EntryProcessor<Integer, Roster, R> tamper(
            EntryProcessor<Integer, Roster, R> operation, SimulatedMember owner, SimulatedReplica replica) {
        WorkerRoster roster = replica.roster();
        Object replacement = operation;
        if (roster != null
                && operation instanceof Call call
                && (this == CALL_SKIPS_STORE || this == CALL_IGNORES_LOAD || this == CALL_IGNORES_DEADLINE)) {
            Call changed = new Call(tamper(call.request(), roster));
            changed.setHazelcastInstance(owner.instance.hazelcast);
            replacement = changed;
        } else if (roster != null
                && operation instanceof SaveCommand.Compare compare
                && (this == COMPARE_KEEPS_STALE_ROSTER || this == RESTORED_DATABASE_WINS)) {
            replacement = tamper(compare, roster);
        }
        return (EntryProcessor<Integer, Roster, R>) replacement;
    }

    private Call.Request tamper(Call.Request call, WorkerRoster roster) {
        return new Call.Request(
                call.kind(),
                call.command(),
                this == CALL_SKIPS_STORE
                        ? Scenario.Mode.MEMORY.properties.store().acknowledge()
                        : call.acknowledge(),
                this == CALL_IGNORES_LOAD ? roster.saves().load() : call.load(),
                this == CALL_IGNORES_DEADLINE ? Long.MAX_VALUE : call.deadline(),
                call.since(),
                call.caller(),
                call.ticket());
    }

    private SaveCommand<Integer> tamper(SaveCommand.Compare compare, WorkerRoster roster) {
        SaveLog.Comparison truth = SaveLog.Comparison.values()[compare.run(SimulatedReplica.copy(roster))];
        if (this == COMPARE_KEEPS_STALE_ROSTER && truth == SaveLog.Comparison.DIVERGED && roster.isLoaded()) {
            return new SaveCommand.Compare(compare.known(), compare.known(), compare.epoch());
        }
        return this == RESTORED_DATABASE_WINS && truth == SaveLog.Comparison.WENT_BACK
                ? any -> SaveLog.Comparison.DIVERGED.ordinal()
                : compare;
    }

    /** Replaces an exchange before it is sent. */
    Exchange tamper(Exchange exchange, SimulatedReplica replica) {
        Roster roster = replica.roster();
        if (roster == null || (this != ATTEMPT_IS_FORGOTTEN && this != COMMIT_WITHOUT_TOKEN)) {
            return exchange;
        }
        List<Result> results = new ArrayList<>();
        exchange.results().forEach(result -> {
            WorkerSnapshot worker = roster.find(result.name());
            WorkerEntry.Attempt present =
                    worker == null ? null : WorkerEntry.of(worker).attempt();
            results.add(
                    present == null || this != COMMIT_WITHOUT_TOKEN
                            ? result
                            : new Result(
                                    result.name(),
                                    present.token(),
                                    present.turnKey(),
                                    result.state(),
                                    result.next(),
                                    result.failure(),
                                    result.outcome(),
                                    0,
                                    null,
                                    0));
        });
        return new Exchange(
                exchange.here(),
                exchange.process(),
                exchange.host(),
                exchange.request(),
                exchange.firstToken(),
                Results.of(results),
                this == ATTEMPT_IS_FORGOTTEN ? new long[0] : exchange.running(),
                exchange.epoch(),
                exchange.isStopping());
    }

    InstanceTable instanceTable(SimulatedRows.Connection connection, SimulatedInstance instance) {
        return new SimulatedInstanceTable(connection, instance.time::now) {
            @Override
            public List<InstanceRow> instances() {
                List<InstanceRow> all = super.instances();
                return PlantedBug.this == LIST_DROPS_THE_LIVING
                        ? all.stream()
                                .filter(row -> instance.processes.contains(row.process()))
                                .toList()
                        : all;
            }

            @Override
            public void compareAndSet(String cluster, long epoch, MemberList next) {
                if (PlantedBug.this != LIST_NEEDS_HALF
                        || connection.read(rows -> 2 * next.processes().size()
                                >= rows.list.processes().size())) {
                    super.compareAndSet(cluster, epoch, next);
                }
            }
        };
    }

    void rejoined(SimulatedMember former) {
        if (this == JOIN_KEEPS_ROSTERS) {
            for (int key : former.own()) {
                former.instance
                        .member
                        .view
                        .replicas()
                        .get(key)
                        .forEach(holder -> holder.replicas[key].entry.setValue(
                                former.replicas[key].copy().roster()));
            }
        }
    }
}
