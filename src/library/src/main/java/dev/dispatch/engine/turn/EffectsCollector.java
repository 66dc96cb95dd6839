package dev.dispatch.engine.turn;

import dev.dispatch.engine.model.mailbox.UsedKey;
import dev.dispatch.engine.model.value.FollowUp;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.OutboxRow;
import dev.dispatch.engine.model.value.TurnEffects;
import dev.dispatch.engine.turn.observation.CauseChain;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects what a successful attempt commits besides its state. */
public final class EffectsCollector {
    private EffectsCollector() {}

    /** Closes the requests. Returns null if the attempt has no effects. */
    static @Nullable TurnEffects collect(
            WorkerKind<?> kind, String name, TurnTask<?> task, TurnRequests requests, long now) {
        List<OutboxRow> rows = requests.close();
        UsedKey key = task.usedKey(now);
        NewWorker successor = requests.finishes ? successor(kind, name, now) : null;
        return rows.isEmpty() && key == null && successor == null
                ? null
                : new TurnEffects(followUps(name, task, rows), key, successor);
    }

    /**
     * The ids are the same in each attempt. So a target can drop the repeat if both sides of a split have taken the
     * turn.
     */
    private static List<FollowUp> followUps(String name, TurnTask<?> task, List<OutboxRow> rows) {
        List<FollowUp> followUps = new ArrayList<>(rows.size());
        for (OutboxRow row : rows) {
            String source = String.join(
                    "\n",
                    task.identity(),
                    Integer.toString(followUps.size()),
                    row.operation().name(),
                    row.roster().kind(),
                    row.name());
            followUps.add(new FollowUp(StableId.of(source), name, row));
        }
        return followUps;
    }

    /**
     * Returns the worker that gets the messages of a finished one. A failure is no reason to repeat the turn, because
     * usually no message waits for the successor.
     */
    public static @Nullable NewWorker successor(WorkerKind<?> kind, String name, long now) {
        try {
            return kind.initialWorker(name, now);
        } catch (RuntimeException e) {
            CauseChain causes = CauseChain.of(e);
            kind.observer()
                    .failures()
                    .log(
                            name,
                            "has finished the worker. Any waiting messages become dead letters, because initial() failed: "
                                    + causes.message(),
                            causes);
            return null;
        }
    }
}
