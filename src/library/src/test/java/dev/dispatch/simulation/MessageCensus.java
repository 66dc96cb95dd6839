package dev.dispatch.simulation;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.storeless.MailSnapshot;
import dev.dispatch.engine.shard.worker.OutboxRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Where each message is at one moment, either in the store or in the shards of the owners. */
final class MessageCensus {

    enum Place {
        /** A row of the outbox, or a follow-up that its target has not confirmed. */
        UNDER_WAY,
        MAILBOX,
        DEAD_LETTER,
        HANDLED
    }

    final List<Journal.Step> steps = new ArrayList<>();

    /** The dead letters that still wait for the check of their keys. */
    final Set<UUID> unchecked = new HashSet<>();

    private final WorkerSimulation world;
    private final Map<SimulatedMessage, List<Place>> places = new HashMap<>();
    private final Set<SimulatedMessage> followUps = new HashSet<>();
    private final Set<String> handled = new HashSet<>();

    private MessageCensus(WorkerSimulation world) {
        this.world = world;
        world.database.rows.outbox.values().forEach(this::add);
    }

    /** What a crash of all instances would leave now. */
    static MessageCensus ofStore(WorkerSimulation world) {
        MessageCensus census = new MessageCensus(world);
        world.database.rows.versions.values().forEach(version -> census.add(world.journals.at(version)));
        world.database.rows.mail.messages().forEach(census::add);
        return census;
    }

    static MessageCensus ofOwners(WorkerSimulation world) {
        MessageCensus census = new MessageCensus(world);
        world.keys.stream().flatMap(world::owned).forEach(replica -> {
            Shard shard = replica.shard();
            if (shard != null) {
                MailSnapshot mail = shard.snapshot().mail();
                census.add(replica.journal);
                shard.mail().unchecked().forEach(message -> census.unchecked.add(message.id()));
                mail.messages().forEach(census::add);
                mail.followUps().forEach(followUp -> census.add(followUp.row()));
            }
        });
        return census;
    }

    private void add(Journal journal) {
        for (Journal.Step step : journal.steps()) {
            steps.add(step);
            followUps.addAll(step.followUps());
            if (step.message() != null) {
                add(step.message(), Place.HANDLED);
                handled.add(step.message().identity);
            }
        }
    }

    private void add(OutboxRow row) {
        if (row.message() != null) {
            add(world.senders.find(row.message()), Place.UNDER_WAY);
        }
    }

    private void add(Envelope envelope) {
        add(world.senders.find(envelope.message()), envelope.isDead() ? Place.DEAD_LETTER : Place.MAILBOX);
    }

    private void add(SimulatedMessage message, Place place) {
        places.computeIfAbsent(message, key -> new ArrayList<>(1)).add(place);
    }

    List<Place> places(SimulatedMessage message) {
        return places.getOrDefault(message, List.of());
    }

    /** Whether the message is gone because another one with its key was handled. */
    boolean isRepeat(SimulatedMessage message) {
        return places(message).isEmpty() && handled.contains(message.identity);
    }

    boolean accountsFor(SimulatedMessage message) {
        return !places(message).isEmpty() || isRepeat(message);
    }

    /** Whether the attempt that has sent this follow-up is committed. */
    boolean hasTurnOf(SimulatedMessage followUp) {
        return followUps.contains(followUp);
    }

    String describe(SimulatedMessage message) {
        return message + " is in " + places(message);
    }
}
