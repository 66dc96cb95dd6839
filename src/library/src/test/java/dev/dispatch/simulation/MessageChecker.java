package dev.dispatch.simulation;

import dev.dispatch.engine.cluster.protocol.DurableCommand;
import dev.dispatch.engine.cluster.protocol.MessageCommand;
import dev.dispatch.engine.cluster.protocol.SendCommand;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.storeless.MailSnapshot;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.simulation.MessageCensus.Place;
import dev.dispatch.simulation.SimulatedMessage.Answer;
import dev.dispatch.simulation.SimulatedMessage.Behavior;
import dev.dispatch.simulation.SimulatedMessage.Way;
import dev.dispatch.simulation.SimulatedReceivers.Target;
import dev.dispatch.simulation.SimulatedWorkers.Origin;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks the fate of each message: when a replica commits it, after each save, and in the end. */
final class MessageChecker {

    /** The default of {@code max-attempts} for messages. */
    private static final int MAX_ATTEMPTS = 10;

    private final WorkerSimulation world;

    /** The messages that the store has had in any place. */
    private final Set<SimulatedMessage> stored = new HashSet<>();

    private final Map<UUID, SimulatedMessage> sent = new HashMap<>();

    /** The calls whose callers have claimed their replies, which removes the dead letter of a failure. */
    private final Set<SimulatedMessage> claimed = new HashSet<>();

    /** The messages for which an owner has found no worker. */
    private final Set<SimulatedMessage> withoutWorker = new HashSet<>();

    MessageChecker(WorkerSimulation world) {
        this.world = world;
    }

    /** An owner or a backup has added a step to this journal. */
    void committed(Journal before, Journal.Step step) {
        SimulatedMessage message = step.message();
        if (message == null) {
            return;
        }
        Guarantees guarantees = world.guarantees;
        before.handled().forEach(earlier -> {
            Supplier<String> both = () -> "%s is handled after %s".formatted(message, earlier);
            world.require(
                    Invariant.MESSAGE_TAKES_EFFECT_ONCE, message != earlier || !guarantees.deliversOnce(message), both);
            world.require(
                    Invariant.KEY_TAKES_EFFECT_ONCE,
                    !message.sharesKeyWith(earlier) || !guarantees.keepsOutboxAndKeys(),
                    both);
            world.require(
                    Invariant.MESSAGES_KEEP_THEIR_ORDER,
                    !message.mustPrecede(earlier) || !guarantees.keepsMessage(message),
                    both);
        });
    }

    /** An owner has run a command. */
    void ran(Object command, SimulatedReplica replica) {
        if (command instanceof SendCommand.Send send) {
            sent.put(send.message().id(), world.senders.find(send.message()));
            if (lacksWorker(replica, send)) {
                withoutWorker.add(world.senders.find(send.message()));
            }
        } else if (command instanceof MessageCommand.ClaimReply claim) {
            claimed.add(Objects.requireNonNull(sent.get(claim.message())));
        }
        checkBound(replica);
    }

    private static boolean lacksWorker(SimulatedReplica replica, SendCommand.Send send) {
        Shard shard = replica.shard();
        return shard != null && shard.find(send.message().name()) == null;
    }

    /** Only for an absent worker may a sender depend on the keys in the store. */
    boolean hasFoundNoWorker(SimulatedMessage message) {
        return withoutWorker.contains(message);
    }

    /**
     * Leaves out the receivers that may end, because a terminate in the outbox lets the rows before it exceed the
     * limit.
     */
    private void checkBound(SimulatedReplica replica) {
        Shard shard = replica.shard();
        int size = shard == null
                ? 0
                : shard.mailOperations().mailbox(Target.STEADY.name()).size();
        world.require(
                Invariant.MAILBOX_IS_BOUNDED,
                size <= world.scenario.settings().maxMessages() || world.guarantees.mayOverfillMailboxes(),
                () -> size + " messages wait");
    }

    /** Whether a backup is about to replay a send for the first time, and the owner has accepted that send. */
    boolean isNewAndAccepted(Object command, @Nullable Object answer, SimulatedReplica backup) {
        Shard shard = backup.shard();
        return command instanceof SendCommand.Send send
                && shard != null
                && shard.isLoaded()
                && shard.processedCommands().answerTo(send.command()) == null
                && !send.isConflict(send.answers()
                        .decode(
                                answer instanceof DurableCommand.Reply reply
                                        ? reply.answer()
                                        : (int) Objects.requireNonNull(answer)));
    }

    /** The sender relies on the confirmation of a backup, even if that backup has missed earlier changes. */
    void checkKept(SendCommand.Send send, SimulatedReplica backup) {
        Message message = send.message();
        MailSnapshot mail = Objects.requireNonNull(backup.shard()).snapshot().mail();
        // A merge keeps the keys of ended workers, but the journal forgets their steps
        boolean hasMergedKey = world.guarantees.mayHaveMerged()
                && mail.keys().stream()
                        .anyMatch(used ->
                                used.name().equals(message.name()) && used.key().equals(message.key()));
        boolean isRepeat = send.key().isStored()
                || hasMergedKey
                || backup.journal.handled().anyMatch(world.senders.find(message)::sharesKeyWith);
        world.require(
                Invariant.BACKUP_KEEPS_ACCEPTED_MESSAGE,
                (isRepeat && lacksWorker(backup, send))
                        || mail.messages().stream().anyMatch(each -> each.id().equals(message.id())),
                () -> world.senders.find(send.message()));
    }

    /** Follows each attempt to save. */
    void checkStore() {
        if (world.senders.all.isEmpty() || !world.guarantees.keepsCommits()) {
            return;
        }
        MessageCensus census = MessageCensus.ofStore(world);
        world.scenario.targets().forEach(target -> checkStoredState(target, census));
        for (SimulatedMessage message : world.senders.all) {
            Supplier<String> details = () -> "in the store, " + census.describe(message);
            List<Place> places = census.places(message);
            if (!places.isEmpty()) {
                stored.add(message);
            }
            world.require(
                    Invariant.EFFECT_IS_SAVED_WITH_REMOVAL,
                    places.size() < 2 || !places.contains(Place.HANDLED),
                    details);
            world.require(Invariant.MESSAGE_TAKES_EFFECT_ONCE, places.size() < 2, details);
            checkFollowUp(message, census);
            world.require(
                    Invariant.MESSAGE_TAKES_EFFECT,
                    census.accountsFor(message) || !stored.contains(message) || claimed.contains(message),
                    details);
        }
    }

    /** The row of a worker may lack scheduled turns, but no step of the stored journal. */
    private void checkStoredState(Target target, MessageCensus census) {
        WorkerSnapshot row = world.database.rows.worker(target.name());
        Origin state = row == null ? null : world.workers.origin(row);
        census.steps.stream()
                .filter(step -> step.worker() == target)
                .reduce((earlier, later) -> later)
                .ifPresent(last -> world.require(
                        last.message() == null
                                ? Invariant.FOLLOW_UP_NEEDS_ITS_TURN
                                : Invariant.EFFECT_IS_SAVED_WITH_REMOVAL,
                        state != null
                                && (state.follows(last.state())
                                        || (target.mayEnd()
                                                && state.first() != last.state().first())),
                        () -> "the store has %s without %s".formatted(state, last)));
    }

    private void checkFollowUp(SimulatedMessage message, MessageCensus census) {
        if (message.way != Way.AFTER_TURN) {
            return;
        }
        if (census.hasTurnOf(message)) {
            world.require(
                    Invariant.FOLLOW_UP_TAKES_EFFECT, census.accountsFor(message), () -> census.describe(message));
        } else {
            world.require(
                    Invariant.FOLLOW_UP_NEEDS_ITS_TURN,
                    census.places(message).isEmpty(),
                    () -> census.describe(message));
        }
    }

    /** A message that is not handled yet, or whose outcome the store lacks; null if there is none. */
    @Nullable
    String backlog() {
        MessageCensus census = MessageCensus.ofOwners(world);
        MessageCensus store = world.scenario.hasStore() ? MessageCensus.ofStore(world) : census;
        for (SimulatedMessage message : world.senders.all) {
            List<Place> places = census.places(message);
            if (places.contains(Place.MAILBOX)
                    || places.contains(Place.UNDER_WAY)
                    || !places.equals(store.places(message))
                    || census.hasTurnOf(message) != store.hasTurnOf(message)) {
                return "%s, stored in %s, of %s"
                        .formatted(
                                census.describe(message),
                                store.places(message),
                                SimulatedWorkers.describe(world.find(message.target.name())));
            }
        }
        return census.unchecked.isEmpty() ? null : "unchecked keys of " + census.unchecked;
    }

    /** There must be no {@link #backlog}. */
    void checkEnd() {
        MessageCensus census = MessageCensus.ofOwners(world);
        for (SimulatedMessage message : world.senders.all) {
            Supplier<String> details = () -> census.describe(message);
            List<Place> places = census.places(message);
            world.require(
                    Invariant.REFUSED_MESSAGE_HAS_NO_EFFECT,
                    message.answer != Answer.REFUSED || places.isEmpty() || world.guarantees.mayHaveMerged(),
                    details);
            if (world.guarantees.keepsMessage(message)) {
                checkFollowUp(message, census);
                checkReply(message, census);
                world.require(Invariant.MESSAGE_TAKES_EFFECT_ONCE, places.size() < 2, details);
                world.require(
                        Invariant.MESSAGE_TAKES_EFFECT,
                        message.answer != Answer.ACKNOWLEDGED || census.accountsFor(message),
                        details);
            }
        }
        world.owned(world.key(Target.STEADY.name()))
                .map(SimulatedReplica::shard)
                .filter(Objects::nonNull)
                .flatMap(shard -> shard.mailOperations().deadLetters())
                .forEach(this::checkCause);
    }

    /**
     * A call has returned the state after its own message or, for a repeat, a committed state. A failure leaves neither
     * effect nor dead letter.
     */
    private void checkReply(SimulatedMessage message, MessageCensus census) {
        Origin returned = message.returned;
        boolean isTrue =
                message.answer != Answer.FAILED || census.places(message).isEmpty();
        if (returned != null) {
            Journal.Step step = world.journals.step(returned);
            isTrue = ((step != null && step.message() == message) || census.isRepeat(message))
                    && census.steps.containsAll(world.journals.lineage(returned));
        }
        world.require(
                Invariant.REPLY_STAYS_TRUE, isTrue, () -> census.describe(message) + ", and has returned " + returned);
    }

    private void checkCause(Envelope deadLetter) {
        SimulatedMessage message = world.senders.find(deadLetter.message());
        int allowed = message.way == Way.CALL || message.behavior == Behavior.REJECTED ? 1 : MAX_ATTEMPTS;
        world.require(
                Invariant.DEAD_LETTER_HAS_A_CAUSE,
                message.target.mayEnd()
                        || deadLetter.attempts() >= allowed
                        || deadLetter.failure().startsWith("An instance ended")
                        || world.guarantees.mayHaveMerged(),
                () -> "%s after %d attempts: %s".formatted(message, deadLetter.attempts(), deadLetter.failure()));
    }
}
