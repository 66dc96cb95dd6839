package dev.dispatch.center.simulation;

import java.util.EnumSet;
import java.util.Set;

/** A fault that is planted between the simulator and the real rosters, to test the simulator. */
enum Fault {
    EPOCH_SKIPPED("A move of the home does not count in the epoch"),
    RETRY_WITH_NEW_ID("Each attempt of a command has a new id"),
    BACKUP_SKIPS_BEAT("A backup counts a beat, but does not replay it"),
    EARLIER_INCARNATION_WINS("A merge prefers the earlier of two namesakes"),
    FEWER_TURNS_WIN("A merge prefers the state with fewer turns"),
    MERGE_REVIVES_FALLEN("A merge ignores the tombstones of the fallen"),
    STALE_BEAT_ACCEPTED("A beat of a previous owner moves the home back"),
    HOME_NEVER_MOVES("A new owner sends beats in the name of the previous one"),
    UNDO_IGNORED("An undo is answered, but not stored"),
    PLAN_WITHOUT_LIMIT("A planned termination includes heroes that enlist later"),
    ACKNOWLEDGED_BEFORE_BACKUP("A command is acknowledged before its backups have it"),
    CLUSTER_TIME_STEPS("Hazelcast's time follows the wall clock of the oldest center"),
    THAWED_CENTER_ACTS("A center that was frozen takes turns at once"),
    TURN_COUNTED_TWICE("The report of a beat counts one turn twice"),
    PROMOTED_EMPTY("A backup that is promoted begins with an empty roster"),
    CHANGES_LOST_BY_NEW_OWNER("A backup that is promoted does not know what is not saved yet"),
    STORE_IGNORES_INCARNATIONS("The state of an earlier hero replaces the row of a later one of its name"),
    STORE_REVIVES_ENDED("A late state of a hero replaces the row of its end"),
    MARKED_BEFORE_SAVED("Changes are marked as saved before they are");

    private static final Set<Fault> OF_STORE = EnumSet.range(CHANGES_LOST_BY_NEW_OWNER, MARKED_BEFORE_SAVED);

    private final String meaning;

    Fault(String meaning) {
        this.meaning = meaning;
    }

    String meaning() {
        return meaning;
    }

    /** Whether only a cluster with a store can have it. */
    boolean isOfStore() {
        return OF_STORE.contains(this);
    }
}
