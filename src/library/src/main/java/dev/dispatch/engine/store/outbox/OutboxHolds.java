package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.grid.roster.RosterId;
import java.util.HashMap;
import java.util.Map;

/** The workers that a load must hold until their rows of the outbox are applied. Not thread-safe. */
public final class OutboxHolds {
    /** Stands for a row other than a message. Such a row always holds its worker. */
    private static final long ALWAYS = Long.MIN_VALUE;

    /** For each name, when its earliest message was sent. */
    private final Map<RosterId, Map<String, Long>> sentAt = new HashMap<>();

    public void addChange(RosterId roster, String name) {
        addMessage(roster, name, ALWAYS);
    }

    /** A message holds its worker only because of a {@link MissedDeadline}, since a hold blocks calls too. */
    public void addMessage(RosterId roster, String name, long time) {
        sentAt.computeIfAbsent(roster, id -> new HashMap<>()).merge(name, time, Math::min);
    }

    /** Must follow the last worker of this roster. */
    public void applyTo(RosterId id, WorkerRoster roster, long now) {
        sentAt.getOrDefault(id, Map.of()).forEach((name, time) -> {
            if (time == ALWAYS || MissedDeadline.waitsFor(roster.findAsStored(name), time, now)) {
                roster.outbox().holdAfterLoad(name);
            }
        });
    }
}
