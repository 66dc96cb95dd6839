package dev.dispatch.engine.cluster.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.CallTimes;
import dev.dispatch.engine.shard.query.FieldValue;
import dev.dispatch.engine.shard.query.Hit;
import dev.dispatch.engine.shard.query.Order;
import dev.dispatch.engine.shard.query.Paging;
import dev.dispatch.engine.shard.query.Search;
import dev.dispatch.engine.shard.query.SearchText;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.query.StateField;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.NewWorkers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a page costs, and what it has if workers change meanwhile. Each state is a plain text. */
class WorkerFinderTests {
    private static final int SHARDS = 7;
    private static final StateField TEXT = state -> new FieldValue(null, new String(state, UTF_8));
    private static final Order BY_TEXT = new Order(Order.Key.FIELD, TEXT, false);

    private final List<Shard> shards = Stream.generate(Shard::new).limit(SHARDS).toList();
    private final List<Hit> received = new ArrayList<>();
    private Runnable beforeStates = () -> {};

    /** A name is a number, which chooses the shard. */
    private final ShardClient client = new ShardClient() {
        @Override
        public Set<Integer> keys() {
            return IntStream.range(0, SHARDS).boxed().collect(Collectors.toSet());
        }

        @Override
        public int key(String name) {
            return Integer.parseInt(name) % SHARDS;
        }

        @Override
        public String ownerName(int key) {
            return "instance " + key % 2;
        }

        @Override
        public <A> List<A> execute(Map<Integer, ? extends ShardCommand<A>> commands) {
            return commands.entrySet().stream()
                    .<A>map(each -> each.getValue().run(shards.get(each.getKey()), 1))
                    .toList();
        }

        @Override
        public <R> Map<Integer, R> query(Set<Integer> keys, ShardQuery<R> query) {
            if (query instanceof ShardQuery.FindHits(Search search) && search.detail() == Search.Detail.WORKER) {
                Runnable once = beforeStates;
                beforeStates = () -> {};
                once.run();
            }
            Map<Integer, R> answers =
                    keys.stream().collect(Collectors.toMap(key -> key, key -> query.run(shards.get(key))));
            answers.values()
                    .forEach(each -> received.addAll(each instanceof Search.Result result ? result.hits() : List.of()));
            return answers;
        }
    };

    private final WorkerFinder finder = new WorkerFinder("notes", client, new QueryGate(), CallTimes.TIMEOUT);

    private void enlist(int number, String text) {
        String name = "%05d".formatted(number);
        NewWorker worker = new NewWorker(name, text.getBytes(UTF_8), Deadline.planned(Deadline.NEVER, 1));
        client.change(name, new WorkerCommand.EnlistWorkers(UUID.randomUUID(), NewWorkers.of(List.of(worker)), 1));
    }

    private void terminate(int number) {
        client.terminate(UUID.randomUUID(), Selection.of("%05d".formatted(number)));
    }

    private List<Integer> page(Order order, int number, int size) {
        return numbers(finder.page(Selection.ALL, order, new Paging(number, size)));
    }

    private static List<Integer> numbers(Paging.Page page) {
        return page.workers().stream()
                .map(worker -> Integer.valueOf(worker.name()))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 49, 50, 999})
    void pageMovesOnlyItsOwnStatesAndFewShortKeys(int number) {
        IntStream.range(0, 20_000).forEach(each -> enlist(each, "%05d".formatted(each) + "x".repeat(500)));

        assertThat(page(BY_TEXT, number, 20))
                .isEqualTo(
                        IntStream.range(20 * number, 20 * number + 20).boxed().toList());

        assertThat(received)
                .hasSizeLessThan(3_000)
                .filteredOn(hit -> hit.worker() != null)
                .hasSize(20);
        assertThat(received)
                .allMatch(hit -> hit.worker() != null
                        || String.valueOf(hit.value().text()).length() <= 200);
    }

    @Test
    void countAndBulkChangeMoveNoStateAndNoKey() {
        IntStream.range(0, 100).forEach(each -> enlist(each, each < 30 ? "Özdemir" : "Miller"));
        Selection some = Selection.ALL.withState(SearchText.of("özdemir"), List.of());

        assertThat(finder.count(some)).isEqualTo(30);
        assertThat(client.terminate(UUID.randomUUID(), finder.forChange(some))).isEqualTo(30);

        assertThat(received).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {195, 196, 197, 198, 199, 200, 201, 5_000})
    void textsThatDifferOnlyAtTheirEndsAreSorted(int common) {
        IntStream.range(0, 1_500)
                .forEach(each ->
                        enlist(each, (each % 2 == 0 ? "a" : "A").repeat(common) + "🦸%04d".formatted(1_500 - each)));

        assertThat(page(BY_TEXT, 0, 3)).containsExactly(1_499, 1_498, 1_497);
        assertThat(page(BY_TEXT, 499, 3)).containsExactly(2, 1, 0);
        assertThat(page(new Order(Order.Key.FIELD, TEXT, true), 499, 3)).containsExactly(1_497, 1_498, 1_499);
    }

    @Test
    void shardWithMoreThanItsShareIsAskedAgain() {
        IntStream.range(0, 700).forEach(each -> enlist(each, each % SHARDS == 0 ? "first" : "last"));

        assertThat(page(BY_TEXT, 1, 50))
                .isEqualTo(
                        IntStream.range(50, 100).mapToObj(each -> each * SHARDS).toList());
    }

    @Test
    void nextWorkerReplacesOneThatHasGone() {
        IntStream.range(0, 10).forEach(each -> enlist(each, ""));
        beforeStates = () -> terminate(1);

        Paging.Page page = finder.page(Selection.ALL, Order.BY_NAME, new Paging(0, 3));

        assertThat(numbers(page)).containsExactly(0, 2, 3);
        assertThat(page.total()).isEqualTo(9);
    }

    @Test
    void pageIsSortedAndFilteredByTheStatesThatItReturns() {
        IntStream.range(0, 5).forEach(each -> enlist(each, "open " + each));
        beforeStates = () -> {
            terminate(0);
            enlist(0, "open 2b");
            terminate(1);
            enlist(1, "done");
        };

        Paging.Page page =
                finder.page(Selection.ALL.withState(SearchText.of("open"), List.of()), BY_TEXT, new Paging(0, 3));

        assertThat(numbers(page)).containsExactly(2, 0, 3);
    }

    @Test
    void workerThatHasMovedToAnotherPageIsReplaced() {
        IntStream.range(0, 10).forEach(each -> enlist(each, "b" + each));
        beforeStates = () -> {
            terminate(3);
            enlist(3, "c");
            terminate(4);
            enlist(4, "a");
        };

        assertThat(page(BY_TEXT, 1, 3)).containsExactly(5, 6, 7);
    }

    @Test
    void pageByInstanceSpansTwoInstances() {
        IntStream.range(0, 7).forEach(each -> enlist(each, ""));

        assertThat(page(new Order(Order.Key.INSTANCE, null, false), 1, 3)).containsExactly(6, 1, 3);
        assertThat(page(new Order(Order.Key.INSTANCE, null, true), 1, 2)).containsExactly(1, 6);
    }
}
