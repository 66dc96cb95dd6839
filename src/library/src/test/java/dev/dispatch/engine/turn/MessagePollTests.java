package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.shard.Selections;
import dev.dispatch.settings.DispatchProperties.Acknowledge;
import dev.dispatch.worker.MessageRejectedException;
import dev.dispatch.worker.Schedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the turn loop polls for messages, and what it does with the events. */
class MessagePollTests {
    private final LoopFixture loop = new LoopFixture();

    @Test
    void messagesDoNotWaitForTheRoundsOfABusyKind() {
        loop.schedule = state -> Schedule.every(Duration.ofHours(1));
        loop.enlist("Ada");
        IntStream.range(0, 500).forEach(number -> loop.enlist("Site " + number));
        loop.start();
        loop.pass(130);
        List<Runnable> slowThreads = new ArrayList<>();
        loop.threads = slowThreads::add;

        for (String state : List.of("Ta", "Taa", "Taaa")) {
            loop.pass(1);
            loop.send("a");
            loop.settle();
            slowThreads.forEach(Runnable::run);
            slowThreads.clear();
            loop.settle();
            assertThat(loop.state()).isEqualTo(state);
        }
    }

    @Test
    void eventsArriveWithoutCapacity() {
        loop.settings.put("limit", "1");
        loop.threads = task -> {};
        loop.send(loop.kind().newMessage("Bob", new LoopFixture.Note("b", null), loop.now, null));
        loop.start();

        for (int i = 0; i < 50; i++) {
            loop.send("a");
            loop.pass(5);
        }
        loop.shard.terminate(UUID.randomUUID(), Selections.containing("Ada"), loop.now);
        loop.pass(1_000);

        assertThat(loop.deadLetters()).hasSize(50);
    }

    @Test
    void rejectionCountsDuringAHandover() {
        loop.onMessage = turn -> {
            throw new MessageRejectedException("Closed");
        };
        loop.start().phases().beginStop();

        loop.send("a");
        loop.pass(1_000);

        assertThat(loop.deadLetters()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -500, -1_500, -60_000, -3_600_000})
    void retryKeepsItsDelayIfTheClockStepsBackBeforeTheShardKnowsIt(long step) {
        loop.onMessage = turn -> {
            loop.losesPolls = true;
            loop.onMessage = retry -> {};
            turn.retryAfter(Duration.ofSeconds(10));
            throw new IllegalStateException("Busy");
        };
        loop.send("a");
        loop.start();
        loop.pass(100);

        loop.now += step;
        loop.clockStep = step;
        loop.losesPolls = false;

        loop.pass(9_800);
        assertThat(loop.state()).isEmpty();
        loop.pass(1_500);
        assertThat(loop.state()).isEqualTo("a");
    }

    @Test
    void droppedAnswerStillBringsItsEvents() {
        loop.onMessage = turn -> {
            loop.afterPoll = () -> loop.permit = Permit.PENDING;
            throw new MessageRejectedException("Closed");
        };
        loop.send("a");
        loop.start();

        assertThat(loop.deadLetters()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"PREFER_STORED,, 0", "PREFER_STORED, No connection, 1", "MEMORY,, 1"})
    void repliesArePassedOnUnlessASaveSendsThem(Acknowledge acknowledge, @Nullable String outage, int replies) {
        Committer committer = mock();
        when(committer.outage()).thenReturn(outage);
        when(loop.client.properties().store().acknowledge()).thenReturn(acknowledge);
        loop.committer = committer;
        loop.call("a");
        loop.start();

        verify(committer).requestSave("notes", LoopFixture.SHARD);
        assertThat(loop.replies()).hasSize(replies);
    }

    @Test
    void saveOfAResultDoesNotWaitForTheAnswerToItsPoll() {
        Committer committer = mock();
        loop.committer = committer;
        loop.onMessage = turn -> loop.afterPoll = () -> loop.now += 1;
        loop.send("a");
        List<Long> requestedAt = new ArrayList<>();
        doAnswer(call -> requestedAt.add(loop.now)).when(committer).requestSave("notes", LoopFixture.SHARD);

        loop.start();

        assertThat(requestedAt).containsExactly(loop.now - 1);
    }
}
