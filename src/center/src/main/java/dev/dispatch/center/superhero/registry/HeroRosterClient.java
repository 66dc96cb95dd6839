package dev.dispatch.center.superhero.registry;

import dev.dispatch.grid.cluster.Gate;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.registry.RetryingClient;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands and queries to the rosters of heroes, and retries them while centers come and go. By default, a
 * command also waits until the store has its change. Thread-safe.
 */
final class HeroRosterClient extends RetryingClient {
    private final BooleanSupplier isStoreWorking;

    HeroRosterClient(
            Rosters rosters,
            Instances instances,
            DispatchProperties properties,
            BooleanSupplier isStoreWorking,
            LongSupplier nanoTime,
            LongConsumer parkNanos) {
        super(rosters, instances, properties, nanoTime, parkNanos);
        this.isStoreWorking = isStoreWorking;
    }

    /** Refuses a change that the store could not confirm. Its caller then knows that nothing has changed. */
    void requireStore() {
        // Before the heroes are loaded, a command fails with a more precise reason
        if (awaitsStore() && !isStoreWorking.getAsBoolean() && rosters().wereLoaded()) {
            throw new WorkersUnavailableException(
                    "The store is unavailable; changes are refused until it works again", null);
        }
    }

    private boolean awaitsStore() {
        return rosters().areStored() && properties().store().acknowledge() == DispatchProperties.Acknowledge.STORED;
    }

    @Override
    public int change(Map<Integer, ? extends RosterCommand<Integer>> commands) {
        return execute(commands).values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Executes one command for each roster, in parallel. */
    <R> Map<Integer, R> execute(Map<Integer, ? extends RosterCommand<R>> commands) {
        long start = nanoTime().getAsLong();
        int ticket = gate().admitChange();
        boolean awaitsStore = awaitsStore();
        Map<Integer, Long> before =
                awaitsStore ? query(start, commands.keySet(), new HeroCommand.FindPosition()) : Map.of();
        Map<Integer, R> answers = deliver(commands, command -> command, start, ticket);
        if (awaitsStore) {
            before.forEach((key, position) -> awaitSaved(start, key, position));
            gate().confirmChange(ticket);
        }
        return answers;
    }

    <R> R execute(int key, RosterCommand<R> command) {
        return Objects.requireNonNull(execute(Map.of(key, command)).get(key));
    }

    /** Makes an idempotent change to data outside the rosters, with the same gate and the same retries as a command. */
    public <R extends @Nullable Object> R change(Supplier<CompletionStage<R>> request) {
        int ticket = gate().admitChange();
        R answer = await(() -> {
            gate().confirmChange(ticket);
            return request.get();
        });
        gate().confirmChange(ticket);
        return answer;
    }

    /** Reads data outside the rosters, with the same retries as a query. */
    public <R extends @Nullable Object> R await(Supplier<CompletionStage<R>> request) {
        return await(nanoTime().getAsLong(), () -> Rosters.guarded(request), any -> true);
    }

    /** Waits until the store has all changes of a roster that were made since it was at a position. */
    private void awaitSaved(long start, int key, long before) {
        long position = awaitLoaded(start, key, new HeroCommand.FindPosition());
        while (!awaitLoaded(start, key, new HeroCommand.IsSaved(position))) {
            pause(start, "The change is made, but the store has not confirmed it yet");
        }
        // The store can reject the change. And a roster that has lost all its copies is loaded again, perhaps without
        // it
        if (!awaitLoaded(start, key, new HeroCommand.IsSaved(before))) {
            throw unconfirmed();
        }
    }

    private <R> R awaitLoaded(long start, int key, RosterQuery<R> query) {
        return this.<@Nullable R>await(start, () -> rosters().submit(key, query), Objects::nonNull);
    }

    private static WorkersUnavailableException unconfirmed() {
        return new WorkersUnavailableException(
                "The store has rejected a hero, or the heroes were loaded again or merged after a split; "
                        + Gate.UNKNOWN,
                null);
    }
}
