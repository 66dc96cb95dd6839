package dev.dispatch.engine.quorum;

import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.quorum.Peers.Peer;
import dev.dispatch.engine.quorum.Peers.Stance;
import dev.dispatch.engine.store.InstanceTable.Voters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this instance may act. After the loss of a member it may not, until a round has shown who is still together: the list of
 * members shrinks one at a time, and proves nothing. More than half of the voters go on at once. Fewer must first replace the list in the
 * database, which takes half of the voters, or the death of all others. Each round ends with a term above all that a lost instance can have.
 *
 * <p>Never blocks. Thread-safe.
 */
public final class Quorum {
    /** The terms of an epoch follow those of the one before, however many losses that had. */
    private static final long TERMS_PER_EPOCH = 1_000_000;

    private static final long IDLE_MILLIS = 500;
    private static final long RETRY_MILLIS = 50;

    /** How long calls wait for the database to decide, and how long the oldest member has to record a change. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** After such a pause of this process, another may have taken it for dead. A shorter one and a heartbeat fit into a watch. */
    private static final Duration FREEZE = DeathWatch.WATCH.minusMillis(2_500);

    /** How long an instance that Hazelcast has reset for a merge waits for the others of its side. They rejoin one by one. */
    private static final Duration REUNION = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(Quorum.class);

    private final UUID self;
    private final Peers peers;
    private final Heartbeat heartbeat;
    private final Denials denials;
    private final LongSupplier nanoTime;
    private final Runnable wake;
    private final Runnable beatNow;
    private final Electorate electorate = new Electorate();

    private volatile Mandate mandate = Mandate.PENDING;
    private volatile Map<UUID, Peer> members = Map.of();
    private volatile long observedAt;

    /** The highest term that this instance has proposed or heard of. */
    private long highest;

    /** Confirmed by a round; 0 from a loss until the next one. */
    private long term;

    private long doubtedAt;

    /** The highest term before this instance last lost its own; 0 if it has one, or its rosters are retired. */
    private long lostTerm;

    /** The epoch in which this instance found no voter among the members; 0 if it finds one. */
    private long strandedIn;

    /** Whether others may have gone on without this instance since then. */
    private boolean wasApart;

    /** Only a heartbeat that begins after this time tells what has happened during a freeze. */
    private long wokeAt;

    private long resetAt;

    /** Those that held data at the end of the last term. */
    private List<UUID> companions = List.of();

    /** Identifies the round or retirement that is under way; null if none is. */
    private @Nullable Object pending;

    /** Whether the others may not know yet that a proposal is written. Their saves fail until they do. */
    private boolean isUntold;

    private boolean wasGranted;
    private long retryAt;
    private long recordedAt;

    /** The last one that was observed. A later one may have voters that the electorate does not know yet. */
    private @Nullable Roll roll;

    /**
     * Creates an instance that may not act yet.
     *
     * @param isDiscovered whether instances find each other by the database, for the advice in messages
     * @param wake has {@link #step} called soon
     * @param beatNow has {@link Heartbeat#beat} called soon
     */
    public Quorum(
            Peers peers,
            Heartbeat heartbeat,
            boolean isDiscovered,
            LongSupplier nanoTime,
            Runnable wake,
            Runnable beatNow) {
        this.self = heartbeat.self.process();
        this.peers = peers;
        this.heartbeat = heartbeat;
        this.denials = new Denials(self, isDiscovered);
        this.nanoTime = nanoTime;
        this.wake = wake;
        this.beatNow = beatNow;
        observedAt = doubtedAt = retryAt = recordedAt = nanoTime.getAsLong();
        wokeAt = resetAt = observedAt - TimeUnit.DAYS.toNanos(1);
    }

    /** Knows of each member that was lost before the call. */
    @SuppressWarnings("ReferenceEquality") // as Peers.members says
    public Mandate mandate() {
        if (peers.members() != members || nanoTime.getAsLong() - observedAt > FREEZE.toNanos()) {
            observe();
            wake.run();
        }
        return mandate;
    }

    /** Notices losses, freezes, and what the last heartbeat has read. */
    private synchronized void observe() {
        long now = nanoTime.getAsLong();
        Map<UUID, Peer> present = peers.members();
        members.forEach((id, peer) -> {
            // An instance that has resigned may still have had a backup
            if (!present.containsKey(id) && (peer.holdsData() || !electorate.hasResigned(peer.process()))) {
                doubt();
                if (peer.process().equals(self)) {
                    resetAt = now;
                    lostTerm = Math.min(lostTerm, highest); // the other side's rosters are not this one's to retire
                }
            }
        });
        if (now - observedAt > FREEZE.toNanos()) {
            doubt();
            wokeAt = now;
            beatNow.run();
        }
        // Only now, as other threads then rely on the mandate
        members = present;
        observedAt = now;
        Roll before = roll;
        roll = heartbeat.roll();
        if (roll != null && roll.failure() == null && !roll.equals(before)) {
            learn(roll.voters(), true, List.of());
        }
    }

    private void doubt() {
        if (term != 0) {
            lostTerm = highest;
            companions = holders();
            doubtedAt = nanoTime.getAsLong();
        }
        term = 0;
        highest++;
        pending = null;
        retryAt = nanoTime.getAsLong();
        mandate = mandate.isDenied() ? mandate : Mandate.PENDING;
    }

    private void learn(Voters voters, boolean isFromDatabase, List<Voters> proposals) {
        boolean wasVoter = electorate.isVoter(self);
        boolean wasProposed = electorate.proposals().contains(voters);
        electorate.learn(voters, isFromDatabase);
        isUntold |= wasProposed && isFromDatabase;
        proposals.forEach(electorate::propose);
        heartbeat.remember(electorate.voters());
        // A proposal that this instance was asked about records its drain, which may be over by now
        boolean isLeftOut = wasVoter
                && !wasProposed
                && !electorate.isVoter(self)
                && holders().contains(self);
        if (isLeftOut || (term != 0 && !electorate.isMajority(together()))) {
            doubt();
        }
        wasApart |= isLeftOut;
        if (term != 0) {
            grant();
        }
    }

    private void learn(Stance other) {
        if (other.hasResigned()) {
            electorate.resign(other.process());
        }
        highest = Math.max(highest, other.term());
        learn(other.voters(), false, other.proposals());
    }

    /** Answers the question of another instance, and learns what that one knows. */
    public synchronized Stance answer(Stance other) {
        observe();
        learn(other);
        wake.run();
        return stance(together().contains(other.process()));
    }

    private Stance stance(boolean isTogether) {
        return new Stance(
                self,
                highest,
                electorate.voters(),
                electorate.proposals(),
                isTogether && isReady(),
                electorate.hasResigned(self),
                roll == null ? 0 : roll.seenAt(self));
    }

    private boolean isReady() {
        // A reset drops all backups, so an instance that is still on its way has the only copies of its rosters
        Set<UUID> together = together();
        boolean awaitsOthers = nanoTime.getAsLong() - resetAt < REUNION.toNanos()
                && electorate.isVoter(self) // one that was left out must not hold up those that went on
                && !(electorate.missing(together).isEmpty() && together.containsAll(companions));
        return !peers.isMerging() && !awaitsOthers && !mustRetire() && !electorate.hasResigned(self);
    }

    /** The rosters of an instance that was left out lack what the others have done. The store has that, even if they have ended. */
    private boolean mustRetire() {
        return wasApart
                && lostTerm != 0
                && !electorate.isVoter(self)
                && holders().contains(self);
    }

    /** Decides, or begins what is needed for that. Returns the longest pause until the next call, in milliseconds. */
    public synchronized long step() {
        observe();
        if (electorate.hasResigned(self)) {
            return IDLE_MILLIS;
        }
        long now = nanoTime.getAsLong();
        electorate.retain(members.values().stream().map(Peer::process).collect(Collectors.toSet()));
        Set<UUID> together = together();
        boolean isMajority = electorate.isMajority(together);
        boolean isStranded = !electorate.hasVoter(together) && !peers.isMerging();
        long epoch = !isStranded ? 0 : electorate.voters().epoch();
        if (epoch > strandedIn) {
            // An instance can hold copies although it has never had a term
            lostTerm = (epoch + 1) * TERMS_PER_EPOCH - 1;
        }
        strandedIn = epoch;
        // After a freeze, the first attempt may fail only because its connection is gone
        boolean isInformed =
                roll != null && roll.readAt() - wokeAt >= (roll.failure() == null ? 0 : PATIENCE.toNanos());
        Roll fresh = isInformed
                        && roll != null
                        && roll.failure() == null
                        && now - roll.readAt() < Heartbeat.MAX_GAP.toNanos()
                ? roll
                : null;
        Voters next = fresh == null ? null : nextVoters(fresh, together);
        if (isMajority && next == null) {
            recordedAt = now;
        }
        if (!isMajority) {
            wasApart |= isStranded || electorate.isVoter(self); // else a voter of this side sees to its rosters
            boolean mayWin = (next != null
                            || electorate.isAtLeastHalf(together)
                            || electorate.missing(together).isEmpty())
                    && now - doubtedAt < PATIENCE.toNanos();
            if (isInformed && !mayWin && (next == null || (wasGranted && !mandate.isDenied()))) {
                deny(denials.explain(
                        electorate,
                        together,
                        !holders().isEmpty(),
                        Objects.requireNonNull(roll),
                        fresh != null,
                        wasGranted));
            }
        }
        // One proposal is enough, unless its instance lacks the database
        boolean proposes =
                next != null && (!isMajority || holders().indexOf(self) == 0 || now - recordedAt > PATIENCE.toNanos());
        if (pending == null && now - retryAt >= 0 && !peers.isMerging() && together.contains(self)) {
            if (mustRetire()) {
                retire();
            } else if (proposes || (isMajority && isInformed && (term == 0 || isUntold))) {
                round(proposes ? next : null);
            }
        }
        return term == 0 || next != null ? RETRY_MILLIS : IDLE_MILLIS;
    }

    /** The list that this instance may and should write; null if there is none. */
    private @Nullable Voters nextVoters(Roll roll, Set<UUID> together) {
        boolean hasVoter = electorate.hasVoter(together);
        if (roll.voters().epoch() != electorate.voters().epoch()
                || !(electorate.isAtLeastHalf(together)
                        || electorate.missing(together).stream().allMatch(roll::isDead))
                || (!hasVoter && !roll.rivals().isEmpty())) {
            return null;
        }
        // A new voter could win a tie, so it must have its copies first
        boolean admits = !hasVoter || holders().stream().allMatch(electorate::isVoter) || peers.isReplicated();
        Set<UUID> wanted = holders().stream()
                .filter(process -> electorate.isVoter(process) || (admits && !roll.isDead(process)))
                .collect(Collectors.toUnmodifiableSet());
        boolean isRecorded = wanted.equals(electorate.voters().processes())
                && electorate.proposals().isEmpty();
        return wanted.isEmpty() || isRecorded
                ? null
                : new Voters(electorate.voters().epoch() + 1, wanted);
    }

    /** Asks all that vote or hold data. If they are ready, it confirms a term, and has a proposal written. */
    private void round(@Nullable Voters proposal) {
        if (proposal != null) {
            electorate.propose(proposal);
        }
        highest = Math.max(highest, electorate.voters().epoch() * TERMS_PER_EPOCH);
        isUntold = false;
        Stance own = stance(true);
        Set<UUID> asked = new HashSet<>(Set.of(self));
        List<CompletableFuture<Stance>> answers = new ArrayList<>();
        Object round = new Object();
        pending = round;
        members.forEach((id, peer) -> {
            boolean counts =
                    (peer.holdsData() || electorate.mayVote(peer.process())) && !electorate.hasResigned(peer.process());
            if (counts && asked.add(peer.process())) {
                answers.add(peers.ask(id, own).toCompletableFuture());
            }
        });
        whenDone(round, CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new)), () -> {
            List<Stance> stances = answers.stream().map(CompletableFuture::join).toList();
            stances.forEach(this::learn);
            if (!round.equals(pending)
                    || !isReady()
                    || !stances.stream().allMatch(Stance::isReady)
                    || !electorate.voters().equals(own.voters())) {
                return;
            }
            if (term == 0 && highest == own.term() && electorate.isMajority(asked)) {
                term = highest;
                lostTerm = 0;
                wasApart = false;
                resetAt -= REUNION.toNanos(); // the reunion is over
                grant();
            }
            if (proposal != null) {
                heartbeat.propose(proposal);
                beatNow.run();
            }
        });
    }

    private void retire() {
        pending = new Object();
        whenDone(pending, peers.retire(lostTerm), () -> lostTerm = 0);
    }

    /** Runs an action if the stage succeeds, and nothing was lost meanwhile. */
    private void whenDone(Object attempt, CompletionStage<?> stage, Runnable action) {
        var unused = stage.whenCompleteAsync(
                (result, failure) -> {
                    synchronized (this) {
                        observe();
                        if (failure != null) {
                            log.debug("An instance did not answer; retrying", failure);
                        } else if (attempt.equals(pending)) {
                            action.run();
                        }
                        if (attempt.equals(pending)) {
                            pending = null;
                            retryAt = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
                        }
                    }
                    wake.run();
                },
                Runnable::run);
    }

    private void grant() {
        if (mandate.isDenied()) {
            log.info("This instance takes turns and changes{}", wasGranted ? " again" : "");
        }
        wasGranted = true;
        // The loss of an instance that is no voter changes no epoch, so nothing would fence its saves
        boolean isRecorded = electorate.missing(together()).isEmpty()
                && (electorate.isVoter(self) || !holders().contains(self));
        mandate = new Mandate(
                Mandate.State.GRANTED, term, isRecorded ? electorate.voters().epoch() : 0, "");
    }

    private void deny(String reason) {
        if (!reason.equals(mandate.reason())) {
            log.warn("{}", reason);
        }
        mandate = Mandate.denied(reason);
    }

    /** Whether other instances hold data, but none of them votes yet. They would retire their rosters if this one resigned now. */
    synchronized boolean lacksSuccessor() {
        List<UUID> others =
                holders().stream().filter(process -> !process.equals(self)).toList();
        return mandate.isGranted() && !others.isEmpty() && others.stream().noneMatch(electorate::isVoter);
    }

    /** Ends the mandate for good. The others then count without this instance; the stage completes when they know it. */
    public synchronized CompletionStage<?> resign() {
        electorate.resign(self);
        doubt();
        mandate = Mandate.denied("This instance has left its cluster");
        return CompletableFuture.allOf(members.entrySet().stream()
                .filter(member -> !member.getValue().process().equals(self))
                .map(member -> peers.ask(member.getKey(), stance(false)).toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    /** The processes of the members, which may be out of reach. */
    private Set<UUID> together() {
        return members.values().stream()
                .map(Peer::process)
                .filter(process -> !electorate.hasResigned(process))
                .collect(Collectors.toSet());
    }

    /** Those of them that hold data, the oldest first. */
    private List<UUID> holders() {
        return members.values().stream()
                .filter(peer -> peer.holdsData() && !electorate.hasResigned(peer.process()))
                .map(Peer::process)
                .toList();
    }
}
