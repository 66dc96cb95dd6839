package dev.dispatch.center.simulation;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.registry.PlannedTermination;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.center.superhero.roster.WriteBehindLog.ChangeColumns;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.RosterSnapshot;
import dev.dispatch.grid.roster.RosterSnapshot.TombstoneColumns;
import java.util.AbstractMap;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One center's copy of one partition: a roster, planned terminations, and the version as Hazelcast counts it. */
final class Replica {
    private static final RosterSnapshot EMPTY = new HeroRoster().snapshot();

    final int partition;
    final Map<UUID, PlannedTermination> plans = new TreeMap<>();

    @Nullable
    HeroRoster roster;

    /** Number of the last change. */
    long version;

    /** Whether it has all changes up to its version. */
    boolean complete;

    private @Nullable RosterSnapshot snapshot;

    Replica(int partition) {
        this.partition = partition;
    }

    Replica copy() {
        Replica copy = new Replica(partition);
        copy.plans.putAll(plans);
        copy.roster = roster == null ? null : HeroRoster.of(roster.snapshot(), roster.extras());
        copy.version = version;
        copy.complete = true;
        return copy;
    }

    HeroRoster roster() {
        return Objects.requireNonNullElseGet(roster, () -> new HeroRoster());
    }

    /** The roster before the next change. Not to be modified. */
    RosterSnapshot snapshot() {
        if (snapshot == null) {
            snapshot = roster == null ? EMPTY : roster.snapshot();
        }
        return snapshot;
    }

    HeroRoster.Extras extras() {
        return (roster == null ? new HeroRoster() : roster).extras();
    }

    void changed() {
        snapshot = null;
    }

    /** The entry of the map of rosters. */
    Map.Entry<Integer, @Nullable Roster> rosterEntry() {
        return new AbstractMap.SimpleEntry<>(partition, roster) {
            private static final long serialVersionUID = 1;

            @Override
            public @Nullable Roster setValue(@Nullable Roster value) {
                roster = (HeroRoster) value;
                return super.setValue(value);
            }
        };
    }

    /** The entry of the map of planned terminations. */
    Map.Entry<UUID, @Nullable PlannedTermination> planEntry(UUID id) {
        return new AbstractMap.SimpleEntry<>(id, plans.get(id)) {
            private static final long serialVersionUID = 1;

            @Override
            public @Nullable PlannedTermination setValue(@Nullable PlannedTermination value) {
                if (value != null) {
                    plans.put(id, value);
                }
                return super.setValue(value);
            }
        };
    }

    /** Equal for equal contents, whatever their order. */
    long digest() {
        ChangeColumns changes = extras().changes();
        int unsaved = changes == null
                ? 0
                : Objects.hash(
                        Arrays.hashCode(changes.names()),
                        changes.ends(),
                        changes.first(),
                        changes.end(),
                        changes.missingUntil(),
                        changes.overflowed());
        return 31 * (31 * digest(snapshot(), roster().extras()) + plans.hashCode()) + unsaved;
    }

    /** The same without what is not saved yet. */
    static long digest(RosterSnapshot roster, HeroRoster.Extras extras) {
        int width = Superhero.WIDTH;
        long heroes = digest(
                roster.names().length,
                i -> Objects.hash(
                        roster.names()[i],
                        roster.turns()[i],
                        extras.enlistedInEpoch()[i],
                        roster.nextTurnAt()[i],
                        roster.enlistedAt()[i],
                        Arrays.hashCode(Arrays.copyOfRange(extras.states(), i * width, (i + 1) * width))));
        long commands = digest(
                roster.answers().length,
                i -> Objects.hash(roster.commands().get(i), roster.commandsAt()[i], roster.answers()[i]));
        return Objects.hash(
                heroes,
                commands,
                digest(roster.terminated()),
                digest(extras.fallen()),
                extras.epoch(),
                extras.placements());
    }

    private static long digest(TombstoneColumns ends) {
        return digest(
                ends.names().length,
                i -> Objects.hash(ends.names()[i], ends.at()[i], ends.enlistedAt()[i], ends.turns()[i]));
    }

    /** A digest of rows in any order. */
    private static long digest(int rows, IntUnaryOperator hash) {
        return IntStream.range(0, rows)
                .map(hash)
                .mapToLong(row -> new SplittableRandom(row).nextLong()) // else columns could be swapped between rows
                .sum();
    }

    @Override
    public String toString() {
        return "version %d%s, epoch %d, heroes %s, terminated %s, fallen %s"
                .formatted(
                        version,
                        complete ? "" : " (incomplete)",
                        extras().epoch(),
                        roster().living(),
                        Arrays.toString(snapshot().terminated().names()),
                        Arrays.toString(roster().extras().fallen().names()));
    }
}
