package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.Selections;
import dev.dispatch.engine.shard.poll.Poll;
import dev.dispatch.worker.Schedule;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A poll has handed out a turn, and was retried twice because no answer came. */
class LateAnswerTests {
    private final LoopFixture loop = new LoopFixture();
    private final List<Runnable> answers = new ArrayList<>();
    private int attempts;

    @BeforeEach
    void delayAnswers() {
        loop.schedule = state -> Schedule.once();
        loop.onTurn = turn -> attempts++;
        loop.start();
        loop.network = answer -> {
            CompletableFuture<Poll.Answer> delayed = new CompletableFuture<>();
            answers.add(() -> delayed.complete(answer));
            return delayed;
        };
        loop.enlist("Ada");
        loop.pass(10_000);
        assertThat(answers).hasSize(3);
        loop.network = CompletableFuture::completedStage;
    }

    private void deliver(int... indexes) {
        for (int index : indexes) {
            answers.get(index).run();
            loop.pass(10);
        }
    }

    @Test
    void turnOfALateAnswerRunsAndCounts() {
        deliver(0);
        assertThat(attempts).isOne();

        deliver(1, 2);
        assertThat(attempts).isOne();
        assertThat(loop.state()).isEqualTo("T");
    }

    @Test
    void turnIsFetchedAgainIfTheRetryIsAnsweredFirst() {
        deliver(2);
        assertThat(loop.state()).isEqualTo("T");

        deliver(0, 1);
        assertThat(attempts).isOne();
    }

    @Test
    void turnOfALateAnswerDoesNotBeginAfterAPause() {
        loop.shard
                .commands()
                .control(UUID.randomUUID(), Selections.containing("Ada"), CommandHandler.Control.PAUSE, loop.now);
        loop.settle();

        deliver(0, 1, 2);

        assertThat(attempts).isZero();
    }
}
