package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.cluster.shards.KindPause;
import dev.dispatch.engine.shard.poll.Poll;
import dev.dispatch.worker.Schedule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The loop of a paused kind, in virtual time. */
class PausedKindTests {
    private static final KindPause PAUSE = new KindPause("notes", "ada", Instant.EPOCH, false);

    private final LoopFixture fixture = new LoopFixture();
    private final List<String> begun = new ArrayList<>();

    @BeforeEach
    void recordAttempts() {
        fixture.schedule = state -> Schedule.once();
        fixture.onTurn = turn -> begun.add(turn.name());
        fixture.onMessage = turn -> begun.add("message");
    }

    @Test
    void nothingBeginsAndTheLoopRestsUntilTheKindIsResumed() {
        TurnLoop<String> loop = fixture.start();
        loop.setPause(PAUSE);
        fixture.enlist("Ada");
        fixture.send("hello");
        fixture.pass(5_000);
        int polls = fixture.polls;

        fixture.pass(60_000);

        assertThat(begun).isEmpty();
        assertThat(fixture.polls).isEqualTo(polls);
        assertThat(loop.delay()).isEmpty();

        loop.setPause(null);
        fixture.pass(1_000);
        assertThat(begun).contains("Ada");
    }

    @Test
    void turnsThatWaitForAThreadAreGivenBack() {
        List<Runnable> threads = new ArrayList<>();
        fixture.threads = threads::add;
        TurnLoop<String> loop = fixture.start();
        fixture.enlist("Ada");
        fixture.pass(1_000);
        assertThat(threads).isNotEmpty();

        loop.setPause(PAUSE);
        fixture.settle();
        List.copyOf(threads).forEach(Runnable::run);
        threads.clear();
        fixture.pass(1_000);
        assertThat(begun).isEmpty();

        loop.setPause(null);
        fixture.pass(1_000);
        List.copyOf(threads).forEach(Runnable::run);
        assertThat(begun).containsExactly("Ada");
    }

    @Test
    void turnsThatArriveAfterThePauseAreGivenBack() {
        CompletableFuture<Boolean> arrival = new CompletableFuture<>();
        fixture.network = (Poll.Answer answer) ->
                answer.due().isEmpty() ? CompletableFuture.completedStage(answer) : arrival.thenApply(any -> answer);
        TurnLoop<String> loop = fixture.start();
        fixture.enlist("Ada");
        fixture.pass(500);
        assertThat(fixture.ada().entry().attempt()).isNotNull();

        loop.setPause(PAUSE);
        arrival.complete(true);
        fixture.pass(1_000);
        assertThat(begun).isEmpty();

        loop.setPause(null);
        fixture.pass(1_000);
        assertThat(begun).containsExactly("Ada");
    }
}
