package dev.dispatch.engine.testkit;

import dev.dispatch.engine.client.KindConnection;
import dev.dispatch.engine.client.KindStore;
import dev.dispatch.engine.client.ReplyWaiter;
import dev.dispatch.engine.client.beans.ReceiverTypes;
import dev.dispatch.engine.client.beans.WorkerEventPublisher;
import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.shards.QueryGate;
import dev.dispatch.engine.cluster.shards.WorkerFinder;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.CallTimes;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.poll.Poll;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.worker.TurnResult;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.state.MessageCodec;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.turn.InlineTurn;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.limits.RetryBackoff;
import dev.dispatch.engine.turn.observation.ShardEventListener;
import dev.dispatch.engine.turn.pool.CallerLimit;
import dev.dispatch.engine.turn.settings.WorkerSettings;
import dev.dispatch.worker.DeadLetterEvent;
import dev.dispatch.worker.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;

/** The single shard of a kind in a test, whose turns a {@link ManualClock} runs. */
public final class ManualShard<S> implements KindConnection<S> {
    static final int KEY = 0;
    static final String INSTANCE = "Test";

    private static final UUID PROCESS = RetryBackoff.UNIT_TEST;

    private final ManualClock clock;
    private final ShardEventListener listener;
    private final Set<Long> withdrawn = new HashSet<>();
    private final Map<String, WorkerSnapshot> ends = new HashMap<>();
    private WorkerKind<S> kind;
    private Shard shard = new Shard();
    private long nextToken = 1;
    private boolean needsPoll;
    private boolean isTakingTurns;

    /** A turn may pause or terminate a worker that is due at the same time. */
    private final Poll.Watcher watcher = new Poll.Watcher() {
        @Override
        public void withdrawn(long token) {
            withdrawn.add(token);
        }

        @Override
        public void dueAt(long time) {}

        @Override
        public void needsPoll() {
            needsPoll = true;
        }

        @Override
        public void replaced() {}
    };

    ManualShard(WorkerKind<S> kind, ManualClock clock, ShardEventListener listener) {
        this.kind = kind;
        this.clock = clock;
        this.listener = listener;
        shard.reportEndsTo(this::keepEnd);
        clock.add(this);
    }

    /** With default settings, and without application events. */
    public static <S> ManualShard<S> of(Worker<S> worker, Class<S> state, ManualClock clock, JsonMapper mapper) {
        String name = clock.nextKindName();
        WorkerSettings defaults = WorkerSettings.of(Map.of());
        JavaType type = mapper.constructType(state);
        MessageCodec messages = ReceiverTypes.messagesOf(
                mapper, ResolvableType.forInstance(worker), worker.getClass().getName());
        WorkerKind<S> kind =
                new WorkerKind<S>(name, () -> worker, new StateCodec<>(mapper, type), defaults).withMessages(messages);
        return new ManualShard<>(kind, clock, (any, key, events) -> {});
    }

    @Override
    public WorkerKind<S> kind() {
        return kind;
    }

    public ManualClock clock() {
        return clock;
    }

    public List<DeadLetterEvent> deadLetters() {
        return shard.mailOperations()
                .deadLetters()
                .map(letter -> WorkerEventPublisher.eventOf(kind.name(), letter))
                .toList();
    }

    public void setMaxAttempts(int attempts) {
        Assert.isTrue(attempts > 0, "max-attempts must be positive, not " + attempts);
        kind = kind.withSettings(kind.settings().withMaxAttempts(attempts));
    }

    private void keepEnd(WorkerSnapshot ended) {
        ends.put(ended.name(), ended);
    }

    /** As with a store, ended workers stay after the shard has forgotten them. */
    @Override
    public KindStore store() {
        return new KindStore(kind.name(), this, clock::shards) {
            @Override
            public Optional<WorkerSnapshot> findEnded(String name, long since) {
                return Optional.ofNullable(ends.get(name)).filter(ended -> ended.endedAt() >= since);
            }

            @Override
            public Set<String> findEndedNames(Selection selection) {
                return ends.values().stream()
                        .filter(selection.endedMatcher())
                        .map(WorkerSnapshot::name)
                        .collect(Collectors.toSet());
            }

            @Override
            public Set<String> dropLeftovers(NameFilter names, Set<String> spared) {
                ends.keySet().removeIf(names.matcher().and(Predicate.not(spared::contains)));
                return Set.of();
            }
        };
    }

    long nextDueAt() {
        return needsPoll ? clock.now().toEpochMilli() : shard.nextDueAt();
    }

    boolean isTakingTurns() {
        return isTakingTurns;
    }

    /** Runs up to {@code limit} due turns and messages, and returns whether it has run any. */
    boolean takeDueTurns(int limit) {
        Poll.Answer begun = poll(limit, List.of());
        isTakingTurns = true;
        List<InlineTurn> turns = InlineTurn.runAll(kind, begun.due(), withdrawn, clock::now);
        isTakingTurns = false;
        withdrawn.clear();
        Poll.Answer ended = poll(0, turns.stream().map(InlineTurn::result).toList());
        // Only now, because a listener may call a worker that was running
        listener.on(kind.name(), KEY, begun.events());
        listener.on(kind.name(), KEY, ended.events());
        turns.forEach(ManualShard::rethrowFailedAssertion);
        return !turns.isEmpty();
    }

    private static void rethrowFailedAssertion(InlineTurn turn) {
        for (Throwable cause : turn.thrown()) {
            if (cause instanceof AssertionError failed) {
                throw failed;
            }
        }
    }

    Runnable savepoint() {
        Shard copy = Shard.of(shard.snapshot());
        copy.reportEndsTo(this::keepEnd);
        WorkerKind<S> kindBefore = kind;
        Map<String, WorkerSnapshot> endsBefore = Map.copyOf(ends);
        return () -> {
            shard = copy;
            kind = kindBefore;
            ends.clear();
            ends.putAll(endsBefore);
        };
    }

    private Poll.Answer poll(int limit, List<TurnResult> results) {
        long now = clock.now().toEpochMilli();
        Poll.Answer answer = shard.poll(Poll.ofLoneProcess(PROCESS, now, limit, nextToken, results, 0), watcher);
        needsPoll = false;
        nextToken += answer.due().size() + 1;
        return answer;
    }

    @Override
    public Reply awaitReply(Function<Message.Caller, Message> send, Duration timeout, CallerLimit.Wait wait) {
        Message message = send.apply(new Message.Caller(PROCESS, 0));
        clock.pass(Duration.ZERO);
        Reply reply = shard.mail().findReply(message.id());
        if (reply == null) {
            throw ReplyWaiter.noReply(
                    message,
                    "the worker is paused, snoozes or retries an earlier message, and the time of the test stands still",
                    null);
        }
        shard.mail().claim(message.id(), reply.token());
        return reply;
    }

    @Override
    public Set<Integer> keys() {
        return Set.of(KEY);
    }

    @Override
    public int key(String name) {
        return KEY;
    }

    @Override
    public <A> List<A> execute(Map<Integer, ? extends ShardCommand<A>> commands) {
        if (!shard.isServedBy(PROCESS)) {
            poll(0, List.of()); // a shard collects events only for a watcher
        }
        long now = clock.now().toEpochMilli();
        return commands.values().stream()
                .<A>map(command -> command.run(shard, now))
                .toList();
    }

    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, ShardQuery<R> query) {
        return Map.of(KEY, query.run(shard));
    }

    @Override
    public WorkerFinder finder() {
        return new WorkerFinder(kind.name(), this, new QueryGate(), CallTimes.TIMEOUT);
    }

    @Override
    public String ownerName(int key) {
        return INSTANCE;
    }
}
