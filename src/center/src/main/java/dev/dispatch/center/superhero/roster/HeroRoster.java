package dev.dispatch.center.superhero.roster;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.roster.MembershipView;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.RosterSnapshot;
import dev.dispatch.grid.roster.RosterSnapshot.TombstoneColumns;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.Tombstones;
import dev.dispatch.grid.roster.WorkerLookupResult;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The heroes of one partition, with the deadlines of their turns.
 *
 * <p>A roster is one entry of a Hazelcast map, so one center owns it and others keep backups. No thread or timer
 * belongs to a hero: its deadline is only a number in this roster. When the owner is lost, a backup becomes the owner,
 * finds the overdue turns, and takes them. That is why a hero keeps its state when it moves.
 *
 * <p>The owner and the backups execute the same commands, and send no states. So each method that changes a roster must
 * give the same result on every replica: the time and the rules come as arguments. Only the partition's thread may call
 * these methods.
 *
 * <p>The <em>home</em> of a roster is the center that took its last turns. After a failover, the home differs from the
 * owner until the new owner's first beat. The roster notices by this difference that it has moved.
 */
public final class HeroRoster extends Roster {
    private static final long RETRY_MILLIS = 1_000;

    private final HeroColumns heroes;

    /** The changes that the store does not have yet; null if the cluster has no store. */
    private @Nullable WriteBehindLog changes;

    public HeroRoster() {
        this(new HeroColumns());
    }

    private HeroRoster(HeroColumns heroes) {
        super(heroes, new Tombstones(NamedTombstoneTable::new));
        this.heroes = heroes;
    }

    /**
     * Creates a roster that records its changes for the store.
     *
     * @param position the number of its first change; must be higher than any position of an earlier roster of the same
     *     heroes
     */
    public static HeroRoster stored(long position) {
        HeroRoster roster = new HeroRoster();
        roster.changes = new WriteBehindLog(position);
        return roster;
    }

    /**
     * Enlists the heroes whose names are free, and returns how many. Idempotent: a repeated command returns the same
     * count.
     */
    public int enlist(UUID command, List<String> names, long now, TurnRules rules) {
        return enlistAbsent(command, names, now, rules::newcomer);
    }

    /**
     * Takes the due turns, at most one for each hero. A hero with several overdue turns takes the next one in the next
     * beat.
     *
     * <p>If the beat comes from another center than the home, the roster records a move to that center. It needs
     * {@code members} to tell why it has moved, and does nothing without them. A center sends them until one of its
     * beats is answered, and again when it finds that it is not the home.
     *
     * <p>An exception ends the beat and becomes part of the report, so that one roster does not fail the beats of the
     * others. All replicas stop at the same turn. The due turns are retried a second later.
     *
     * @param here the center that sends the beat and owns the roster; {@code since} is the time of the beat
     * @param members the centers of the cluster; null if the sender expects to be the home
     */
    public TurnReport takeTurns(Placement here, @Nullable MembershipView members, TurnRules rules) {
        RosterBeat beat = new RosterBeat(rules);
        try {
            return takeTurns(beat, here, members);
        } catch (OutOfMemoryError e) {
            throw e; // ends this member
        } catch (RuntimeException | Error e) {
            beat.fail(e);
            return beat.report(size(), here.since().toEpochMilli() + RETRY_MILLIS, null);
        }
    }

    private TurnReport takeTurns(RosterBeat beat, Placement here, @Nullable MembershipView members) {
        boolean moves = !isAt(here.centerId());
        if (moves && !placements().isEmpty() && members == null) {
            return beat.report(size(), nextDueAt(), null);
        }
        boolean hadHeroes = size() > 0;
        long now = here.since().toEpochMilli();
        expire(now);
        long next = beat.run(this, heroes, now);
        Placement previous = moves ? heroes.placements.moveTo(here, members) : null;
        return beat.report(size(), size() > 0 ? next : nextDueAt(), hadHeroes ? previous : null);
    }

    /** Looks up a hero or its tombstone, with the centers at which the hero has lived. */
    @Override
    public WorkerLookupResult lookUp(String name) {
        WorkerLookupResult found = super.lookUp(name);
        if (found.worker() != null) {
            return new WorkerLookupResult(found.worker(), null, heroes.placements.of(found.worker()));
        }
        return found.tombstone() == null
                ? found
                : new WorkerLookupResult(null, found.tombstone(), heroes.placements.of(found.tombstone()));
    }

    /** Remembers these commands for as long as if they were executed now, and returns the sum of their answers. */
    public int renew(List<UUID> commands, long now) {
        onCommand(now);
        return commands.stream().mapToInt(processedCommands()::renew).sum();
    }

    /** Whether this member is the home of the roster. */
    boolean isAt(UUID member) {
        return heroes.placements.isAt(member);
    }

    @Override
    public boolean isServedBy(UUID member) {
        return isAt(member);
    }

    /** How often the roster has moved. */
    public int epoch() {
        return heroes.placements.epoch();
    }

    /** The recent placements, the oldest first; empty until the roster has a home. */
    public List<Placement> placements() {
        return heroes.placements.all();
    }

    @Override
    protected void recordEnlistment(String name) {
        if (changes != null) {
            changes.add(name, null, size());
        }
    }

    @Override
    protected void recordEnd(WorkerSnapshot ended) {
        if (changes != null) {
            changes.add(ended.name(), ended, size());
        }
    }

    /** The changes that are not saved in the store yet, at most {@code limit} of them; none without a store. */
    public UnsavedChanges unsaved(int limit) {
        return changes == null ? UnsavedChanges.NONE : changes.first(limit, this::findAsStored);
    }

    /** The position after the last change; 0 without a store. Positions count the changes that the store needs. */
    public long position() {
        return changes == null ? 0 : changes.end();
    }

    /** Whether all changes before a position are saved; false without a store. */
    public boolean isSaved(long position) {
        return changes != null && changes.isSaved(position);
    }

    /**
     * Records that the store has all changes before a position. Does nothing and returns false if {@code home} is no
     * longer the home, because a former home may have seen other changes at the same positions.
     *
     * @param all whether all heroes of the roster were saved, and not only the changed ones
     */
    public boolean markSaved(UUID home, long position, boolean all) {
        if (changes == null || !isAt(home)) {
            return false;
        }
        changes.markSaved(position, all);
        return true;
    }

    /** Records that the store has rejected a hero among the changes before a position. */
    public void markRejected(long position) {
        Objects.requireNonNull(changes).markRejected(position);
    }

    /**
     * Brings heroes that were loaded from the store up to date. Takes all turns that were due by {@code until}, and
     * then moves all deadlines by {@code shiftMillis}.
     */
    public void replay(long until, long shiftMillis, TurnRules rules) {
        RosterBeat beat = new RosterBeat(rules);
        long next;
        do {
            next = beat.run(this, heroes, until);
        } while (next <= until);
        for (int slot = 0; slot < size(); slot++) {
            heroes.nextTurnAt[slot] += shiftMillis;
        }
    }

    /** The data that a copy of this roster needs besides the {@link RosterSnapshot} that all rosters have. */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    public record Extras(
            int[] states,
            TombstoneColumns fallen,
            int epoch,
            List<Placement> placements,
            int[] enlistedInEpoch,
            WriteBehindLog.@Nullable ChangeColumns changes) {}

    public Extras extras() {
        return new Extras(
                Arrays.copyOf(heroes.states, size() * Superhero.WIDTH),
                tombstoneColumns(Tombstone.Cause.FALLEN),
                epoch(),
                placements(),
                Arrays.copyOf(heroes.enlistedInEpoch, size()),
                changes == null ? null : changes.columns());
    }

    /** Restores a roster from a copy that another center has sent. The arrays of the copy become part of the roster. */
    public static HeroRoster of(RosterSnapshot snapshot, Extras extras) {
        HeroRoster roster = new HeroRoster();
        roster.load(snapshot);
        roster.load(Tombstone.Cause.FALLEN, extras.fallen());
        roster.heroes.loadStates(extras.states());
        roster.heroes.enlistedInEpoch = extras.enlistedInEpoch();
        roster.heroes.placements.load(extras.epoch(), extras.placements());
        roster.changes = WriteBehindLog.of(extras.changes());
        return roster;
    }

    /** Merges the two versions of a roster after a split brain. */
    @Override
    protected Roster mergedWith(Roster roster) {
        HeroRoster other = (HeroRoster) roster;
        HeroRoster merged = new HeroRoster();
        merged.mergeSides(this, other);
        // The side that has moved more often decides only where the roster lives
        PlacementHistory latest = PlacementHistory.latest(heroes.placements, other.heroes.placements);
        merged.heroes.placements.load(latest.epoch(), latest.all());
        merged.changes = WriteBehindLog.merge(changes, other.changes);
        return merged;
    }
}
