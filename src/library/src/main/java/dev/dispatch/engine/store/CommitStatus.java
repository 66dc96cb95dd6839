package dev.dispatch.engine.store;

import dev.dispatch.engine.model.SaveLog;
import dev.dispatch.grid.metrics.Meters;
import dev.dispatch.grid.settings.DispatchProperties.Acknowledge;
import dev.dispatch.grid.store.StoreStatus;
import dev.dispatch.grid.time.Daemons;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The status of an application's store, which also says how the store affects calls and turns. Thread-safe. */
public final class CommitStatus extends StoreStatus {
    private static final Logger log = LoggerFactory.getLogger(StoreStatus.class);

    /** Is told of each success and failure, and decides which failures are worth a warning. */
    final OutageDetector outages;

    private volatile @Nullable String heapShortage;
    private volatile boolean thinsOutTurns;

    public CommitStatus(Meters meters, Acknowledge acknowledge, LongSupplier nanoTime) {
        super(meters);
        outages = new OutageDetector(acknowledge, nanoTime);
    }

    /** Says why the store of an application is away, and what that means for calls; null while it answers. */
    public @Nullable String outage() {
        return outages.outage();
    }

    /** Takes the {@code nanoTime} since which no heartbeat has failed. Does not block. */
    public void onHeartbeat(long answersSince) {
        outages.abortStalledStatement(answersSince, abort -> Daemons.start("worker-store-abort", abort));
    }

    /** Says that rosters of this instance wait in the store until the heaps have room; null if none does. */
    public @Nullable String heapShortage() {
        return heapShortage;
    }

    void setHeapShortage(@Nullable String shortage) {
        if (shortage != null && heapShortage == null) {
            log.warn("{}", shortage);
        }
        heapShortage = shortage;
    }

    /** Whether this instance takes more turns than it saves each second; see {@link TurnSaveRate}. */
    public boolean thinsOutTurns() {
        return thinsOutTurns;
    }

    void setThinsOutTurns(boolean thinsOut) {
        thinsOutTurns = thinsOut;
    }

    void report(Map<?, SaveLog.Summary> rosters, long now) {
        Map<Object, Backlog> behind = new HashMap<>();
        rosters.forEach((roster, log) -> {
            if (log.unsaved() > 0) {
                behind.put(roster, new Backlog(log.stored().number(), log.end(), log.unsaved()));
            }
        });
        update(
                behind,
                rosters.values().stream().mapToInt(SaveLog.Summary::rejected).sum(),
                now);
    }

    @Override
    public void succeeded() {
        outages.succeeded();
        super.succeeded();
    }

    @Override
    protected void logFailure(String reason) {
        outages.failed(reason);
    }
}
