package dev.dispatch.center.superhero.registry;

import static dev.dispatch.grid.member.RecordCodec.recordType;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.center.superhero.roster.TurnReport;
import dev.dispatch.center.superhero.roster.TurnReport.Lateness;
import dev.dispatch.center.superhero.roster.UnsavedChanges;
import dev.dispatch.center.superhero.roster.WriteBehindLog;
import dev.dispatch.grid.member.CompactType;
import dev.dispatch.grid.registry.ProtocolTypes;
import dev.dispatch.grid.roster.MembershipView;
import java.util.List;
import java.util.Objects;

/** The Compact types of what is sent to rosters of heroes and to planned terminations, and of the answers. */
final class HeroProtocol {
    public static List<CompactType<?>> types() {
        var takeTurns = recordType("dispatch.take-turns", HeroCommand.TakeTurns.class);
        return ProtocolTypes.with(
                ProtocolTypes.roster(new HeroRoster(), HeroRoster.Extras.class, HeroRoster::extras, HeroRoster::of),
                recordType("dispatch.state", Superhero.class),
                recordType("dispatch.kind", TurnRules.class),
                recordType("dispatch.mark-saved", HeroCommand.MarkSaved.class),
                recordType("dispatch.change-columns", WriteBehindLog.ChangeColumns.class),
                recordType("dispatch.find-unsaved", HeroCommand.FindUnsaved.class),
                recordType("dispatch.unsaved-changes", UnsavedChanges.class),
                recordType("dispatch.find-position", HeroCommand.FindPosition.class),
                recordType("dispatch.is-saved", HeroCommand.IsSaved.class),
                takeTurns,
                new CompactType<>(
                        "dispatch.beat",
                        new HeroCommand.Beat(takeTurns.specimen()),
                        in -> new HeroCommand.Beat(Objects.requireNonNull(in.readCompact("command"))),
                        (out, beat) -> out.writeCompact("command", beat.command())),
                recordType("dispatch.membership-view", MembershipView.class),
                recordType("dispatch.turn-report", TurnReport.class),
                recordType("dispatch.lateness", Lateness.class),
                recordType("dispatch.enlist", HeroCommand.Enlist.class),
                recordType("dispatch.enlist-one", HeroCommand.EnlistOne.class),
                recordType("dispatch.renew-batch", HeroCommand.RenewBatch.class),
                recordType("dispatch.planned-termination", PlannedTermination.class),
                recordType("dispatch.decide-termination", PlannedTermination.DecideTermination.class),
                recordType("dispatch.merge-termination", PlannedTermination.MergeTermination.class));
    }

    private HeroProtocol() {}
}
