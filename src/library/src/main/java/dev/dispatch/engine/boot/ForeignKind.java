package dev.dispatch.engine.boot;

import dev.dispatch.engine.call.KindClient;
import dev.dispatch.engine.cluster.BatchingRosters;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.settings.WorkerSettings;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.settings.SettingNames;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import tools.jackson.databind.json.JsonMapper;

/**
 * A kind whose Worker bean only other instances have. This instance loads and saves its share of the rosters, but takes
 * no turns.
 */
final class ForeignKind extends KindClient<Object> {
    private static final int TIMEOUT_SECONDS = 2;

    /** The rosters of the kind, of which this instance owns a share. */
    final BatchingRosters share;

    /** Whether an instance of the cluster still has the bean. */
    volatile boolean isDeployed;

    /** Starts nothing yet. */
    ForeignKind(KindDirectory.Description kind, BatchingRosters rosters, InstantSource clock) {
        super(withoutBean(kind), clock);
        this.share = rosters;
    }

    private static WorkerKind<Object> withoutBean(KindDirectory.Description kind) {
        String prefix = SettingNames.ofKind(kind.name()).toString();
        Binder settings = new Binder(new MapConfigurationPropertySource(Map.of(
                prefix + ".timeout",
                kind.timeoutMillis() + "ms",
                prefix + ".keep-ended",
                kind.keepEndedMillis() + "ms",
                prefix + ".max-messages",
                kind.maxMessages())));
        JsonMapper json = JsonMapper.shared();
        WorkerKind<Object> withoutBean = new WorkerKind<>(
                kind.name(),
                () -> {
                    throw new IllegalStateException("This instance has no Worker bean " + kind.name());
                },
                new StateCodec<>(json, json.constructType(Object.class)),
                WorkerSettings.of(settings, kind.name()));
        return kind.isRecurring() ? withoutBean.asRecurring(Map.of(), 0) : withoutBean;
    }

    /** A kind that has left this cluster may have moved to another application, which needs its rows of the outbox. */
    @Override
    public boolean isWritable() {
        return isDeployed && super.isWritable();
    }

    /** The row waits, because only the bean knows the schedule of the new state. */
    @Override
    public WorkerCommand.@Nullable UpdateWorker replacement(WorkerSnapshot worker, NewWorker row) {
        return null;
    }

    /**
     * Requests a save of the latest turns, and returns whether all changes are saved. It asks all rosters, because some
     * may still migrate here.
     */
    boolean flush() {
        if (!share.areStored()) {
            return true;
        }
        CompletableFuture.allOf(share.all().stream()
                        .map(key -> share.submit(key, new SaveCommand.QueueDeferredChanges())
                                .toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
        return share
                .submit(share.all(), new SaveCommand.Summarize())
                .toCompletableFuture()
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join()
                .values()
                .stream()
                .noneMatch(roster -> roster.isLoaded() && roster.needsSave());
    }

    /**
     * Unloads the rosters of this instance, so that they are loaded again if the kind returns. Another application may
     * change their rows meanwhile.
     */
    void invalidate() {
        if (share.areStored()) {
            share.unloadLocal().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        }
    }
}
