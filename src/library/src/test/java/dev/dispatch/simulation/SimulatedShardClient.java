package dev.dispatch.simulation;

import dev.dispatch.engine.client.KindConnection;
import dev.dispatch.engine.client.KindStore;
import dev.dispatch.engine.client.ReplyWaiter;
import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.shards.QueryGate;
import dev.dispatch.engine.cluster.shards.WorkerFinder;
import dev.dispatch.engine.shard.common.CallTimes;
import dev.dispatch.engine.shard.mailbox.KeyCheck;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.pool.CallerLimit;
import dev.dispatch.simulation.SimulatedWorkers.State;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/** The shards as one thread of an instance sees them. Does what {@code KindClient} does, without its lock. */
final class SimulatedShardClient implements KindConnection<State> {

    private final WorkerSimulation world;
    private final SimulatedInstance instance;
    private int commands;

    SimulatedShardClient(WorkerSimulation world, SimulatedInstance instance) {
        this.world = world;
        this.instance = instance;
    }

    @Override
    public <A> List<A> execute(Map<Integer, ? extends ShardCommand<A>> sent) {
        commands++;
        return use(() -> instance.client.execute(sent));
    }

    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, ShardQuery<R> query) {
        if (commands > 0) {
            instance.sleep(Math.min(200, 4 << Math.min(8, commands)));
        }
        return use(() -> instance.client.query(keys, query));
    }

    private <T> T use(Supplier<T> request) {
        if (instance.refusesCalls || instance.isSuspended()) {
            throw new WorkersUnavailableException("This instance stops, or was frozen", null);
        }
        instance.runningCalls++;
        try {
            return request.get();
        } finally {
            instance.runningCalls--;
            LockSupport.unpark(
                    Thread.currentThread()); // an update pauses in virtual time instead, before its next query
        }
    }

    @Override
    public Set<Integer> keys() {
        return world.keys;
    }

    @Override
    public int key(String name) {
        return world.key(name);
    }

    @Override
    public WorkerFinder finder() {
        return new WorkerFinder(kind().name(), this, new QueryGate(), CallTimes.TIMEOUT);
    }

    @Override
    public String ownerName(int key) {
        return "";
    }

    @Override
    public WorkerKind<State> kind() {
        return instance.kind;
    }

    @Override
    public Reply awaitReply(Function<Message.Caller, Message> send, Duration timeout, CallerLimit.Wait wait) {
        return new ReplyWaiter(this, instance.client, instance.acknowledgments, () -> new SimulatedAnswer<>(instance))
                .await(send, timeout, wait);
    }

    @Override
    public KindStore store() {
        return world.scenario.hasStore() ? new Stored() : new KindStore(kind().name(), this, () -> List.of(this));
    }

    private final class Stored extends KindStore {

        Stored() {
            super(kind().name(), SimulatedShardClient.this, List::of);
        }

        /** The shards of a simulation keep their ended workers, so the store need not tell the last state. */
        @Override
        public KeyCheck checkKey(Message message, long keptSince) {
            try {
                boolean isStored = instance.store()
                        .find(
                                kind().name(),
                                message.name(),
                                Objects.requireNonNull(message.key()),
                                instance.clock.millis())
                        .filter(used -> used.isRepeatedBy(message))
                        .isPresent();
                return new KeyCheck(isStored ? KeyCheck.Result.STORED : KeyCheck.Result.NOT_FOUND, null, keptSince);
            } catch (StoreException e) {
                throw new WorkersUnavailableException(SimulatedSenders.UNCHECKED, e);
            }
        }

        @Override
        public Set<String> dropLeftovers(NameFilter names, Set<String> spared) {
            try {
                names.list().forEach(instance.store()::deleteKeys);
                return Set.of();
            } catch (StoreException e) {
                throw new WorkersUnavailableException("Cannot delete the keys", e);
            }
        }
    }
}
