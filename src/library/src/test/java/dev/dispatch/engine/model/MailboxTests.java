package dev.dispatch.engine.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.Erasure;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.mailbox.RemovedMessage;
import dev.dispatch.engine.model.mailbox.UsedKey;
import dev.dispatch.engine.model.query.MessageSelection;
import dev.dispatch.engine.model.query.Selection;
import dev.dispatch.engine.model.roster.OutboxReceipt;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.roster.Sender;
import dev.dispatch.engine.model.value.Deadline;
import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.FollowUp;
import dev.dispatch.engine.model.value.LoadCause;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.NewWorkers;
import dev.dispatch.engine.model.value.OutboxRow;
import dev.dispatch.engine.model.value.RejectedWorker;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import dev.dispatch.engine.model.value.StateChange;
import dev.dispatch.engine.model.value.TurnResult;
import dev.dispatch.engine.model.value.TurnResult.Outcome;
import dev.dispatch.engine.model.value.TurnResults;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.model.value.WorkerSnapshot;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What must hold for messages when saves are late or rejected, processes crash, and the sides of a split merge. */
class MailboxTests {

    private static final long HOURS = 7_200_000;
    private static final Deadline NEVER = Deadline.planned(Deadline.NEVER, 1);
    private static final NewWorker ADA = new NewWorker("Ada", new byte[0], NEVER);

    private WorkerRoster roster = new WorkerRoster();
    private UUID process = UUID.randomUUID();
    private long now = 1_000;
    private long nextToken = 1;

    private void useStore() {
        roster = WorkerRoster.stored(Mark.NONE, 7);
        commit(checkpoint());
    }

    private RosterCheckpoint checkpoint() {
        return Objects.requireNonNull(roster.checkpoint());
    }

    private void commit(RosterCheckpoint checkpoint) {
        assertThat(roster.compare(checkpoint.from(), checkpoint.to(), 0)).isEqualTo(SaveLog.Comparison.PASSED);
    }

    private WorkerRoster copy() {
        return WorkerRoster.of(roster.snapshot());
    }

    private int send(String text) {
        return send(text, null);
    }

    /** The text is also the idempotency key. */
    private int send(String text, Message.@Nullable Caller caller) {
        return roster.mail()
                .send(
                        new Message(UUID.randomUUID(), "Ada", text, new byte[0], text, now, null, caller),
                        ADA,
                        KeyCheck.NONE,
                        10,
                        now)
                .ordinal();
    }

    private List<WorkerSnapshot> exchange(int limit, TurnResult... results) {
        Exchange.Request request = Exchange.Request.of(
                Set.of(process), limit, Exchange.Request.Option.TAKES_SUSPECT, Exchange.Request.Option.AWAITS_COMMANDS);
        Sender here = new Sender(process, Instant.ofEpochMilli(now));
        nextToken += 2;
        return roster.exchange(new Exchange(
                        here, process, "", request, nextToken, TurnResults.of(List.of(results)), new long[0], 0))
                .due();
    }

    private WorkerEntry begin() {
        return exchange(1).get(0).entry();
    }

    /** Ends an attempt. A success appends the message to the state, and has a follow-up. */
    private void end(WorkerEntry entry, Outcome outcome) {
        WorkerEntry.Attempt attempt = entry.runningAttempt();
        String text = Objects.requireNonNull(attempt.message()).message().type();
        OutboxRow row = new OutboxRow(0, new RosterId("others", 0), OutboxRow.Operation.RUN, now, "Bob", null, null);
        TurnResult.Effects effects = new TurnResult.Effects(
                List.of(new FollowUp(UUID.randomUUID(), "Ada", row)),
                new UsedKey("Ada", text, "Note", now + 60_000),
                ADA);
        byte[] state = (new String(entry.state(), UTF_8) + text).getBytes(UTF_8);
        boolean isSuccess = outcome == Outcome.COMPLETED || outcome == Outcome.FINISHED;
        exchange(
                0,
                new TurnResult(
                        "Ada",
                        attempt.token(),
                        attempt.turnKey(),
                        isSuccess ? state : null,
                        NEVER,
                        "",
                        outcome,
                        0,
                        null,
                        0,
                        isSuccess ? effects : null));
    }

    private void completeWithoutEffects(WorkerEntry entry) {
        WorkerEntry.Attempt attempt = entry.runningAttempt();
        exchange(
                0,
                new TurnResult(
                        "Ada",
                        attempt.token(),
                        attempt.turnKey(),
                        entry.state(),
                        NEVER,
                        "",
                        Outcome.COMPLETED,
                        0,
                        null,
                        0,
                        null));
    }

    private void handle() {
        end(begin(), Outcome.COMPLETED);
    }

    private Stream<String> waiting() {
        return roster.mailOperations().mailbox("Ada").stream()
                .map(each -> each.message().type());
    }

    private Stream<String> deadLetters() {
        return roster.mailOperations().deadLetters().map(each -> each.message().type());
    }

    /** Returns the first of the messages that wait behind a finish. */
    private Message finishBefore(String... texts) {
        useStore();
        send("finish");
        Stream.of(texts).forEach(this::send);
        end(begin(), Outcome.FINISHED);
        roster = copy();
        return awaitingSuccessor();
    }

    private Message awaitingSuccessor() {
        return roster.mail().awaitingSuccessor().findFirst().orElseThrow();
    }

    @Test
    void onlyAMessageThatIsNoRepeatCreatesASuccessor() {
        Message repeat = finishBefore("repeat", "new");
        roster.mail().passOn(repeat, KeyCheck.STORED, ADA, now);
        roster.mail().passOn(repeat, KeyCheck.STORED, ADA, now);
        assertThat(roster.find("Ada")).isNull();
        assertThat(waiting()).containsExactly("new");

        roster.mail().passOn(awaitingSuccessor(), KeyCheck.NONE, ADA, now);
        handle();
        assertThat(waiting()).isEmpty();
    }

    @Test
    void messageStillAwaitsItsSuccessorAfterALoad() {
        Message first = finishBefore("a");
        List<Envelope> saved = checkpoint().mail().messages();
        roster = WorkerRoster.stored(Mark.NONE, 8);
        saved.forEach(roster.mail()::restore);
        roster.finishLoad(LoadCause.CRASH, now);

        assertThat(awaitingSuccessor().id()).isEqualTo(first.id());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messageOfATerminatedWorkerStillAwaitsItsCheckAfterALoad(boolean isRepeat) {
        useStore();
        send("a");
        roster.terminate(UUID.randomUUID(), Selection.of("Ada"), now);
        List<Envelope> saved = checkpoint().mail().messages();
        roster = WorkerRoster.stored(Mark.NONE, 8);
        saved.forEach(roster.mail()::restore);
        roster.finishLoad(LoadCause.CRASH, now);
        assertThat(deadLetters()).isEmpty();
        assertThat(roster.mail().takeEvents(now).hasFollowUps()).isTrue();

        roster.mail().settle(saved.get(0).id(), isRepeat ? KeyCheck.STORED : KeyCheck.NONE, now);

        assertThat(deadLetters()).hasSize(isRepeat ? 0 : 1);
        assertThat(checkpoint().mail().messages())
                .map(Envelope::status)
                .isEqualTo(isRepeat ? List.of() : List.of(Envelope.Status.DEAD));
    }

    @Test
    void onlyTheFirstUncheckedMessageCanUndoItsWorker() {
        useStore();
        for (String text : List.of("new", "repeat")) {
            Message message = new Message(UUID.randomUUID(), "Ada", text, new byte[0], text, now, null, null);
            roster.mail().forward(message, ADA, KeyCheck.FAILED, 10, now);
        }
        assertThat(roster.find("Ada")).isNull();

        roster.mail().passOn(awaitingSuccessor(), KeyCheck.NONE, ADA, now);
        handle();
        end(begin(), Outcome.DUPLICATE);

        assertThat(roster.find("Ada")).isNotNull();
    }

    @Test
    void repeatedRowOfTheOutboxDoesNotHoldAReleasedWorker() {
        useStore();
        send("a");
        Mark from = roster.saveLog().storedMark();
        for (long id : new long[] {1, 2, 1}) {
            roster.outbox().apply(new OutboxReceipt("Ada", id, now), from, () -> true, id == 1, true, now);
        }

        assertThat(exchange(1)).hasSize(1);
    }

    @Test
    void terminatePreventsASuccessor() {
        Message first = finishBefore("a");
        roster.terminate(UUID.randomUUID(), Selection.of("Ada"), now);
        roster.mail().passOn(first, KeyCheck.NONE, ADA, now);
        roster.mail().settle(first.id(), KeyCheck.NONE, now);

        assertThat(roster.find("Ada")).isNull();
        assertThat(deadLetters()).containsExactly("a");
    }

    @Test
    void enlistedWorkerTakesOverTheMailboxOfAFinishedOne() {
        finishBefore("repeat");
        roster.commands().enlist(UUID.randomUUID(), NewWorkers.of(List.of(ADA)), now);
        assertThat(roster.mail().awaitingSuccessor()).isEmpty();
        end(begin(), Outcome.DUPLICATE);

        assertThat(roster.find("Ada")).isNotNull();
    }

    @Test
    void laterRepeatDoesNotEndASuccessorThatHasHandledAMessage() {
        finishBefore("a");
        send("a");
        handle();
        end(begin(), Outcome.DUPLICATE);

        assertThat(roster.find("Ada")).isNotNull();
    }

    @Test
    void messageWaitsOnlyForItsOwnSave() {
        useStore();
        roster.commands().runAwaited(() -> send("a"));
        RosterCheckpoint first = checkpoint();
        roster.commands().runAwaited(() -> send("b"));
        assertThat(exchange(1)).isEmpty();

        commit(first);
        handle();

        assertThat(exchange(1)).isEmpty();
        assertThat(waiting()).containsExactly("b");
    }

    @Test
    void removalIsSavedOnlyIfACheckpointHasHadTheMessage() {
        useStore();
        send("a");
        UUID seen = checkpoint().mail().messages().get(0).id();
        send("b");
        handle();
        handle();

        RosterCheckpoint.Mail mail = checkpoint().mail();

        assertThat(mail.messages()).isEmpty();
        assertThat(mail.removed()).containsExactly(new RemovedMessage("Ada", seen));
    }

    @Test
    void keyLeavesTheHeapWhenItIsStored() {
        useStore();
        send("a");
        handle();
        send("a");
        assertThat(begin().runningAttempt().usedKey()).isNotNull();

        commit(checkpoint());

        assertThat(begin().runningAttempt().usedKey()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void followUpOfARejectedWorkerIsSavedOnce(boolean earlierSaveCommitsLate) {
        useStore();
        send("a");
        handle();
        RosterCheckpoint earlier = checkpoint();
        roster.saveLog().reject(List.of(new RejectedWorker("Ada", "too long")));
        RosterCheckpoint without = checkpoint();
        assertThat(without.mail())
                .isEqualTo(new RosterCheckpoint.Mail(List.of(), List.of(), List.of(), List.of(), List.of()));
        roster = copy();

        commit(earlierSaveCommitsLate ? earlier : without);
        roster.retryRejected();

        assertThat(checkpoint().mail().followUps()).hasSize(earlierSaveCommitsLate ? 0 : 1);
    }

    @Test
    void erasureOfARejectedWorkerSavesOnlyItsFollowUpsForOthersAndLetsNoRowIn() {
        useStore();
        send("a");
        handle();
        send("b");
        roster.saveLog().reject(List.of(new RejectedWorker("Ada", "too long")));

        roster.erase(UUID.randomUUID(), "notes", Selection.of("Ada"), List.of(), now);
        roster = copy();

        OutboxReceipt row = new OutboxReceipt("Ada", 1, now);
        assertThat(roster.outbox().apply(row, roster.saveLog().storedMark(), () -> true, false, false, now))
                .isFalse();
        RosterCheckpoint erasure = checkpoint();
        assertThat(erasure.workers()).isEmpty();
        assertThat(erasure.mail().messages()).isEmpty();
        assertThat(erasure.mail().keys()).isEmpty();
        assertThat(erasure.mail().followUps()).hasSize(1);
        assertThat(erasure.mail().erasures()).containsExactly(new Erasure("Ada"));
        commit(erasure);
        assertThat(roster.outbox().apply(row, roster.saveLog().storedMark(), () -> true, false, false, now))
                .isTrue();
    }

    @Test
    void snoozeKeepsItsLengthWhenTheClockSteps() {
        send("a");
        WorkerEntry.Attempt attempt = begin().runningAttempt();
        Deadline later = Deadline.chosen(now + 5_000, 1);
        exchange(
                0,
                new TurnResult(
                        "Ada", attempt.token(), attempt.turnKey(), null, later, "", Outcome.SNOOZED, 0, null, 0, null));

        roster.setTime(now + HOURS, now);

        assertThat(roster.nextDueAt()).isEqualTo(later.at() + HOURS);
    }

    @Test
    void rowOfAHandledMessageStaysInTheOutboxWhileItsWorkerIsRejected() {
        useStore();
        OutboxReceipt row = new OutboxReceipt("Ada", 1, now);
        roster.outbox().apply(row, roster.saveLog().storedMark(), () -> send("a") > 0, false, false, now);
        completeWithoutEffects(begin());

        roster.saveLog().reject(List.of(new RejectedWorker("Ada", "too long")));
        RosterCheckpoint without = checkpoint();
        commit(without);
        roster.retryRejected();

        assertThat(without.receipts()).isEmpty();
        assertThat(checkpoint().receipts()).containsExactly(row);
    }

    @Test
    void conflictingUpdateDoesNotHoldAnOverdueMessage() {
        long enlistedAt = now;
        send("a");
        now += 5_000;

        roster.commands()
                .update(UUID.randomUUID(), "Ada", enlistedAt, -1, new byte[0], StateChange.OTHER_TURN, NEVER, now);

        assertThat(exchange(1)).hasSize(1);
    }

    @Test
    void messageThatCrashesThreeInstancesBecomesADeadLetter() {
        send("poison");
        send("b");
        for (int crash = 0; crash < 3; crash++) {
            begin();
            process = UUID.randomUUID();
            exchange(0);
            now += 10_000;
        }

        handle();

        assertThat(deadLetters()).containsExactly("poison");
        assertThat(waiting()).isEmpty();
    }

    @Test
    void messageDoesNotWaitForTheClockOfAFormerOwner() {
        roster.setTime(now + 3_600_000, now);
        now += 3_600_000;
        send("a");
        now -= 3_600_000;

        assertThat(exchange(1)).hasSize(1);
    }

    @Test
    void storedRetryDoesNotWaitForTheClockOfAFormerOwner() {
        long ahead = now + 3_600_000;
        Message message = new Message(UUID.randomUUID(), "Ada", "a", new byte[0], null, ahead, null, null);
        roster.restore(
                new WorkerSnapshot("Ada", new WorkerEntry(new byte[0], NEVER, ahead), 1, 0, Deadline.NEVER, 0, null));
        roster.mail()
                .restore(new Envelope(message, 1, Envelope.Status.WAITING, ahead).failed("No", ahead + 500, ahead));

        roster.finishLoad(LoadCause.START, now);

        assertThat(exchange(1)).isEmpty();
        now += 500;
        assertThat(exchange(1)).hasSize(1);
    }

    @Test
    void holdKeepsItsLengthWhenTheClockStepsBack() {
        long ahead = now + 3_600_000;
        roster.setTime(ahead, now);
        roster.mail()
                .send(
                        new Message(UUID.randomUUID(), "Ada", "a", new byte[0], null, ahead, null, null),
                        ADA,
                        KeyCheck.NONE,
                        10,
                        ahead);
        roster.commands()
                .update(UUID.randomUUID(), "Ada", ahead, -1, new byte[0], StateChange.OTHER_TURN, NEVER, ahead);

        assertThat(exchange(1)).isEmpty();
        now += 1_000;
        assertThat(exchange(1)).hasSize(1);
    }

    /** Lets a message fail on a side of a split, and merges that side. Its retry is due in a minute by its clock. */
    private void mergeRetryOfSideThatIsAhead(long millis) {
        now += HOURS;
        WorkerRoster other = copy();
        other.setTime(now, now);
        now += millis;
        send("a");
        WorkerEntry.Attempt attempt = begin().runningAttempt();
        Deadline retry = Deadline.planned(now + 60_000, 1);
        exchange(
                0,
                new TurnResult(
                        "Ada",
                        attempt.token(),
                        attempt.turnKey(),
                        null,
                        retry,
                        "No",
                        Outcome.FAILED,
                        0,
                        null,
                        0,
                        null));
        now -= millis;
        roster = WorkerRoster.merge(other, copy());
    }

    /** A side that seems behind may just have been idle, so its retry keeps its time. */
    @ParameterizedTest
    @CsvSource({"-30000, 30000", "0, 60000", "1000, 61000", "1001, 60000", "30000, 60000", "7200000, 60000"})
    void retryDoesNotWaitForTheClockOfAMergedSide(long ahead, long delay) {
        mergeRetryOfSideThatIsAhead(ahead);
        roster.setTime(now, now); // a call comes before the first exchange
        roster = copy();

        assertThat(exchange(1)).isEmpty();
        now += delay - 1;
        assertThat(exchange(1)).isEmpty();
        now += 1;
        assertThat(exchange(1)).hasSize(1);
    }

    /** The clock of the side steps after the hold has begun. */
    @ParameterizedTest
    @ValueSource(longs = {-HOURS, 0, HOURS})
    void holdDoesNotWaitForTheClockOfAMergedSide(long step) {
        now += 2 * HOURS;
        roster.setTime(now, 0);
        send("a");
        roster.commands().update(UUID.randomUUID(), "Ada", now, -1, new byte[0], StateChange.OTHER_TURN, NEVER, now);
        roster.setTime(now + step, 0);
        now -= 2 * HOURS;

        roster = WorkerRoster.merge(new WorkerRoster(), roster);

        assertThat(exchange(1)).isEmpty();
        now += 1_000;
        assertThat(exchange(1)).hasSize(1);
    }

    @Test
    void runDuringAMessageMakesTheTurnDue() {
        send("a");
        WorkerEntry running = begin();
        roster.commands().control(UUID.randomUUID(), Selection.ALL, CommandHandler.Control.RUN, now);
        end(running, Outcome.COMPLETED);

        assertThat(begin().isReceiving()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void workerThatARepeatHasCreatedStaysOnlyIfACallerEnlistsIt(boolean enlists) {
        send("a");
        WorkerEntry running = begin();
        if (enlists) {
            roster.commands().enlist(UUID.randomUUID(), NewWorkers.of(List.of(ADA)), now);
        }

        end(running, Outcome.DUPLICATE);

        assertThat(roster.size()).isEqualTo(enlists ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedCallBecomesADeadLetterUnlessItsCallerClaimsIt(boolean claims) {
        send("a", new Message.Caller(process, 1));
        WorkerEntry running = begin();
        end(running, Outcome.GAVE_UP);
        assertThat(deadLetters()).isEmpty();
        if (claims) {
            roster.mail()
                    .claim(
                            Objects.requireNonNull(running.runningAttempt().message())
                                    .id(),
                            running.runningAttempt().token());
        }

        now += 60_000;
        exchange(0);

        assertThat(deadLetters()).hasSize(claims ? 0 : 1);
    }

    @Test
    void mergeKeepsTheMessagesOfBothSidesIfNeitherHasChangedTheWorker() {
        send("a");
        WorkerRoster other = copy();
        send("b");
        WorkerRoster one = roster;
        roster = other;
        send("c");

        roster = WorkerRoster.merge(one, other);

        assertThat(waiting()).containsExactlyInAnyOrder("a", "b", "c").startsWith("a");
    }

    @Test
    void repeatedRowOfTheOutboxAddsNoSecondCopyOfAMessage() {
        send("a");
        send("b");
        end(begin(), Outcome.GAVE_UP);

        roster.snapshot()
                .mail()
                .messages()
                .forEach(each -> roster.mail().forward(each.message(), ADA, KeyCheck.NONE, 10, now));

        assertThat(waiting()).containsExactly("b");
        assertThat(deadLetters()).containsExactly("a");
    }

    @Test
    void storedMessageIsDeletedAlthoughItHasArrivedAgain() {
        useStore();
        send("a");
        RosterCheckpoint first = checkpoint();
        commit(first);
        handle();

        roster.mail().forward(first.mail().messages().get(0).message(), ADA, KeyCheck.NONE, 10, now);
        end(begin(), Outcome.DUPLICATE);

        assertThat(checkpoint().mail().removed()).hasSize(1);
    }

    @Test
    void mergeDoesNotHandleAMessageAgain() {
        send("a");
        send("b");
        WorkerRoster other = copy();
        handle();

        roster = WorkerRoster.merge(other, roster);

        assertThat(waiting()).containsExactly("b");
        assertThat(deadLetters()).containsExactly("a");
    }

    @Test
    void deadLetterFromBeforeTheFirstExchangeIsReportedOnce() {
        send("a");
        roster.terminate(UUID.randomUUID(), Selection.ALL, now);
        roster = copy();

        assertThat(roster.mail().takeEvents(now).deadLetters()).hasSize(1);
        assertThat(roster.mail().takeEvents(now).deadLetters()).isEmpty();
    }

    @Test
    void bulkActionSparesAnOldMessageThatArrivesLate() {
        roster.mail()
                .forward(
                        new Message(UUID.randomUUID(), "Ada", "a", new byte[0], null, now - 500, null, null),
                        ADA,
                        KeyCheck.NONE,
                        10,
                        now);

        assertThat(roster.mailOperations().mailbox("Ada"))
                .map(MessageSelection::timeOf)
                .containsExactly(now);
    }
}
