package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.cluster.protocol.ShardQuery.SweepReport;
import dev.dispatch.engine.cluster.shards.ReplicatingClient;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.KeyCheck;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.mailbox.StoredKeys;
import dev.dispatch.engine.shard.mailbox.StoredOutbox;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.poll.Poll;
import dev.dispatch.engine.shard.poll.ShardEvents;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorkers;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.state.MessageCodec;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.turn.observation.KindMetrics;
import dev.dispatch.engine.turn.pool.PoolGate;
import dev.dispatch.engine.turn.settings.WorkerSettings;
import dev.dispatch.simulation.VirtualTime;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import tools.jackson.databind.json.JsonMapper;

/**
 * A turn loop with real shards and a manual clock. Its receiver appends each note to the state. Set the fields before
 * {@link #start}.
 */
final class LoopFixture {
    static final int SHARD = 7;

    private static final UUID PROCESS = new UUID(0, 1);
    private static final StateCodec<String> STATES =
            new StateCodec<>(JsonMapper.shared(), JsonMapper.shared().constructType(String.class));
    private static final MessageCodec NOTES = MessageCodec.of(JsonMapper.shared(), Note.class);

    record Note(String text, @Nullable String idempotencyKey) implements WorkerMessage<String> {}

    interface Action {
        void run(Turn turn) throws Exception;
    }

    Shard shard = new Shard();

    /** Further shards of the loop, by their keys. */
    final Map<Integer, Shard> others = new HashMap<>();

    /** How much of {@link #now} comes from steps of the wall clock. */
    long clockStep;

    final ReplicatingClient client = mock(ReplicatingClient.class, RETURNS_DEEP_STUBS);
    final Map<String, String> settings = new HashMap<>();
    final List<ShardEvents> events = new ArrayList<>();
    long now = VirtualTime.START;
    int polls;
    boolean losesPolls;
    Action onTurn = turn -> {};
    Action onMessage = turn -> {};
    Runnable afterPoll = () -> {};
    Function<String, Schedule> schedule = state -> Schedule.never();
    UnaryOperator<WorkerKind<String>> variant = UnaryOperator.identity();
    Function<Poll.Answer, CompletionStage<Poll.Answer>> network = CompletableFuture::completedStage;
    Executor threads = Runnable::run;
    List<PoolGate> pools = List.of();
    Permit permit = Permit.ALWAYS;
    KindMetrics metrics = mock();

    @Nullable
    Committer committer;

    StoredKeys keys = (kind, name, key, at) -> Optional.empty();

    StoredOutbox outbox = (kind, name) -> CompletableFuture.completedFuture(Long.MAX_VALUE);

    private final AtomicBoolean isWoken = new AtomicBoolean();
    private @Nullable TurnLoop<String> loop;

    private final Receiver<String, Note> receiver = new Receiver<>() {
        @Override
        public String receive(String state, Note note, Turn turn) throws Exception {
            onMessage.run(turn);
            return state + note.text();
        }

        @Override
        public String turn(String state, Turn turn) throws Exception {
            onTurn.run(turn);
            return state + "T";
        }

        @Override
        public String initial(String name) {
            return "";
        }

        @Override
        public Schedule schedule(String state) {
            return schedule.apply(state);
        }
    };

    WorkerKind<String> kind() {
        WorkerSettings bound =
                new Binder(new MapConfigurationPropertySource(settings)).bindOrCreate("", WorkerSettings.class);
        return new WorkerKind<>("notes", () -> receiver, STATES, bound).withMessages(NOTES);
    }

    TurnLoop<String> start() {
        Gate gate = new Gate(1, () -> 1, () -> Instance.State.ACTIVE, () -> () -> permit, false);
        when(client.gate()).thenReturn(gate);
        when(client.nanoTime()).thenReturn(() -> TimeUnit.MILLISECONDS.toNanos(now - clockStep));
        when(client.instances().clusterTime()).then(call -> now - clockStep);
        when(client.instances().process()).thenReturn(PROCESS);
        when(client.instances().self().id()).thenReturn(PROCESS);
        when(client.instances().self().name()).thenReturn("web-1");
        when(client.instances().processes()).thenReturn(Set.of(PROCESS));
        Map<Integer, Shard> shards = new HashMap<>(others);
        shards.put(SHARD, shard);
        Map<Integer, SweepReport> reports = new HashMap<>();
        shards.keySet().forEach(key -> reports.put(key, new SweepReport(0, Deadline.NEVER, true)));
        when(client.shards().own()).thenReturn(shards.keySet());
        when(client.shards().sweep(any())).thenReturn(CompletableFuture.completedStage(reports));
        when(client.shards().poll(anyInt(), any(), any())).then(call -> {
            polls++;
            if (losesPolls) {
                return new CompletableFuture<>();
            }
            Shard target = Objects.requireNonNull(shards.get(call.<Integer>getArgument(0)));
            Poll.Answer answer = target.poll(call.getArgument(1), call.getArgument(2));
            afterPoll.run();
            return network.apply(answer);
        });
        TurnLoop<String> started = new TurnLoop<>(
                variant.apply(kind()),
                client,
                store(),
                () -> Instant.ofEpochMilli(now),
                task -> threads.execute(task),
                pools,
                () -> Long.MAX_VALUE,
                null,
                metrics,
                error -> {
                    throw new AssertionError(error);
                },
                (kind, key, latest) -> events.add(latest));
        loop = started;
        started.simulate(() -> isWoken.set(true));
        started.phases().takeTurns();
        settle();
        return started;
    }

    /** Without a committer, the turns wait for no save, but still look up their keys. */
    private TurnStore store() {
        String kind = kind().name();
        return committer != null
                ? new TurnStore.OfKind(kind, committer, keys, outbox)
                : new TurnStore() {
                    @Override
                    public LongFunction<Optional<UsedKey>> prefetchKey(String name, String key) {
                        return keys.prefetch(kind, name, key);
                    }
                };
    }

    /** Steps while something wakes the loop. The clock stands still. */
    void settle() {
        for (int steps = 0; isWoken.getAndSet(false); steps++) {
            assertThat(steps).as("steps without a pause").isLessThan(1_000);
            Objects.requireNonNull(loop).step();
        }
    }

    void pass(long millis) {
        long end = now + millis;
        do {
            settle();
            long pause = Objects.requireNonNull(loop).step();
            now = isWoken.get() ? now : Math.min(end, now + pause);
            isWoken.set(true);
        } while (now < end);
        settle();
    }

    void enlist(String name) {
        enlist(shard, name);
    }

    void enlist(Shard target, String name) {
        target.commands()
                .enlist(
                        UUID.randomUUID(),
                        NewWorkers.of(List.of(Objects.requireNonNull(kind().initialWorker(name, now)))),
                        now);
    }

    void send(String text) {
        send(text, null);
    }

    void send(String text, @Nullable String key) {
        send(kind().newMessage("Ada", new Note(text, key), now, null));
    }

    void call(String text) {
        call("Ada", text);
    }

    void call(String name, String text) {
        send(kind().newMessage(name, new Note(text, null), now, new Message.Caller(PROCESS, 1)));
    }

    void send(Message message) {
        shard.mail().send(message, kind().initialWorker(message.name(), now), KeyCheck.NONE, 1_000, now);
    }

    WorkerSnapshot ada() {
        return shard.living().stream()
                .filter(worker -> worker.name().equals("Ada"))
                .findAny()
                .orElseThrow();
    }

    String state() {
        return STATES.read(ada().entry().state()).state();
    }

    Envelope firstMessage() {
        return shard.mailOperations().mailbox("Ada").iterator().next();
    }

    List<Envelope> deadLetters() {
        return events.stream().flatMap(each -> each.deadLetters().stream()).toList();
    }

    List<Reply> replies() {
        return events.stream().flatMap(each -> each.replies().stream()).toList();
    }
}
