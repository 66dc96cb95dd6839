package dev.dispatch.engine.store;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.value.FollowUp;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import dev.dispatch.engine.model.value.WorkerSnapshot;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Bounds a transaction by whole checkpoints. The smallest go first, because calls wait for them. The others queue up
 * here, and each later transaction takes the oldest along. Not thread-safe.
 */
final class SaveBacklog {
    private static final long MAX_BYTES = 16 << 20;

    /** Writing a row costs about as much as writing this many bytes. */
    private static final long ROW_BYTES = 2_000;

    private final Set<RosterId> postponed = new LinkedHashSet<>();

    boolean isEmpty() {
        return postponed.isEmpty();
    }

    /** Returns the checkpoints of the next transaction. {@code take} asks rosters for their checkpoints. */
    Map<RosterId, RosterCheckpoint> next(
            Collection<RosterId> requested, Function<Set<RosterId>, Map<RosterId, RosterCheckpoint>> take) {
        List<RosterId> oldest = postponed.stream().limit(1).toList();
        Set<RosterId> ids = new TreeSet<>(requested);
        ids.removeAll(postponed);
        ids.addAll(oldest);
        oldest.forEach(postponed::remove);

        Map<RosterId, RosterCheckpoint> checkpoints = take.apply(ids);
        List<Map.Entry<RosterId, Long>> smallestFirst = checkpoints.entrySet().stream()
                .filter(each -> !oldest.contains(each.getKey()))
                .map(each -> Map.entry(each.getKey(), cost(each.getValue())))
                .sorted(Map.Entry.comparingByValue())
                .toList();
        long bytes = 0;
        for (Map.Entry<RosterId, Long> roster : smallestFirst) {
            bytes += roster.getValue();
            if (bytes > MAX_BYTES && checkpoints.size() > 1) {
                checkpoints.remove(roster.getKey());
                postponed.add(roster.getKey());
            }
        }
        return checkpoints;
    }

    private static long cost(RosterCheckpoint checkpoint) {
        RosterCheckpoint.Mail mail = checkpoint.mail();
        long bytes = ROW_BYTES * (mail.removed().size() + mail.keys().size());
        for (WorkerSnapshot worker : checkpoint.workers()) {
            bytes += ROW_BYTES + worker.entry().state().length;
        }
        for (Envelope envelope : mail.messages()) {
            bytes += ROW_BYTES + envelope.message().body().length;
        }
        for (FollowUp followUp : mail.followUps()) {
            bytes += ROW_BYTES + followUp.row().heapBytes();
        }
        return bytes;
    }
}
