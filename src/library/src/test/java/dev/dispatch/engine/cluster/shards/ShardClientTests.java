package dev.dispatch.engine.cluster.shards;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.query.Search;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShardClientTests {
    private static final int SHARDS = 53;

    private final CountingClient client = new CountingClient();
    private final List<String> enlisted = new ArrayList<>();

    private final TestWorkers<Integer> workers =
            new TestWorkers<>((state, turn) -> state, Integer.class, Instant.parse("2027-03-01T00:00:00Z"));

    private static final class CountingClient implements ShardClient {
        final List<Shard> shards = Stream.generate(Shard::new).limit(SHARDS).toList();
        boolean isFailingOver;
        int blockingQueries;
        int workersRead;

        @Override
        public Set<Integer> keys() {
            return IntStream.range(0, SHARDS).boxed().collect(toSet());
        }

        @Override
        public int key(String name) {
            return Math.floorMod(name.hashCode(), SHARDS);
        }

        @Override
        public <A> List<A> execute(Map<Integer, ? extends ShardCommand<A>> commands) {
            return commands.entrySet().stream()
                    .<A>map(each -> each.getValue().run(shards.get(each.getKey()), 1))
                    .toList();
        }

        @Override
        public <R> Map<Integer, R> query(Set<Integer> keys, ShardQuery<R> query) {
            blockingQueries++;
            return keys.stream().collect(toMap(key -> key, key -> run(key, query)));
        }

        @Override
        public CompletableFuture<Search.Result> queryOnce(int key, ShardQuery<Search.Result> query) {
            return isFailingOver
                    ? CompletableFuture.failedFuture(new WorkersUnavailableException("Not loaded", null))
                    : CompletableFuture.completedFuture(run(key, query));
        }

        private <R> R run(int key, ShardQuery<R> query) {
            R answer = query.run(shards.get(key));
            workersRead += answer instanceof Search.Result found ? found.hits().size() : 0;
            return answer;
        }

        @Override
        public String ownerName(int key) {
            return "";
        }
    }

    private void enlist(int count) {
        for (int left = count; left > 0; left--) {
            String name = "Worker " + enlisted.size();
            client.change(name, FakeCluster.enlistCommand(name));
            enlisted.add(name);
        }
    }

    private Stream<String> scan() {
        return client.workers().map(WorkerSnapshot::name);
    }

    @Test
    void smallShardsAreReadInBatches() {
        enlist(12);

        assertThat(scan()).containsExactlyInAnyOrderElementsOf(enlisted);
        assertThat(client.blockingQueries).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shardsThatTheBatchHasNotReadWholeAreReadByPages(boolean isFailingOver) {
        enlist(200);
        client.isFailingOver = isFailingOver;

        assertThat(scan()).containsExactlyInAnyOrderElementsOf(enlisted);
        assertThat(client.blockingQueries).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 200, 1_700})
    void scanReadsFewStatesAheadOfItsConsumer(int count) {
        enlist(count);
        Iterator<String> iterator = scan().iterator();
        assertThat(client.workersRead).isZero();

        while (iterator.hasNext()) {
            assertThat(iterator.next()).isIn(enlisted);
            assertThat(client.workersRead).isLessThan(80);
            client.workersRead = 0;
        }
    }

    @Test
    void streamHasEachWorkerOnceWhileOthersComeAndGo() {
        List<String> names =
                IntStream.range(1_000, 3_500).mapToObj(number -> "w" + number).toList();
        names.forEach(name -> workers.enlist(name, 0));
        List<String> seen = new ArrayList<>();

        workers.stream().map(Status::name).forEach(name -> {
            seen.add(name);
            workers.terminate(name);
            workers.terminate("w3499");
            workers.enlist(name, 1);
        });

        assertThat(seen).isEqualTo(names.subList(0, 2_499));
    }
}
