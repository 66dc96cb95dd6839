package dev.dispatch.engine.membership;

import dev.dispatch.engine.membership.LocalMember.Peer;
import dev.dispatch.engine.sql.StoreException;
import dev.dispatch.engine.store.MemberList;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the member list in step with the cluster. Each instance reports the members of its {@link Side} in the database. When all of them have
 * reported the same members in one epoch, a compare-and-set makes these the next list. A view alone proves nothing, because it shrinks by one
 * member at a time. Not thread-safe.
 */
public final class ListUpdater {
    private static final long MIN_PAUSE_MILLIS = 25;
    private static final Logger log = LoggerFactory.getLogger(ListUpdater.class);

    private final UUID self;
    private final Heartbeat heartbeat;
    private final ListGate gate;
    private final LocalMember member;
    private final Rejoiner rejoiner;
    private final int minimum;
    private final LongSupplier nanoTime;

    /** What the last step has seen. */
    private MemberList list = MemberList.NONE;

    private Set<UUID> view = Set.of();
    private boolean hadLoss;

    /** Since when the database has had this list, not counting the time before a loss. */
    private long standsSince;

    /** When the list, the view or the report of this instance last changed. */
    private long changedAt;

    /** {@code minimum} instances with data are needed to act. */
    public ListUpdater(Heartbeat heartbeat, ListGate gate, LocalMember member, int minimum, LongSupplier nanoTime) {
        this.self = heartbeat.self.process();
        this.heartbeat = heartbeat;
        this.gate = gate;
        this.member = member;
        this.rejoiner = new Rejoiner(gate, member, nanoTime);
        this.minimum = minimum;
        this.nanoTime = nanoTime;
        standsSince = changedAt = nanoTime.getAsLong();
    }

    /** Writes a heartbeat, reads the list, and changes it if that is due. Blocks. Returns the pause until the next call, in milliseconds. */
    public long step() {
        Optional<Snapshot> read = heartbeat.beat(Side.processes(member.view()));
        read.ifPresent(gate::accept);
        // In this order, so that the standstill counts from each loss that the side shows
        Side side = read.flatMap(gate::side).orElse(null);
        noticeChanges(read.map(Snapshot::list).orElse(list));
        try {
            if (read.isPresent() && update(read.get(), side)) {
                return 0;
            }
        } catch (StoreException e) {
            log.debug("Could not change the member list; retrying", e); // the store warns
        }
        boolean isSettled = gate.permit().isGranted()
                && view.equals(list.processes())
                && read.filter(this::hasReports).isEmpty();
        long interval = Heartbeat.INTERVAL.toMillis();
        long waited = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - changedAt);
        return isSettled ? interval : Math.min(interval, Math.max(MIN_PAUSE_MILLIS, waited / 4));
    }

    private void noticeChanges(MemberList stored) {
        long now = nanoTime.getAsLong();
        Set<UUID> present = Side.processes(member.view());
        boolean hasLoss = gate.hasLoss();
        if (!stored.equals(list) || hasLoss != hadLoss) {
            standsSince = changedAt = now;
        } else if (!present.equals(view)) {
            changedAt = now;
        }
        list = stored;
        view = present;
        hadLoss = hasLoss;
    }

    /** Returns whether it has tried to write a list. {@code side} is null during a rejoin. */
    private boolean update(Snapshot read, @Nullable Side side) {
        if (!read.list().equals(gate.list())) {
            return restore(read, gate.list());
        }
        if (side == null || rejoiner.rejoinIfNeeded(side) || !needsNewList(side)) {
            report(read, Map.of());
            return false;
        }
        report(read, side.members());
        if (member.isLeaving() || !side.unconfirmed().isEmpty() || !hasStoodStill(read, side.delay(minimum))) {
            return false;
        }
        replace(read, read.list().next(Side.processes(side.members())));
        return true;
    }

    /** The same processes need a new epoch if one of them has lost a member that might have been listed. */
    private boolean needsNewList(Side side) {
        Set<UUID> members = Side.processes(side.members());
        return members.contains(self) && (!members.equals(list.processes()) || hadLoss || hasReports(side.snapshot()));
    }

    private boolean hasReports(Snapshot read) {
        return read.list().processes().stream()
                .anyMatch(process -> !read.reportOf(process).isEmpty());
    }

    /** Reports these members; none withdraw an earlier report. Each instance keeps a row, by which others know its version. */
    private void report(Snapshot read, Map<UUID, Peer> members) {
        gate.expect(members);
        Set<UUID> processes = Side.processes(members);
        if (!read.reportOf(self).equals(processes) || !read.reports().containsKey(self)) {
            heartbeat.table.report(self, new MemberList(read.list().epoch(), processes));
            changedAt = nanoTime.getAsLong();
        }
    }

    /**
     * Writes the known list under a higher epoch, because the database went back in time. Other instances may have begun to act on that database.
     * An instance that does not act must not evict them. It waits for one that does, and in the end raises only the epoch.
     */
    private boolean restore(Snapshot read, MemberList known) {
        boolean prevails = gate.permit().isGranted()
                || read.livingOutside(known.processes()).isEmpty();
        if (!prevails && !hasStoodStill(read, Side.STANDSTILL)) {
            return false;
        }
        replace(read, known.next((prevails ? known : read.list()).processes()));
        log.warn(
                "{} has lost the member list, as after a restore or a failover; writing it again",
                heartbeat.table.place());
        return true;
    }

    /** Time in which the database did not answer does not count, because no other side could change the list then. */
    private boolean hasStoodStill(Snapshot read, Duration time) {
        return time.isZero()
                || Math.min(read.readAt() - standsSince, read.readAt() - read.answersSince()) >= time.toNanos();
    }

    private void replace(Snapshot read, MemberList next) {
        heartbeat.table.compareAndSet(heartbeat.self.cluster(), read.list().epoch(), next);
    }
}
