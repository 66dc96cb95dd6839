package dev.dispatch.engine.testkit;

import dev.dispatch.engine.registry.LocatedWorker;
import dev.dispatch.engine.registry.RosterAccess;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.roster.Placement;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.Exchange;
import dev.dispatch.engine.roster.application.TurnResult;
import dev.dispatch.engine.roster.application.TurnResults;
import dev.dispatch.engine.roster.application.WorkerRoster;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.turn.InlineTurn;
import dev.dispatch.engine.turn.RetryBackoff;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.WorkerSettings;
import dev.dispatch.worker.Worker;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.springframework.boot.context.properties.bind.Binder;
import tools.jackson.databind.json.JsonMapper;

/** The single roster of a kind in a test, whose turns a {@link ManualClock} runs. */
public final class ManualRoster<S> implements RosterAccess {
    private static final UUID PROCESS = RetryBackoff.UNIT_TEST;

    private final WorkerKind<S> kind;
    private final ManualClock clock;
    private final Set<Long> withdrawn = new HashSet<>();
    private WorkerRoster roster = new WorkerRoster();
    private long nextToken = 1;

    /** A turn may pause or terminate a worker that is due at the same time. */
    private final Exchange.Watcher watcher = new Exchange.Watcher() {
        @Override
        public void withdrawn(long token) {
            withdrawn.add(token);
        }

        @Override
        public void dueAt(long time) {}

        @Override
        public void replaced() {}
    };

    public ManualRoster(WorkerKind<S> kind, ManualClock clock) {
        this.kind = kind;
        this.clock = clock;
        clock.add(this);
    }

    /** With default settings and a clock of its own. */
    public static <S> ManualRoster<S> of(Worker<S> worker, Class<S> state, Instant start, JsonMapper mapper) {
        WorkerSettings defaults = WorkerSettings.of(new Binder(List.of()), "test");
        StateCodec<S> codec = new StateCodec<>(mapper, mapper.constructType(state));
        return new ManualRoster<>(new WorkerKind<>("test", () -> worker, codec, defaults), new ManualClock(start));
    }

    public WorkerKind<S> kind() {
        return kind;
    }

    public ManualClock clock() {
        return clock;
    }

    long nextDueAt() {
        return roster.nextDueAt();
    }

    void takeDueTurns() {
        List<WorkerSnapshot> due = exchange(Integer.MAX_VALUE, List.of()).due();
        List<InlineTurn> turns = InlineTurn.runAll(kind, due, withdrawn, clock::now);
        withdrawn.clear();
        exchange(0, turns.stream().map(InlineTurn::result).toList());
        turns.forEach(ManualRoster::rethrowFailedAssertion);
    }

    private static void rethrowFailedAssertion(InlineTurn turn) {
        for (Throwable cause : turn.thrown()) {
            if (cause instanceof AssertionError failed) {
                throw failed;
            }
        }
    }

    Runnable savepoint() {
        WorkerRoster copy = WorkerRoster.of(roster.snapshot(), roster.extras());
        return () -> roster = copy;
    }

    private Exchange.Answer exchange(int limit, List<TurnResult> results) {
        Exchange.Request request = new Exchange.Request(Set.of(PROCESS), false, limit, true, false, false);
        Exchange.Answer answer = roster.exchange(
                new Exchange(
                        new Placement(PROCESS, "", clock.now()),
                        PROCESS,
                        "",
                        request,
                        nextToken,
                        TurnResults.of(results),
                        new long[0],
                        0),
                watcher);
        nextToken += answer.due().size() + 1;
        return answer;
    }

    @Override
    public Set<Integer> keys() {
        return Set.of(0);
    }

    @Override
    public int key(String name) {
        return 0;
    }

    @Override
    public int sum(Map<Integer, ? extends RosterCommand<Integer>> commands) {
        return commands.values().stream()
                .mapToInt(command -> command.run(roster))
                .sum();
    }

    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query) {
        return Map.of(0, query.run(roster));
    }

    @Override
    public LocatedWorker locate(WorkerSnapshot worker) {
        return new LocatedWorker(worker, PROCESS, "Test");
    }
}
