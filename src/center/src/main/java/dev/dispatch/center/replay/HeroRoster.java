package dev.dispatch.center.replay;

import dev.dispatch.engine.roster.MembershipView;
import dev.dispatch.engine.roster.Placement;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.RosterSnapshot;
import dev.dispatch.engine.roster.RosterSnapshot.TombstoneColumns;
import dev.dispatch.engine.roster.Tombstone;
import dev.dispatch.engine.roster.Tombstones;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A roster whose turns are a pure function of its {@link Kind}: the owner and its backups take each turn themselves. */
public final class HeroRoster extends Roster {
    private static final long RETRY_MILLIS = 1_000;

    private final HeroColumns heroes;

    /** What a copy has besides its {@link RosterSnapshot}. */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    public record Extras(int[] states, TombstoneColumns fallen) {}

    public HeroRoster(StateType<?> states) {
        this(new HeroColumns(states));
    }

    private HeroRoster(HeroColumns heroes) {
        super(heroes, Tombstones.named());
        this.heroes = heroes;
    }

    /** See {@link #enableWriteBehind}. */
    public static HeroRoster stored(StateType<?> states, long position) {
        HeroRoster roster = new HeroRoster(states);
        roster.enableWriteBehind(position);
        return roster;
    }

    /** Restores a copy, whose arrays become part of the roster. */
    public static HeroRoster of(StateType<?> states, RosterSnapshot snapshot, Extras extras) {
        HeroRoster roster = new HeroRoster(states);
        roster.load(snapshot);
        roster.load(Tombstone.Cause.FALLEN, extras.fallen());
        roster.heroes.loadStates(extras.states());
        return roster;
    }

    public Extras extras() {
        return new Extras(
                Arrays.copyOf(heroes.states, size() * heroes.type.width()), tombstoneColumns(Tombstone.Cause.FALLEN));
    }

    @Override
    protected Roster mergedWith(Roster other) {
        HeroRoster merged = new HeroRoster(heroes.type);
        merged.mergeSides(this, other);
        return merged;
    }

    /** Enlists heroes whose name is free, and returns how many. A repeated command changes nothing and returns the same. */
    public int enlist(UUID command, List<String> names, long now, Kind<?> kind) {
        return enlistAbsent(command, names, now, kind::newcomer);
    }

    /** Takes all turns that are due at {@code until}, and then moves all deadlines by {@code shiftMillis}. */
    public void replay(long until, long shiftMillis, Kind<?> kind) {
        RosterBeat<?> beat = new RosterBeat<>(kind);
        long next;
        do {
            next = beat.run(this, heroes, until);
        } while (next <= until);
        for (int slot = 0; slot < size(); slot++) {
            heroes.nextTurnAt[slot] += shiftMillis;
        }
    }

    /**
     * Takes the due turns, at most one for each hero. A hero with several overdue turns takes the next one in the next
     * beat.
     *
     * <p>If the beat comes from a new center, the roster moves there. That needs {@code members}; without them, the
     * beat does nothing. A center sends them until one of its beats is answered, and again when it finds that it is
     * not the home.
     *
     * <p>An exception ends the beat and becomes part of the report, so that one roster does not fail the beats of the
     * others. All replicas stop at the same turn. The due turns are retried a second later.
     *
     * @param here the center that sends the beat and owns the roster; {@code since} is the time of the beat
     * @param members determines the reason for a move; null if the roster is expected to be at home
     */
    public TurnReport takeTurns(Placement here, @Nullable MembershipView members, Kind<?> kind) {
        RosterBeat<?> beat = new RosterBeat<>(kind);
        try {
            return takeTurns(beat, here, members);
        } catch (OutOfMemoryError e) {
            throw e; // ends this member
        } catch (RuntimeException | Error e) {
            beat.fail(e);
            return beat.report(size(), here.since().toEpochMilli() + RETRY_MILLIS, null);
        }
    }

    private TurnReport takeTurns(RosterBeat<?> beat, Placement here, @Nullable MembershipView members) {
        boolean moves = !isAt(here.centerId());
        if (moves && !placements().isEmpty() && members == null) {
            return beat.report(size(), nextDueAt(), null);
        }
        boolean hadWorkers = size() > 0;
        long now = here.since().toEpochMilli();
        expire(now);
        long next = beat.run(this, heroes, now);
        Placement previous = moves ? moveTo(here, members) : null;
        return beat.report(size(), size() > 0 ? next : nextDueAt(), hadWorkers ? previous : null);
    }
}
