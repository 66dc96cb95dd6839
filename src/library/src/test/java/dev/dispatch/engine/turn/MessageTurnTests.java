package dev.dispatch.engine.turn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.protocol.WorkerCommand.RescheduleWorkers;
import dev.dispatch.engine.cluster.shards.ShardClient;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.schedule.WallClock;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.NewWorkers;
import dev.dispatch.engine.state.MessageCodec;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.turn.deploy.ScheduleReview;
import dev.dispatch.engine.turn.observation.TracePropagator;
import dev.dispatch.simulation.VirtualTime;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.MessageRejectedException;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Workers;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import tools.jackson.databind.json.JsonMapper;

@ExtendWith(OutputCaptureExtension.class)
class MessageTurnTests {
    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final LoopFixture loop = new LoopFixture();

    @Test
    void failingMessageKeepsItsIdAndBecomesADeadLetterAfterTenAttempts(CapturedOutput output) {
        List<Turn> turns = new ArrayList<>();
        loop.settings.put("retry-after", "2ms");
        loop.onMessage = turn -> {
            turns.add(turn);
            if (turns.size() <= 10) {
                throw new IOException("Status 503");
            }
        };
        loop.send("a");
        loop.send("b");
        loop.start();
        loop.pass(2_000);

        assertThat(turns).extracting(Turn::attempt).containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 1);
        assertThat(turns.stream().map(Turn::id).distinct()).hasSize(2);
        assertThat(turns).extracting(Turn::dueAt).containsOnly(Instant.ofEpochMilli(VirtualTime.START));
        assertThat(turns.get(9).failingFor()).hasSeconds(2);
        assertThat(loop.state()).isEqualTo("b");
        assertThat(loop.deadLetters()).singleElement().returns("IOException: Status 503", Envelope::failure);
        assertThat(output).contains("A message to Ada (notes) is now a dead letter (Note, id ");
    }

    @Test
    void rejectionIsFinalAndLeavesTheKeyUnused(CapturedOutput output) {
        List<String> ids = new ArrayList<>();
        loop.onMessage = turn -> {
            ids.add(turn.id());
            if (ids.size() == 1) {
                throw new IllegalStateException(new MessageRejectedException("Closed"));
            }
        };
        List.of("a", "b", "c").forEach(text -> loop.send(text, "key"));
        loop.start();

        assertThat(loop.state()).isEqualTo("b");
        assertThat(ids).hasSize(2).containsOnly(ids.get(0));
        assertThat(output).containsOnlyOnce("MessageRejectedException: Closed");
    }

    @Test
    void keyExpires() {
        loop.settings.put("keep-keys", "1s");
        loop.start();
        for (String text : List.of("a", "b", "c")) {
            loop.send(text, "key");
            loop.pass(500);
        }
        assertThat(loop.state()).isEqualTo("ac");
    }

    @Test
    void messageWithAKeyWaitsForTheStore() {
        AtomicBoolean isAway = new AtomicBoolean(true);
        loop.keys = (kind, name, key, now) -> {
            if (isAway.get()) {
                throw new StoreException("No connection", false);
            }
            return Optional.of(new UsedKey(name, key, null, Long.MAX_VALUE)).filter(_ -> key.equals("stored"));
        };
        loop.send("a");
        loop.send("b", "stored");
        loop.send("c", "new");
        loop.start();
        assertThat(loop.state()).isEqualTo("a");
        assertThat(loop.firstMessage().failure()).endsWith("No connection");

        isAway.set(false);
        loop.pass(500);
        assertThat(loop.state()).isEqualTo("ac");
    }

    @Test
    void clockThatStepsBackDuringTheLookupOfAKeyDoesNotHoldTheMailbox() {
        AtomicBoolean isAway = new AtomicBoolean(true);
        loop.keys = (kind, name, key, now) -> {
            if (isAway.getAndSet(false)) {
                loop.clockStep = -Duration.ofHours(3).toMillis();
                loop.now += loop.clockStep;
                throw new StoreException("No connection", false);
            }
            return Optional.empty();
        };
        loop.send("a", "new");
        loop.start();

        loop.pass(2_000);

        assertThat(loop.state()).isEqualTo("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messageOfANewerVersionWaitsWithGrowingDelays(boolean isReceiver) {
        loop.variant = kind -> isReceiver ? kind : kind.withMessages(null);
        loop.send(new Message(UUID.randomUUID(), "Ada", "Refund", "{}".getBytes(UTF_8), null, loop.now, null, null));
        loop.start();
        loop.pass(60_000);

        assertThat(loop.firstMessage().attempts()).isZero();
        assertThat(loop.firstMessage().failure()).contains(isReceiver ? "type Refund" : "Receiver");
        assertThat(loop.polls).isBetween(10, 40);
    }

    @Test
    void messageWaitsWhileThisVersionCannotReadTheState(CapturedOutput output) {
        loop.settings.put("max-attempts", "1");
        NewWorker ada = new NewWorker("Ada", "{}".getBytes(UTF_8), Deadline.planned(Deadline.NEVER, 1));
        loop.shard.commands().enlist(UUID.randomUUID(), NewWorkers.of(List.of(ada)), loop.now);
        loop.send("a");
        loop.start();
        loop.pass(5_000);

        assertThat(loop.deadLetters()).isEmpty();
        assertThat(loop.firstMessage().attempts()).isZero();
        assertThat(loop.firstMessage().failure()).contains("Cannot read the state");
        assertThat(output).contains("Cannot read the state");
    }

    record Reminder(long at) {
        Reminder {
            if (at < VirtualTime.START) {
                throw new IllegalStateException("The time has passed");
            }
        }
    }

    @Test
    void messageThatItsConstructorRefusesBecomesADeadLetter(CapturedOutput output) {
        MessageCodec reminders = MessageCodec.of(JsonMapper.shared(), Reminder.class);
        loop.variant = kind -> kind.withMessages(reminders);
        loop.settings.put("retry-after", "2ms");
        loop.send(new Message(
                UUID.randomUUID(), "Ada", "Reminder", "{\"at\":1}".getBytes(UTF_8), null, loop.now, null, null));
        loop.start();
        loop.pass(2_000);

        assertThat(loop.deadLetters())
                .singleElement()
                .extracting(Envelope::failure)
                .asString()
                .endsWith("The time has passed");
        assertThat(output).contains("is now a dead letter (Reminder, id ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"timeout", "gate", "stop"})
    void onlyItsOwnTimeoutUsesUpTheAttemptOfACall(String interrupt) throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        loop.threads = new SimpleAsyncTaskExecutor();
        loop.onMessage = turn -> {
            loop.onMessage = again -> {};
            begun.countDown();
            new CountDownLatch(1).await();
        };
        loop.call("a");
        TurnLoop<String> turns = loop.start();
        begun.await();

        switch (interrupt) {
            case "timeout" -> loop.now += 61_000;
            case "gate" -> loop.permit = Permit.denied("Not listed");
            default -> {
                turns.phases().endTurns();
                turns.phases().interruptTurns();
            }
        }
        turns.step();
        loop.permit = Permit.ALWAYS;

        await().pollInterval(Duration.ofMillis(5)).until(() -> {
            loop.pass(1);
            return !loop.replies().isEmpty() || turns.phases().haveTurnsEnded();
        });

        if (interrupt.equals("stop")) {
            assertThat(loop.replies()).isEmpty();
            assertThat(loop.firstMessage().attempts()).isZero();
        } else {
            assertThat(loop.replies()).singleElement().returns(interrupt.equals("timeout"), Reply::isFailure);
        }
    }

    @Test
    void retryAfterReplacesTheBackoff() {
        loop.onMessage = turn -> {
            turn.retryAfter(Duration.ofSeconds(90));
            throw new IOException("Status 503");
        };
        loop.send("a");
        loop.start();
        assertThat(loop.firstMessage().dueAt()).isEqualTo(loop.now + 90_000);
    }

    @Test
    void messageDoesNotRunOnceAgain() {
        loop.schedule = state -> Schedule.once();
        loop.start();
        for (String text : List.of("a", "b")) {
            loop.send(text);
            loop.pass(500);
        }
        assertThat(loop.state()).isEqualTo("aTb");
    }

    @Test
    void messageMovesTheTurnByItsStateOrByNext() {
        loop.schedule = state -> Schedule.at(Instant.ofEpochMilli(loop.now).plusSeconds(1L + state.length()));
        loop.send("ab");
        loop.start();
        assertThat(loop.ada().nextTurnAt()).isEqualTo(loop.now + 3_000);

        loop.onMessage = turn -> turn.next(Duration.ofSeconds(9));
        loop.send("");
        loop.settle();
        assertThat(loop.ada().nextTurnAt()).isEqualTo(loop.now + 9_000);
    }

    @Test
    void messageDoesNotPostponeATimeThatComesFromTheClock() {
        AtomicLong clock = new AtomicLong(loop.now + 5_000);
        loop.schedule = state -> Schedule.at(Instant.ofEpochMilli(clock.getAndIncrement()));
        loop.send("a");
        loop.start();
        assertThat(loop.state()).isEqualTo("a");
        assertThat(loop.ada().nextTurnAt()).isEqualTo(loop.now + 5_000);
    }

    @Test
    void messageAppliesADeployedScheduleByTheRulesOfADeploy() {
        loop.schedule = state -> Schedule.every(Duration.ofDays(1));
        loop.enlist("Ada");
        loop.start();
        loop.pass(500);

        loop.schedule = state -> Schedule.once();
        loop.send("a");
        loop.pass(500);

        assertThat(loop.state()).isEqualTo("Ta");
        assertThat(loop.ada().nextTurnAt()).isEqualTo(Deadline.NEVER);
    }

    @Test
    void reviewReturnsToAWorkerThatWasHandlingAMessage() {
        ShardClient shards = mock();
        when(shards.pages(0)).then(call -> Stream.of(List.of(loop.ada())));
        when(shards.change(any()))
                .then(call -> call.<Map<Integer, RescheduleWorkers>>getArgument(0)
                        .values()
                        .iterator()
                        .next()
                        .run(loop.shard, loop.now));
        ScheduleReview<String> review =
                new ScheduleReview<>(loop.kind(), shards, new WallClock(() -> Instant.ofEpochMilli(loop.now)));
        UUID self = UUID.randomUUID();
        loop.onMessage = turn -> {
            review.run(Set.of(0), self, List.of(self));
            throw new MessageRejectedException("Closed");
        };
        loop.send("a");
        NewWorker ada = Objects.requireNonNull(loop.kind().initialWorker("Ada", loop.now));
        loop.shard.commands().enlist(UUID.randomUUID(), NewWorkers.of(List.of(ada)), loop.now); // so the worker stays
        loop.schedule = state -> Schedule.at(Instant.ofEpochMilli(loop.now + 5_000));
        loop.start();

        review.run(Set.of(0), self, List.of(self));

        assertThat(loop.ada().nextTurnAt()).isEqualTo(loop.now + 5_000);
    }

    @Test
    void traceOfTheSenderContinues() {
        List<String> continued = new ArrayList<>();
        TracePropagator traces = new TracePropagator() {
            @Override
            public String current() {
                return "sender";
            }

            @Override
            public void continueIn(String trace, Runnable action) {
                continued.add(trace);
                action.run();
            }
        };
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(context -> true);
        TurnObserver observer = new TurnObserver("notes", () -> registry, traces);
        loop.variant = kind -> new WorkerKind<>("notes", kind.worker(), kind.codec(), kind.settings(), observer)
                .withMessages(kind.messages());
        loop.send(loop.variant.apply(loop.kind()).newMessage("Ada", new LoopFixture.Note("a", null), loop.now, null));
        loop.start();

        assertThat(continued).containsExactly("sender");
    }

    @Test
    void messageLeavesTheBackoffOfAFailingTurn() {
        loop.schedule = state -> Schedule.once();
        loop.onTurn = turn -> {
            throw new IOException("Status 503");
        };
        loop.enlist("Ada");
        loop.start();
        loop.pass(100);
        long retryAt = loop.ada().nextTurnAt();

        loop.send("a");
        loop.settle();

        assertThat(loop.state()).isEqualTo("a");
        assertThat(loop.ada().nextTurnAt()).isEqualTo(retryAt);
        assertThat(loop.ada().entry().failedAttempts()).isOne();
    }

    @Test
    void messagesBehindAFinishGoToANewWorker() {
        loop.onMessage = turn -> {
            loop.onMessage = next -> {};
            turn.finish();
        };
        loop.send("a");
        loop.send("b");
        loop.start();
        assertThat(loop.state()).isEqualTo("b");
    }

    @Test
    void invalidKeysAndLargeMessagesAreRefused() {
        for (String key : List.of("", "k".repeat(256), "a\0")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> loop.send("a", key))
                    .withMessageStartingWith("An idempotency key");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> loop.send("a".repeat(70_000)))
                .withMessageContainingAll("A message of", "dispatch.workers.notes.max-state");
    }
}
