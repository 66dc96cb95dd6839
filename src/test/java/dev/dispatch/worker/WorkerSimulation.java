package dev.dispatch.worker;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import dev.dispatch.cluster.Centers;
import dev.dispatch.cluster.LocalCenter;
import dev.dispatch.registry.RosterClient;
import dev.dispatch.registry.Rosters;
import dev.dispatch.registry.protocol.RosterQuery;
import dev.dispatch.roster.Roster;
import dev.dispatch.roster.RosterSnapshot;
import dev.dispatch.roster.Task;
import dev.dispatch.roster.Tasks;
import dev.dispatch.roster.Tasks.Exchange;
import dev.dispatch.roster.Tasks.Result;
import dev.dispatch.roster.Tasks.Results;
import dev.dispatch.roster.Tasks.Steering;
import dev.dispatch.roster.WorkerOrder;
import dev.dispatch.roster.WorkerQuery;
import dev.dispatch.roster.WorkerSelection;
import dev.dispatch.roster.WorkerSnapshot;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.mockito.Answers;
import org.springframework.boot.context.properties.bind.Binder;
import tools.jackson.databind.json.JsonMapper;

/**
 * The loops of three centers and a roster with its backup, in virtual time: centers crash, the roster moves, and answers are late or lost, as
 * a seed decides. The state of a worker counts its turns, and a thousand for each update.
 */
final class WorkerSimulation {
    private static final List<String> NAMES = List.of("Ada", "Bob", "Cid", "Dan", "Eve");
    private static final int UPDATE = 1_000;
    private static final int FAULTS_MILLIS = 20_000;
    private static final int QUIET_MILLIS = 15_000;

    /** Planted to test the invariants. */
    enum Fault {
        /** A roster forgets that an attempt runs. */
        MARK_IS_LOST,
        /** A result is committed although another attempt has begun since. */
        COMMIT_WITHOUT_TOKEN
    }

    static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1;

        Violation(String message) {
            super(message);
        }
    }

    private record Event(long at, long order, Runnable action) {}

    /** A change that the backup does not have yet. */
    private record Change(Function<Tasks, ?> action, Runnable replicated, Runnable lost) {}

    private final class Center {
        final UUID id = new UUID(random.nextLong(), random.nextLong());
        final TurnLoop<Integer> loop;
        final List<Coroutine> threads = new ArrayList<>();

        /** The workers whose turns run here. */
        final Set<String> running = new HashSet<>();

        Center() {
            LocalCenter self = stub(LocalCenter.class, Map.of("id", () -> id, "city", () -> ""));
            Centers centers = stub(
                    Centers.class,
                    Map.of(
                            "self", () -> self,
                            "process", () -> id,
                            "processes",
                                    () -> processes.stream()
                                            .map(each -> each.id)
                                            .collect(Collectors.toSet())));
            JsonMapper mapper = JsonMapper.shared();
            WorkerKind<Integer> kind = new WorkerKind<>(
                    "simulated",
                    () -> worker(this),
                    new StateCodec<>(mapper, mapper.constructType(Integer.class)),
                    new Binder().bindOrCreate("", WorkerSettings.class));
            Rosters rosters = rosters(this);
            loop = new TurnLoop<>(
                    kind,
                    stub(
                            RosterClient.class,
                            Map.of("rosters", () -> rosters, "centers", () -> centers, "isWritable", () -> true)),
                    () -> false,
                    () -> Instant.ofEpochMilli(now),
                    task -> threads.add(new Coroutine(task)),
                    new KindMetrics(new SimpleMeterRegistry(), kind, () -> Tasks.Count.NONE),
                    failure -> {
                        if (!(failure instanceof TimeoutException)) {
                            throw new Violation("The loop failed: " + failure);
                        }
                    });
        }
    }

    private final Random random;
    private final @Nullable Fault planted;
    private final List<Center> processes = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
    private final Deque<Change> unreplicated = new ArrayDeque<>();
    private final Map<String, Integer> acknowledgedUpdates = new HashMap<>();
    private final Map<String, String> idOfTurn = new HashMap<>();
    private Roster owner = new Roster(Task.TYPE);
    private Roster backup = new Roster(Task.TYPE);
    private Center home;
    private long now = 1_000_000;
    private long order;
    private @Nullable String broken;

    WorkerSimulation(long seed, @Nullable Fault planted) {
        this.random = new Random(seed);
        this.planted = planted;
        for (int i = 0; i < 3; i++) {
            processes.add(new Center());
        }
        home = processes.get(0);
        List<Result> workers =
                NAMES.stream().map(name -> Result.ofNew(name, text(0), now)).toList();
        for (Roster replica : List.of(owner, backup)) {
            replica.tasks().enlist(new UUID(0, 0), Results.of(workers), now);
        }
    }

    private static byte[] text(int state) {
        return Integer.toString(state).getBytes(StandardCharsets.UTF_8);
    }

    private static <T> T stub(Class<T> type, Map<String, Supplier<?>> methods) {
        return mock(type, withSettings().stubOnly().defaultAnswer(call -> {
            Supplier<?> method = methods.get(call.getMethod().getName());
            return method == null ? Answers.RETURNS_DEFAULTS.answer(call) : method.get();
        }));
    }

    /** Throws a {@link Violation} if an invariant is broken. */
    void run() {
        try {
            long faultsEnd = now + FAULTS_MILLIS;
            while (now < faultsEnd) {
                step();
                if (random.nextInt(400) == 0) {
                    crash(processes.get(random.nextInt(processes.size())));
                }
                if (random.nextInt(300) == 0) {
                    migrate(processes.get(random.nextInt(processes.size())));
                }
                if (random.nextInt(100) == 0) {
                    update(NAMES.get(random.nextInt(NAMES.size())));
                }
            }
            // some may be paused, as three centers have crashed during their turn
            change(
                    tasks -> tasks.steer(new UUID(0, 1), WorkerSelection.matching(""), Steering.RESUME, now),
                    () -> {},
                    () -> {});
            Map<String, Integer> before = states();
            for (long end = now + QUIET_MILLIS; now < end; ) {
                step();
            }
            states().forEach((name, state) -> require(
                    state >= before.getOrDefault(name, 0) + 5,
                    "%s is stuck at %d: %s".formatted(name, state, owner.find(name))));
            acknowledgedUpdates.forEach((name, updates) -> require(
                    states().getOrDefault(name, 0) / UPDATE >= updates, name + " has lost an acknowledged update"));
            replicateAll();
            require(
                    describe(owner).equals(describe(backup)),
                    "The backup differs: %s and %s".formatted(describe(owner), describe(backup)));
        } finally {
            processes.forEach(process -> process.threads.forEach(Coroutine::kill));
        }
    }

    private static void require(boolean holds, String violation) {
        if (!holds) {
            throw new Violation(violation);
        }
    }

    private static List<String> describe(Roster roster) {
        return workers(roster).stream()
                .map(worker -> {
                    Task task = (Task) worker.state();
                    return "%s %s %d %d %d %s"
                            .formatted(
                                    worker.name(),
                                    new String(task.state(), StandardCharsets.UTF_8),
                                    worker.turns(),
                                    worker.nextTurnAt(),
                                    task.version(),
                                    task.attempt());
                })
                .toList();
    }

    private static List<WorkerSnapshot> workers(Roster roster) {
        return roster.select(new WorkerQuery("", WorkerOrder.NAME, false, null), NAMES.size())
                .workers();
    }

    private Map<String, Integer> states() {
        return workers(owner).stream()
                .collect(Collectors.toMap(
                        WorkerSnapshot::name,
                        worker ->
                                Integer.valueOf(new String(((Task) worker.state()).state(), StandardCharsets.UTF_8))));
    }

    private void step() {
        now += random.nextInt(10);
        require(broken == null, String.valueOf(broken));
        while (!events.isEmpty() && events.peek().at() <= now) {
            events.remove().action().run();
        }
        Center process = processes.get(random.nextInt(processes.size()));
        process.loop.step();
        if (!process.threads.isEmpty()) {
            Coroutine thread = process.threads.get(random.nextInt(process.threads.size()));
            if (!thread.resume()) {
                process.threads.remove(thread);
            }
        }
    }

    private void after(int maxMillis, Runnable action) {
        events.add(new Event(now + random.nextInt(maxMillis), order++, action));
    }

    private Worker<Integer> worker(Center process) {
        return new Worker<>() {
            @Override
            public Integer turn(Integer state, Turn turn) throws InterruptedException {
                if (!processes.contains(process)) {
                    Coroutine.pause(); // ends it: the center has crashed
                }
                String name = turn.name();
                if (processes.stream().anyMatch(other -> other.running.contains(name))) {
                    broken = name + " takes two turns at once";
                }
                String number = name + " " + state % UPDATE;
                if (!number.equals(idOfTurn.computeIfAbsent(turn.id(), id -> number))) {
                    broken = "The id of a turn of %s stands for another one".formatted(number);
                }
                process.running.add(name);
                try {
                    for (int pauses = random.nextInt(4); pauses > 0; pauses--) {
                        Coroutine.pause();
                    }
                } finally {
                    process.running.remove(name);
                }
                return state + 1;
            }

            @Override
            public Schedule schedule(Integer state) {
                return Schedule.every(Duration.ofMillis(300));
            }
        };
    }

    private Rosters rosters(Center process) {
        return mock(Rosters.class, withSettings().stubOnly().defaultAnswer(call -> switch (call.getMethod()
                .getName()) {
            case "own" -> home == process ? Set.of(0) : Set.of();
            case "sweep" ->
                CompletableFuture.completedFuture(
                        home == process ? Map.of(0, new RosterQuery.Sweep(process.id).run(owner)) : Map.of());
            case "exchange" -> exchange(process, call.getArgument(1));
            default -> Answers.RETURNS_DEFAULTS.answer(call);
        }));
    }

    private CompletableFuture<Tasks.Answer> exchange(Center sender, Exchange exchange) {
        CompletableFuture<Tasks.Answer> answer = new CompletableFuture<>();
        Runnable lost = () -> after(200, () -> answer.completeExceptionally(new TimeoutException()));
        after(random.nextInt(20) == 0 ? 500 : 5, () -> {
            if (random.nextInt(50) == 0) {
                lost.run();
                return;
            }
            boolean isHome = home == sender;
            Exchange received = tampered(isHome ? exchange : exchange.fromElsewhere());
            Tasks.Answer[] given = new Tasks.Answer[1];
            given[0] = change(
                    tasks -> tasks.exchange(received),
                    () -> {
                        if (random.nextInt(50) == 0) {
                            lost.run();
                        } else {
                            after(5, () -> answer.complete(isHome ? given[0] : new Tasks.Answer(given[0].revoked())));
                        }
                    },
                    lost);
            if (planted == Fault.MARK_IS_LOST && random.nextInt(20) == 0) {
                owner = Roster.of(Task.TYPE, withoutMarks());
            }
        });
        return answer;
    }

    private RosterSnapshot withoutMarks() {
        RosterSnapshot all = owner.snapshot();
        Task[] tasks = Objects.requireNonNull(all.tasks()).states();
        Arrays.setAll(
                tasks,
                i -> new Task(
                        tasks[i].state(),
                        tasks[i].version(),
                        tasks[i].lastDueAt(),
                        0,
                        0,
                        false,
                        0,
                        tasks[i].failure(),
                        null));
        return all;
    }

    private Exchange tampered(Exchange exchange) {
        if (planted != Fault.COMMIT_WITHOUT_TOKEN) {
            return exchange;
        }
        List<Result> results = new ArrayList<>();
        exchange.results().forEach(result -> {
            Task.Attempt present =
                    ((Task) Objects.requireNonNull(owner.find(result.name())).state()).attempt();
            long token = present == null ? result.token() : present.token();
            results.add(
                    new Result(result.name(), token, result.state(), result.nextTurnAt(), result.failure(), false, 0));
        });
        return new Exchange(
                exchange.here(),
                exchange.process(),
                exchange.request(),
                exchange.firstToken(),
                Results.of(results),
                exchange.running());
    }

    /** Changes the roster at its owner, and later at its backup. */
    private <R> R change(Function<Tasks, R> action, Runnable replicated, Runnable lost) {
        Map<String, Integer> before = states();
        R result = action.apply(owner.tasks());
        states().forEach((name, state) -> {
            int steps = state - before.getOrDefault(name, 0);
            require(steps == 0 || steps == 1 || steps == UPDATE, name + " went forward by " + steps);
        });
        unreplicated.add(new Change(action, replicated, lost));
        after(5, this::replicate);
        return result;
    }

    private void replicate() {
        Change next = unreplicated.poll();
        if (next != null) {
            var unused = next.action().apply(backup.tasks());
            next.replicated().run();
        }
    }

    private void replicateAll() {
        while (!unreplicated.isEmpty()) {
            replicate();
        }
    }

    private void update(String name) {
        Task task = (Task) Objects.requireNonNull(owner.find(name)).state();
        int state = Integer.parseInt(new String(task.state(), StandardCharsets.UTF_8));
        UUID command = new UUID(random.nextLong(), random.nextLong());
        long at = now;
        Tasks.Update[] made = new Tasks.Update[1];
        made[0] = change(
                tasks -> tasks.update(command, name, 1_000_000, task.version(), text(state + UPDATE), at, at),
                () -> {
                    if (made[0] == Tasks.Update.MADE) {
                        acknowledgedUpdates.merge(name, 1, Integer::sum);
                    }
                },
                () -> {});
    }

    /** Kills a center, and starts another one. If the roster lived there, the backup becomes the owner. */
    private void crash(Center lost) {
        processes.remove(lost);
        lost.threads.forEach(Coroutine::kill);
        lost.running.clear();
        processes.add(new Center());
        if (home == lost) {
            unreplicated.forEach(change -> change.lost().run());
            unreplicated.clear();
            owner = backup;
            backup = Roster.of(Task.TYPE, owner.snapshot());
            home = processes.get(random.nextInt(processes.size()));
        }
    }

    private void migrate(Center next) {
        replicateAll();
        home = next;
    }
}
