package dev.dispatch.worker;

import dev.dispatch.registry.LocatedWorker;
import dev.dispatch.registry.protocol.RosterCommand;
import dev.dispatch.registry.protocol.RosterQuery;
import dev.dispatch.roster.Placement;
import dev.dispatch.roster.Roster;
import dev.dispatch.roster.Task;
import dev.dispatch.roster.Tasks;
import dev.dispatch.roster.WorkerSnapshot;
import dev.dispatch.state.StateCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.boot.context.properties.bind.Binder;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs workers in a unit test, without network and threads. Time stands still until the test lets it pass:
 *
 * <pre>{@code
 * TestWorkers<Trial> trials = new TestWorkers<>(new TrialWorker(mails), Trial.class, Instant.parse("2027-01-01T00:00:00Z"));
 * trials.enlist("Ada", new Trial("ada@example.org"));
 * trials.pass(Duration.ofDays(30));
 * }</pre>
 *
 * <p>Workers should read the time from {@link Turn#dueAt}. A turn that fails is retried as in production; {@link Status#lastFailure} says
 * why.
 */
public final class TestWorkers<S> extends KindWorkers<S> {
    private static final UUID PROCESS = new UUID(0, 0);

    private final WorkerKind<S> kind;
    private final Roster roster;
    private final AtomicLong now;
    private long nextToken = 1;

    /** With Jackson's default mapper, and the modules on the class path. */
    public TestWorkers(Worker<S> worker, Class<S> state, Instant start) {
        this(worker, state, start, JsonMapper.builder().findAndAddModules().build());
    }

    /** With the mapper of the application, for states that need its settings or serializers. */
    public TestWorkers(Worker<S> worker, Class<S> state, Instant start, JsonMapper mapper) {
        this(kind(worker, state, mapper), new Roster(Task.TYPE), new AtomicLong(start.toEpochMilli()));
    }

    private TestWorkers(WorkerKind<S> kind, Roster roster, AtomicLong now) {
        super(kind, new SingleRoster(roster), () -> Instant.ofEpochMilli(now.get()));
        this.kind = kind;
        this.roster = roster;
        this.now = now;
    }

    private static <S> WorkerKind<S> kind(Worker<S> worker, Class<S> state, JsonMapper mapper) {
        WorkerSettings defaults = WorkerSettings.of(new Binder(List.of()), "test");
        return new WorkerKind<>("test", () -> worker, new StateCodec<>(mapper, mapper.constructType(state)), defaults);
    }

    /** The present time of the test. */
    public Instant now() {
        return Instant.ofEpochMilli(now.get());
    }

    /** Advances the clock, and runs each due turn at its deadline. */
    public void pass(Duration time) {
        long end = now.get() + time.toMillis();
        for (long next = roster.nextBeatAt(); next <= end; next = roster.nextBeatAt()) {
            now.set(Math.max(now.get(), next));
            List<RunningTurn<S>> turns = exchange(Integer.MAX_VALUE, List.of()).due().stream()
                    .map(worker -> new RunningTurn<>(kind, 0, worker, this::now))
                    .toList();
            turns.forEach(RunningTurn::run);
            exchange(0, turns.stream().map(RunningTurn::result).toList());
        }
        now.set(end);
    }

    private Tasks.Answer exchange(int limit, List<Tasks.Result> results) {
        Tasks.Request request = new Tasks.Request(Set.of(PROCESS), false, limit, true, false);
        Tasks.Answer answer = roster.tasks()
                .exchange(new Tasks.Exchange(
                        new Placement(PROCESS, "", now()),
                        PROCESS,
                        request,
                        nextToken,
                        Tasks.Results.of(results),
                        new long[0]));
        nextToken += answer.due().size() + 1;
        return answer;
    }

    private record SingleRoster(Roster roster) implements RosterAccess {
        @Override
        public Set<Integer> keys() {
            return Set.of(0);
        }

        @Override
        public int key(String name) {
            return 0;
        }

        @Override
        public <R> Map<Integer, R> execute(Map<Integer, ? extends RosterCommand<R>> commands) {
            Map<Integer, R> answers = new HashMap<>();
            commands.forEach((key, command) -> answers.put(key, command.run(roster)));
            return answers;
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
}
