package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.Selections;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.turn.limits.CallBudget;
import dev.dispatch.worker.Schedule;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls of a kind with one thread, and with a backlog of turns that take a second each, in two shards. */
class BacklogTests {
    private static final String ELSEWHERE = "turn of Elsewhere";
    private static final String NEIGHBOUR = "turn of Neighbour";

    private final LoopFixture loop = new LoopFixture();
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final List<String> attempts = new ArrayList<>();
    private final Shard other = new Shard();
    private final TurnLoop<String> turns;

    BacklogTests() {
        loop.others.put(1, other);
        loop.settings.put("limit", "1");
        loop.threads = threads::add;
        loop.onTurn = turn -> {
            attempts.add("turn of " + turn.name().replaceAll(" \\d+", ""));
            loop.now += 1_000;
        };
        loop.onMessage = turn -> attempts.add("message for " + turn.name());
        loop.schedule = state -> Schedule.once();
        IntStream.range(0, 100).forEach(number -> loop.enlist(other, "Elsewhere " + number));
        loop.now++;
        IntStream.range(0, 100).forEach(number -> loop.enlist("Neighbour " + number));
        loop.enlist("Ada");
        loop.schedule = state -> Schedule.never();
        turns = loop.start();
        run(2);
        attempts.clear();
    }

    /** Lets the thread work until this many attempts are noted. The first one has already been fetched. */
    private List<String> run(int count) {
        while (attempts.size() < count) {
            loop.pass(1);
            assertThat(threads).hasSize(1);
            threads.remove().run();
            loop.settle();
        }
        return attempts;
    }

    @Test
    void callsGetTheNextFreeThreadInTheirOrder() {
        loop.call("Cyd", "a");
        loop.pass(1);
        loop.call("Bob", "a");

        assertThat(run(4)).containsExactly(ELSEWHERE, "message for Cyd", "message for Bob", ELSEWHERE);
        assertThat(loop.replies()).hasSize(2);
    }

    @Test
    void callPullsTheOlderTurnAndTheEarlierMessagesOfItsWorkerForward() {
        loop.send("a");
        loop.call("b");
        loop.send("c");

        run(10);

        assertThat(loop.state()).isEqualTo("Tab");
    }

    @Test
    void messageWithoutACallerWaitsForTheBacklog() {
        loop.send("a");

        assertThat(run(5)).containsOnly(ELSEWHERE);
    }

    @Test
    void workerWithAnEarlierTimeGetsTheNextFreeThread() {
        loop.schedule = state -> Schedule.at(Instant.EPOCH);
        loop.enlist("Urgent");
        loop.schedule = state -> Schedule.never();

        assertThat(run(3)).containsExactly(ELSEWHERE, "turn of Urgent", ELSEWHERE);
    }

    @Test
    void delayNamesTheLimitUntilTheBacklogIsGone() {
        run(5);
        assertThat(turns.delay().orElseThrow().reason()).contains("dispatch.workers.notes.limit");

        for (Shard shard : List.of(loop.shard, other)) {
            shard.terminate(UUID.randomUUID(), Selection.ALL, loop.now);
        }
        threads.remove().run();
        loop.pass(3_000);
        assertThat(turns.delay()).isEmpty();
    }

    @Test
    void callOfAPausedWorkerWaitsForTheResume() {
        loop.call("Bob", "a");
        loop.pass(1);
        control(CommandHandler.Control.PAUSE);
        assertThat(run(5)).containsOnly(ELSEWHERE);

        control(CommandHandler.Control.RESUME);
        assertThat(run(7)).endsWith("message for Bob");
    }

    private void control(CommandHandler.Control action) {
        loop.shard.commands().control(UUID.randomUUID(), Selections.containing("Bob"), action, loop.now);
    }

    @ParameterizedTest
    @CsvSource({"250, 10", "1000, 25", "4000, 40"})
    void floodOfCallsLeavesHalfOfTheTimeToTurns(int callMillis, int expected) {
        flood(callMillis);

        assertThat(run(50)).filteredOn(each -> each.startsWith("turn")).hasSizeBetween(expected - 2, expected + 2);
    }

    @Test
    void floodOfCallsDoesNotStarveTheTurnsOfItsOwnShard() {
        flood(100);

        assertThat(Collections.frequency(run(60), NEIGHBOUR)).isEqualTo(3);
    }

    private void flood(int callMillis) {
        loop.onMessage = turn -> {
            attempts.add("message");
            loop.now += callMillis;
            loop.call(turn.name(), "a");
        };
        loop.call("Bob", "a");
        loop.call("Cyd", "a");
    }

    @Test
    void callsGetHalfOfARateHoweverShortTheyAre() {
        CallBudget budget = new CallBudget(10);
        int calls = 0;
        for (int slot = 0; slot < 1_000; slot++) {
            boolean isCall = budget.isAvailable();
            budget.count(isCall, isCall ? 0 : 1_000_000_000, 256);
            calls += isCall ? 1 : 0;
        }

        assertThat(calls).isEqualTo(505);
    }
}
