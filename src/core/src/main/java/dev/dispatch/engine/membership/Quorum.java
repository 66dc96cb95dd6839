package dev.dispatch.engine.membership;

import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.membership.Peers.Peer;
import dev.dispatch.engine.membership.Peers.Stance;
import dev.dispatch.engine.store.InstanceTable.Voters;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    static final long TERMS_PER_EPOCH = 1_000_000;

    /** Each heartbeat causes a step before this time is over, unless the database hangs. */
    private static final long IDLE_MILLIS = 1_500;

    private static final long RETRY_MILLIS = 50;

    /** How long calls wait for the database to decide, and how long the oldest member has to record a change. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** After such a pause of this process, another may have taken it for dead. A shorter one and a heartbeat fit into a watch. */
    private static final Duration FREEZE = DeathWatch.WATCH.minusMillis(2_500);

    private static final Logger log = LoggerFactory.getLogger(Quorum.class);

    private final UUID self;
    private final Peers peers;
    private final Heartbeat heartbeat;
    private final Denials denials;
    private final LongSupplier nanoTime;
    private final Runnable wake;
    private final Runnable beatNow;
    private final Electorate electorate = new Electorate();
    private final Retirement retirement = new Retirement();
    private final Reunion reunion = new Reunion();

    private volatile Mandate mandate = Mandate.PENDING;
    private volatile Map<UUID, Peer> members = Map.of();
    private volatile long observedAt;

    /** The highest term that this instance has proposed or heard of. */
    private long highest;

    /** Confirmed by a round; 0 from a loss until the next one. */
    private long term;

    private long doubtedAt;

    /** Only a heartbeat that begins after this time tells what has happened during a freeze. */
    private long wokeAt;

    /** Identifies the round or retirement that is under way; null if none is. */
    private @Nullable Object pending;

    /** Whether the others may not know yet that a proposal is written. Their saves fail until they do. */
    private boolean isUntold;

    private boolean wasGranted;

    /** Whether this instance has resigned without telling the others. */
    private boolean leavesSilently;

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
        wokeAt = observedAt - TimeUnit.DAYS.toNanos(1);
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
                    reunion.begin(now);
                    retirement.rejoins(highest);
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
            retirement.termEnded(highest);
            reunion.termEnded(holders());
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
        if (isLeftOut) {
            retirement.setApart();
        }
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
                members.values().stream()
                        .filter(this::counts)
                        .map(Peer::process)
                        .collect(Collectors.toSet()),
                isTogether && isReady(),
                electorate.hasResigned(self) && !leavesSilently,
                roll == null ? 0 : roll.seenAt(self));
    }

    /** Whether a round needs the answer of a member. */
    private boolean counts(Peer peer) {
        return (peer.holdsData() || electorate.mayVote(peer.process())) && !electorate.hasResigned(peer.process());
    }

    private boolean isReady() {
        // One that was left out must not hold up those that went on
        boolean awaitsOthers =
                electorate.isVoter(self) && reunion.awaitsOthers(electorate, together(), nanoTime.getAsLong());
        return !peers.isMerging() && !awaitsOthers && !mustRetire() && !electorate.hasResigned(self);
    }

    private boolean mustRetire() {
        return retirement.isDue() && !electorate.isVoter(self) && holders().contains(self);
    }

    /** Decides, or begins what is needed for that. Returns the longest pause until the next call, in milliseconds. */
    public synchronized long step() {
        observe();
        if (electorate.hasResigned(self)) {
            return IDLE_MILLIS;
        }
        Set<UUID> processes = members.values().stream().map(Peer::process).collect(Collectors.toSet());
        electorate.retain(processes);
        heartbeat.see(processes);
        Set<UUID> together = together();
        boolean isMajority = electorate.isMajority(together);
        noteWhetherApart(together, isMajority);
        Roll fresh = freshRoll();
        Voters next = fresh == null ? null : nextVoters(fresh, together);
        if (!isMajority) {
            denyUnlessDecidedSoon(together, next != null, fresh != null);
        } else if (next == null) {
            recordedAt = nanoTime.getAsLong();
        }
        if (pending instanceof Round round) {
            round.remind(nanoTime.getAsLong());
        } else if (pending == null
                && nanoTime.getAsLong() - retryAt >= 0
                && !peers.isMerging()
                && together.contains(self)) {
            begin(next, isMajority);
        }
        return term == 0 || next != null || isUntold || pending != null ? RETRY_MILLIS : IDLE_MILLIS;
    }

    private void noteWhetherApart(Set<UUID> together, boolean isMajority) {
        boolean isStranded = !electorate.hasVoter(together) && !peers.isMerging();
        retirement.strandedIn(isStranded ? electorate.voters().epoch() : 0);
        if (!isMajority && (isStranded || electorate.isVoter(self))) { // else a voter of this side sees to its rosters
            retirement.setApart();
        }
    }

    /** Whether the database was asked since the last freeze. The first attempt may fail only because its connection is gone. */
    private boolean isInformed() {
        return roll != null && roll.readAt() - wokeAt >= (roll.failure() == null ? 0 : PATIENCE.toNanos());
    }

    /** Null unless the database answers. */
    private @Nullable Roll freshRoll() {
        boolean isFresh = roll != null
                && roll.failure() == null
                && isInformed()
                && nanoTime.getAsLong() - roll.readAt() < Heartbeat.MAX_GAP.toNanos();
        return isFresh ? roll : null;
    }

    private void denyUnlessDecidedSoon(Set<UUID> together, boolean mayPropose, boolean isFresh) {
        boolean mayWin = (mayPropose
                        || electorate.isAtLeastHalf(together)
                        || electorate.missing(together).isEmpty())
                && nanoTime.getAsLong() - doubtedAt < PATIENCE.toNanos();
        if (isInformed() && !mayWin && (!mayPropose || (wasGranted && !mandate.isDenied()))) {
            deny(denials.explain(
                    electorate, together, !holders().isEmpty(), Objects.requireNonNull(roll), isFresh, wasGranted));
        }
    }

    /** Begins a retirement or a round, if one is needed. */
    private void begin(@Nullable Voters next, boolean isMajority) {
        // One proposal is enough, unless its instance lacks the database
        boolean proposes = next != null
                && (!isMajority
                        || holders().indexOf(self) == 0
                        || nanoTime.getAsLong() - recordedAt > PATIENCE.toNanos());
        if (mustRetire()) {
            pending = new Object();
            whenDone(pending, peers.retire(retirement.upTo()), retired -> retirement.done());
        } else if (proposes || (isMajority && isInformed() && (term == 0 || isUntold))) {
            round(proposes ? next : null);
        }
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

    /** Asks all members that count. If they are ready, it confirms a term, and has a proposal written. */
    private void round(@Nullable Voters proposal) {
        if (proposal != null) {
            electorate.propose(proposal);
        }
        highest = Math.max(highest, electorate.voters().epoch() * TERMS_PER_EPOCH);
        isUntold = false;
        Stance own = stance(true);
        List<UUID> others = members.entrySet().stream()
                .filter(member -> counts(member.getValue())
                        && !member.getValue().process().equals(self))
                .map(Map.Entry::getKey)
                .toList();
        Set<UUID> asked = new HashSet<>(own.counted());
        asked.add(self);
        Round round = new Round(peers, others, own, nanoTime.getAsLong());
        pending = round;
        whenDone(round, round.answers(), stances -> {
            stances.forEach(this::learn);
            // An instance that has rejoined meanwhile ends the wait of its companions, but has yet to merge its rosters
            boolean hasAskedAll = Stream.concat(Stream.of(stance(true)), stances.stream())
                    .flatMap(stance -> stance.counted().stream())
                    .allMatch(process -> asked.contains(process) || electorate.hasResigned(process));
            if (!round.equals(pending)
                    || !hasAskedAll
                    || !isReady()
                    || !stances.stream().allMatch(Stance::isReady)
                    || !electorate.voters().equals(own.voters())) {
                return;
            }
            if (term == 0 && highest == own.term() && electorate.isMajority(asked)) {
                term = highest;
                retirement.termBegan();
                reunion.termBegan();
                grant();
            }
            if (proposal != null) {
                heartbeat.propose(proposal);
                beatNow.run();
            }
        });
    }

    /** Runs an action if the stage succeeds, and nothing was lost meanwhile. */
    private <T> void whenDone(Object attempt, CompletionStage<T> stage, Consumer<T> action) {
        var unused = stage.whenCompleteAsync(
                (result, failure) -> {
                    synchronized (this) {
                        observe();
                        if (failure != null) {
                            log.debug("An instance did not answer; retrying", failure);
                        } else if (attempt.equals(pending)) {
                            action.accept(result);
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
                Mandate.State.GRANTED,
                term,
                highest,
                isRecorded ? electorate.voters().epoch() : 0,
                "");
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

    /**
     * Ends the mandate for good. The others then count without this instance; the stage completes when they know it. But one that has lost
     * its mandate counts until it is dead: its side may have acknowledged changes that the rest would go on without.
     */
    public synchronized CompletionStage<?> resign() {
        leavesSilently |= wasGranted && mandate.isDenied() && !electorate.hasResigned(self);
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
