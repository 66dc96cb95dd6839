package dev.dispatch.engine.model;

import dev.dispatch.engine.model.roster.WorkerSnapshot;
import dev.dispatch.engine.model.value.MailSnapshot;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.model.value.WorkerEntry.Attempt;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The state of all parts of a {@link WorkerRoster}. It is sent to a new replica together with the
 * {@link RosterSnapshot}. A map travels as two arrays, first its keys and then its values.
 *
 * @param entries one for each slot
 * @param deferred the bits of {@link EntryColumns#deferred}
 * @param saves null without a store
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record WorkerRosterSnapshot(
        WorkerEntry[] entries,
        long[] deferred,
        SaveLog.@Nullable Snapshot saves,
        boolean isInMinority,
        long clockOffset,
        long latestTime,
        long recordsUntil,
        long recoveredAt,
        String[] tracedNames,
        String[] traces,
        String[] orphanNames,
        Attempt[] orphans,
        List<UUID> stopping,
        boolean isMerged,
        long lastPositionAtCrash,
        Set<String> blockedByCalls,
        long lastHandOutAt,
        UUID homeMember,
        UUID[] processes,
        long[] latestTokens,
        List<WorkerSnapshot> recentlyEnded,
        int[] activity,
        MailSnapshot mail) {}
