package dev.dispatch.engine.registry;

import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.WorkerCommand.InTerm;
import dev.dispatch.engine.registry.protocol.WorkerCommand.Repeat;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Sends one command to its roster, as often as needed. A retry runs only on a roster that can deduplicate it. Not thread-safe. */
final class Delivery<R> {
    final int key;

    private final Rosters rosters;
    private final RosterCommand<R> command;

    /** How many of the sent copies may have run. */
    private int copies;

    private long firstTerm;

    Delivery(Rosters rosters, int key, RosterCommand<R> command) {
        this.rosters = rosters;
        this.key = key;
        this.command = command;
    }

    /** The answer can also be {@link Repeat#FORGOTTEN}. */
    @SuppressWarnings("unchecked") // the caller checks for that answer
    CompletionStage<@Nullable R> send(Mandate mandate) {
        if (copies++ == 0 || mandate.term() == 0) {
            firstTerm = mandate.clusterTerm();
            return rosters.submit(key, InTerm.of(mandate.term(), command));
        }
        return rosters.submit(key, (RosterCommand<R>) new Repeat(mandate.term(), firstTerm, command));
    }

    /** Returns false if the roster is not loaded yet; that copy has not run. */
    boolean receive(@Nullable R answer) {
        if (answer == null) {
            copies--;
        }
        return answer != null;
    }
}
