package dev.dispatch.engine.membership;

import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.membership.LocalMember.Peer;
import dev.dispatch.engine.store.MemberList;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gate of an instance with a store. It is open while the instance is on the member list, sees all listed members, and has read the list since
 * its last freeze. After the loss of a member, only a new epoch opens it again. Thread-safe, and never blocks.
 */
public final class ListGate implements Gate {
    /** After such a freeze, a new instance may have taken this one for dead. A shorter one and a heartbeat fit into a watch. */
    private static final Duration LONG_FREEZE = FailureDetector.WATCH.minusMillis(2_500);

    private static final long CLOSED_STEP_MILLIS = 250;
    private static final Permit LEFT = Permit.denied("This instance has left its cluster");
    private static final Logger log = LoggerFactory.getLogger(ListGate.class);

    /** A permit, which holds while the view is the same, and at most until a {@code nanoTime}. */
    private record Decision(Permit permit, Map<UUID, Peer> view, long expiresAt) {}

    private final UUID self;
    private final LocalMember member;
    private final Denials denials;
    private final LongSupplier nanoTime;
    private final Runnable beatNow;
    private final ExpectedMembers expected = new ExpectedMembers();
    private final DenialTimer timer = new DenialTimer();
    private final PingRounds pings = new PingRounds(this::pingAll);
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** After such a freeze, the other members may have removed this one. */
    private final Duration freeze;

    private volatile Decision decision;

    /** Null until the database has answered. */
    private @Nullable Snapshot snapshot;

    /** The end of the last freeze, or the start. */
    private long wokeAt;

    /** See {@link Permit#since}; 0 from a loss until the gate opens. */
    private long since;

    private boolean hasLoss;
    private boolean isEvicted;
    private boolean isRejoining;
    private boolean hasActed;
    private boolean hasLeft;

    /**
     * Creates a closed gate.
     *
     * @param isDiscovered whether instances find each other by the database, for the advice in messages
     * @param beatNow has {@link ListUpdater#step} called soon
     */
    public ListGate(
            UUID self,
            LocalMember member,
            Duration failureDetection,
            boolean isDiscovered,
            LongSupplier nanoTime,
            Runnable beatNow) {
        this.self = self;
        this.member = member;
        this.denials = new Denials(isDiscovered);
        this.nanoTime = nanoTime;
        this.beatNow = beatNow;
        // The others count from the last heartbeat of the member. Half a second is reserve
        Duration unnoticed =
                failureDetection.minus(MemberConfig.HEARTBEAT_INTERVAL).minusMillis(500);
        this.freeze = Collections.min(List.of(unnoticed, LONG_FREEZE));
        wokeAt = nanoTime.getAsLong();
        timer.restart(wokeAt);
        decision = new Decision(Permit.PENDING, Map.of(), wokeAt + freeze.toNanos());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // as LocalMember.view says
    public Permit permit() {
        Decision last = decision;
        return member.view() == last.view() && nanoTime.getAsLong() - last.expiresAt() <= 0
                ? last.permit()
                : update(() -> {});
    }

    /** Notices the passing of time. Returns the longest pause until the next call, in milliseconds. */
    public long step() {
        return update(() -> {}).isGranted() ? freeze.toMillis() / 4 : CLOSED_STEP_MILLIS;
    }

    @Override
    public void refresh() {
        beatNow.run();
    }

    @Override
    public void subscribe(Runnable listener) {
        listeners.add(listener);
    }

    /** Denies the permit for good. */
    public void close() {
        update(() -> hasLeft = true);
    }

    /** Learns what a heartbeat has read. Ignores a list that went back in time. */
    void accept(Snapshot read) {
        update(() -> {
            MemberList known = expected.list();
            MemberList stored = read.list();
            if (stored.epoch() > known.epoch()) {
                isEvicted |= known.contains(self) && !stored.contains(self);
                since = stored.processes().containsAll(known.processes()) ? since : 0;
                hasLoss = false;
                expected.advance(stored);
            }
            if (stored.equals(expected.list())) {
                snapshot = read;
            }
        });
    }

    /** Must be called before these members are reported to the database. */
    void expect(Map<UUID, Peer> reported) {
        update(() -> expected.report(reported));
    }

    /** Keeps the gate closed until {@link #endRejoin}. */
    void beginRejoin() {
        update(() -> isRejoining = true);
    }

    void endRejoin(boolean hasDroppedData) {
        update(() -> {
            isRejoining = false;
            if (isEvicted && hasDroppedData) {
                isEvicted = false;
                timer.restart(nanoTime.getAsLong());
            }
        });
        beatNow.run();
    }

    synchronized MemberList list() {
        return expected.list();
    }

    /** The side of this instance; empty while it rejoins, because its view means nothing then. */
    synchronized Optional<Side> side(Snapshot read) {
        return isRejoining ? Optional.empty() : Optional.of(new Side(read, decision.view(), expected.lite()));
    }

    /** Whether the gate waits for a new epoch, because a member is missing. */
    synchronized boolean hasLoss() {
        return hasLoss;
    }

    /** Whether this instance must drop its rosters before it may be listed. */
    synchronized boolean isEvicted() {
        return isEvicted;
    }

    /** Applies a change, decides anew, and tells the listeners. */
    private Permit update(Runnable change) {
        Permit before;
        Permit after;
        synchronized (this) {
            before = decision.permit();
            long now = nanoTime.getAsLong();
            Map<UUID, Peer> view = member.view();
            noticeEvents(view, now);
            noticeLoss(view); // before a new list forgets the member
            change.run();
            noticeLoss(view);
            isEvicted |= !isRejoining && !expected.list().contains(self) && view.containsValue(new Peer(self, true));
            after = decide(before, view, now);
            decision = new Decision(after, view, now + (view.size() > 1 ? freeze : LONG_FREEZE).toNanos());
        }
        if (!after.equals(before)) {
            listeners.forEach(Runnable::run);
        }
        return after;
    }

    /** Has the list read at once after a freeze or a change of the view. */
    private void noticeEvents(Map<UUID, Peer> view, long now) {
        if (now - decision.expiresAt() > 0) {
            wokeAt = now;
            timer.restart(now);
            beatNow.run();
        }
        if (!view.keySet().equals(decision.view().keySet()) && !isRejoining) {
            timer.restart(now);
            beatNow.run();
        }
    }

    private void noticeLoss(Map<UUID, Peer> view) {
        if (!expected.see(view)) {
            hasLoss = true;
            since = 0;
        }
    }

    /** Whether nothing has happened that the list must decide. An instance that is about to be listed can be intact, too. */
    private boolean isIntact() {
        return !hasLoss
                && !isEvicted
                && !isRejoining
                && !hasLeft
                && snapshot != null
                && snapshot.readAt() - wokeAt >= 0;
    }

    private Permit decide(Permit before, Map<UUID, Peer> view, long now) {
        if (isIntact() && expected.list().contains(self)) {
            return grant(before);
        }
        if (hasLeft || (member.isLeaving() && view.size() <= 1)) {
            return LEFT;
        }
        if (isEvicted) {
            return deny(before, Denials.EVICTED);
        }
        Side side = snapshot == null ? null : new Side(snapshot, view, expected.lite());
        boolean isFresh = snapshot != null && now - snapshot.readAt() < Heartbeat.MAX_GAP.toNanos();
        if (before.isGranted()) {
            timer.restart(now);
        }
        if (isRejoining || !timer.hasExpired(isFresh ? side : null, now)) {
            return before.isDenied() ? before : Permit.PENDING;
        }
        return deny(before, side != null && isFresh ? denials.explain(side, hasActed) : Denials.withoutDatabase(side));
    }

    private Permit grant(Permit before) {
        if (before.isDenied()) {
            log.info("This instance takes turns and changes{}", hasActed ? " again" : "");
        }
        hasActed = true;
        long epoch = expected.list().epoch();
        since = since == 0 ? epoch : since;
        return Permit.granted(epoch, since);
    }

    private static Permit deny(Permit before, String reason) {
        if (!reason.equals(before.reason())) {
            log.warn("{}", reason);
        }
        return Permit.denied(reason);
    }

    @Override
    public CompletionStage<Boolean> pingListed() {
        return pings.ping();
    }

    private CompletionStage<Boolean> pingAll() {
        Permit before = permit();
        CompletionStage<Boolean> all = CompletableFuture.completedStage(before.isGranted());
        if (before.isGranted()) {
            for (UUID id : others()) {
                all = all.thenCombine(member.ping(id), Boolean::logicalAnd);
            }
        }
        return all.thenApply(agree -> agree && permit().isGrantedSince(before.since()))
                .exceptionally(failure -> {
                    log.debug("An instance did not answer a ping", failure);
                    return false;
                });
    }

    private synchronized List<UUID> others() {
        return decision.view().entrySet().stream()
                .filter(each -> expected.ids().contains(each.getKey())
                        && !each.getValue().process().equals(self))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Answers the ping of a process. Epochs do not matter, because an outage can begin before all instances have read a join. */
    public boolean actsWith(UUID process) {
        var unused = permit();
        synchronized (this) {
            return isIntact() && Side.processes(decision.view()).contains(process);
        }
    }
}
