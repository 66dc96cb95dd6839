package dev.dispatch.engine.shard.storeless;

import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.mailbox.UsedKeys;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.FollowUp;
import dev.dispatch.engine.shard.worker.OutboxRow;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The follow-ups of a shard without a store, which has no outbox to carry them. A shard has two roles:
 *
 * <ul>
 *   <li>As a <em>source</em>, it keeps the follow-ups that its turns have made, until their targets have applied them.
 *   <li>As a <em>target</em>, it keeps a receipt for each follow-up that it has applied, until the source has removed
 *       that follow-up. The ids of commands are not enough to deduplicate, because a source can be unable to act for
 *       longer than a shard remembers them.
 * </ul>
 */
public final class FollowUps {

    /** The turn loop hears of old follow-ups at this interval, because an answer can get lost. */
    private static final long REMINDER_MILLIS = 1_000;

    /** Only a crash or an outage just after the removal of a follow-up leaves its receipt behind for this long. */
    private static final long RECEIPT_RETENTION_MILLIS = Duration.ofDays(30).toMillis();

    private record Target(String kind, String name) {

        static Target of(FollowUp followUp) {
            return new Target(followUp.row().shard().kind(), followUp.row().name());
        }
    }

    private final Map<UUID, FollowUp> byId = new LinkedHashMap<>();
    private final Map<Target, Deque<FollowUp>> byTarget = new LinkedHashMap<>();

    /** How many follow-ups for each target terminate or resume it. */
    private final Map<Target, Integer> releases = new HashMap<>();

    /** Not replicated, so no change of the shard may depend on it. */
    private long reportAt = Long.MIN_VALUE;

    private final UsedKeys receipts = new UsedKeys();

    // At the source

    public void add(FollowUp followUp) {
        if (byId.putIfAbsent(followUp.id(), followUp) == null) {
            byTarget.computeIfAbsent(Target.of(followUp), target -> new ArrayDeque<>(2))
                    .add(followUp);
            countRelease(followUp, 1);
            reportAt = Long.MIN_VALUE;
        }
    }

    /** Idempotent. */
    public void remove(UUID id) {
        FollowUp followUp = byId.remove(id);
        if (followUp != null) {
            Deque<FollowUp> queue = Objects.requireNonNull(byTarget.get(Target.of(followUp)));
            queue.removeFirstOccurrence(followUp);
            if (queue.isEmpty()) {
                byTarget.remove(Target.of(followUp));
            }
            countRelease(followUp, -1);
        }
    }

    private void countRelease(FollowUp followUp, int change) {
        OutboxRow.Operation operation = followUp.row().operation();
        if (operation == OutboxRow.Operation.TERMINATE || operation == OutboxRow.Operation.RESUME) {
            releases.merge(Target.of(followUp), change, Integer::sum);
            releases.remove(Target.of(followUp), 0);
        }
    }

    public @Nullable FollowUp find(UUID id) {
        return byId.get(id);
    }

    /** The first follow-ups for each target, in their order. */
    public Stream<List<FollowUp>> firstOfEachTarget(int limit) {
        return byTarget.values().stream()
                .map(queue -> queue.stream().limit(limit).toList());
    }

    /** The follow-ups that wait for some workers of a kind. */
    public List<FollowUp> allFor(String kind, NameFilter names) {
        Predicate<String> isSelected = names.matcher();
        Stream<FollowUp> candidates = names.isListed()
                ? names.list().stream()
                        .flatMap(name -> Stream.ofNullable(byTarget.get(new Target(kind, name))))
                        .flatMap(Deque::stream)
                : all();
        return candidates.filter(each -> each.isFor(kind, isSelected)).toList();
    }

    /**
     * Whether any waiting follow-up terminates or resumes the target of this one. A full mailbox must not block those,
     * because a paused worker makes no room. Unlike rows of the outbox, follow-ups take the same heap while they wait,
     * so a running target is no exception.
     */
    public boolean ignoresLimit(FollowUp followUp) {
        return releases.containsKey(Target.of(followUp));
    }

    public Stream<FollowUp> all() {
        return byId.values().stream();
    }

    /** Whether the answer to a poll at this time should tell the turn loop of follow-ups. */
    public boolean report(long now) {
        boolean isDue =
                !byId.isEmpty() && (now >= reportAt || now + REMINDER_MILLIS < reportAt); // the clock may step back
        reportAt = isDue ? now + REMINDER_MILLIS : reportAt;
        return isDue;
    }

    public long nextReportAt() {
        return byId.isEmpty() ? Deadline.NEVER : Math.max(0, reportAt);
    }

    // At the target

    public void addReceipt(FollowUp followUp, long now) {
        receipts.add(
                new UsedKey(followUp.row().name(), followUp.id().toString(), null, now + RECEIPT_RETENTION_MILLIS));
    }

    public boolean hasReceipt(FollowUp followUp) {
        return receipts.find(followUp.row().name(), followUp.id().toString()) != null;
    }

    public void removeReceipt(String target, UUID followUp) {
        receipts.remove(target, followUp.toString());
    }

    /** All receipts, for their expiry and for a copy of the shard. */
    public UsedKeys receipts() {
        return receipts;
    }
}
