package dev.dispatch.simulation;

import static dev.dispatch.simulation.SimulatedWorkers.describe;

import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.turn.TurnInternals;
import dev.dispatch.simulation.SimulatedWorkers.Origin;
import dev.dispatch.simulation.SimulatedWorkers.Role;
import dev.dispatch.worker.Turn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks each attempt of a turn, and each change of a worker at the owner of its shard. */
final class TurnChecker {
    private static final long TOLERATED_STEP_MILLIS = 10_000;

    /** The messages of a pipeline share their token, so a run also has the id of its message; null for a turn. */
    private record Run(
            SimulatedInstance instance,
            String name,
            long token,
            @Nullable UUID message) {
        Run(SimulatedInstance instance, Turn turn) {
            this(instance, turn.name(), TurnInternals.token(turn), TurnInternals.messageId(turn));
        }

        boolean isOf(WorkerEntry.Attempt attempt) {
            return token == attempt.token()
                    && Objects.equals(
                            message,
                            attempt.message() == null ? null : attempt.message().id());
        }
    }

    private final WorkerSimulation world;
    private final Map<Long, WorkerSnapshot> handedOut = new HashMap<>();
    private final Map<String, String> idOfTurn = new HashMap<>();
    private final Map<String, String> turnOfId = new HashMap<>();
    private final List<Run> running = new ArrayList<>();

    private final List<Run> succeededInDrain = new ArrayList<>();

    /** The states with which turns have begun, by name. Such a state is committed. */
    private final Map<String, List<Origin>> committed = new HashMap<>();

    private final Set<String> pausedAsKillers = new HashSet<>();
    private final Set<UUID> drained = new HashSet<>();
    private final Map<String, @Nullable WorkerSnapshot> followed = new TreeMap<>();
    private int kills;

    TurnChecker(WorkerSimulation world) {
        this.world = world;
    }

    /** An owner has run a command other than a merge. */
    void changed(SimulatedMember owner, List<WorkerSnapshot> before, List<WorkerSnapshot> after) {
        if (before.isEmpty()) { // a load counts crashes too
            after.stream()
                    .filter(worker -> worker.entry().crashes() >= 3)
                    .forEach(worker -> pausedAsKillers.add(worker.name()));
        }
        for (WorkerSnapshot old : before) {
            followed.replace(old.name(), null);
            for (WorkerSnapshot worker : after) {
                followed.replace(worker.name(), worker);
                if (worker.name().equals(old.name())
                        && !worker.entry().equals(old.entry())
                        && !SimulatedTransactions.has(old.name())
                        && !SimulatedCustomers.has(old.name())) {
                    world.log("%s has %s", owner, worker);
                    if (worker.enlistedAt() == old.enlistedAt() || !SimulatedReceivers.has(old.name())) {
                        checkCommit(old, worker);
                        checkAttempt(owner, old, worker);
                    } else { // its messages have created the next worker
                        noticeHandOut(null, worker);
                    }
                }
            }
        }
    }

    private void checkCommit(WorkerSnapshot old, WorkerSnapshot worker) {
        Supplier<String> both = () -> describe(old) + " became " + describe(worker);
        Origin parent = world.workers.origin(old);
        Origin state = world.workers.origin(worker);
        boolean isNew = state.stamp() != parent.stamp();
        boolean isTurn = isNew && state.token() != null && !old.entry().isReceiving();
        Origin next = world.workers.committedTogether(parent, state).get(0);
        world.require(Invariant.COMMIT_FOLLOWS_ITS_STATE, !isNew || parent.equals(next.parent()), both);
        world.require(Invariant.RETRY_KEEPS_ITS_ID, worker.turns() == old.turns() + (isTurn ? 1 : 0), both);
        world.require(
                Invariant.VERSION_NEVER_FALLS,
                worker.entry().version() >= old.entry().version() + (isNew ? 1 : 0),
                both);
        world.require(
                Invariant.CRON_TIME_HAS_ONE_TURN,
                !isTurn || !worker.name().equals(Role.CRON.name()) || isNextCronTime(state.dueAt(), parent),
                both);
    }

    /**
     * A clock that is behind may put a much earlier time of the cron before the planned one, which then still follows.
     * Neither may repeat the time of the last turn.
     */
    private boolean isNextCronTime(long dueAt, Origin parent) {
        if (dueAt == parent.nextCronAt()) {
            return true;
        }
        List<Origin> ancestors =
                Stream.iterate(parent, Objects::nonNull, Origin::parent).toList();
        boolean isPulledIn =
                dueAt % SimulatedWorkers.CRON_MILLIS == 0 && dueAt < parent.nextCronAt() - TOLERATED_STEP_MILLIS;
        boolean wasPlanned = ancestors.stream().anyMatch(state -> state.nextCronAt() == dueAt);
        boolean repeats = ancestors.stream()
                .filter(state -> state.token() != null)
                .limit(1)
                .anyMatch(lastTurn -> lastTurn.dueAt() == dueAt);
        return world.clocks.haveStepped() && (isPulledIn || wasPlanned) && !repeats;
    }

    private void checkAttempt(SimulatedMember owner, WorkerSnapshot old, WorkerSnapshot worker) {
        Supplier<String> both = () -> describe(old) + " became " + describe(worker);
        WorkerEntry before = old.entry();
        WorkerEntry after = worker.entry();
        WorkerEntry.Attempt ended = before.attempt();
        noticeHandOut(ended, worker);
        if (ended != null
                && !ended.equals(after.attempt())
                && SimulatedWorkers.stamp(worker) == SimulatedWorkers.stamp(old)) {
            requireApart(
                    Invariant.LEAVE_REPEATS_NO_TURN,
                    worker.name(),
                    succeededInDrain.stream()
                            .noneMatch(run -> run.isOf(ended) && (run.instance().hasDrained || run.instance().isAlive)),
                    both);
        }
        if (after.crashes() > before.crashes()) {
            boolean isLost = ended != null
                    && !owner.instance.processes.contains(ended.process())
                    && !drained.contains(ended.process());
            requireApart(Invariant.INNOCENT_IS_NOT_PAUSED, worker.name(), isLost, both);
            world.require(
                    Invariant.INNOCENT_IS_NOT_PAUSED,
                    after.crashes() == before.crashes() + 1
                            && (after.paused() == before.paused() || after.crashes() >= 3),
                    both);
            if (after.crashes() >= 3) {
                pausedAsKillers.add(worker.name());
            }
        }
    }

    private void noticeHandOut(WorkerEntry.@Nullable Attempt before, WorkerSnapshot worker) {
        WorkerEntry entry = worker.entry();
        if (entry.attempt() != null && (before == null || entry.attempt().token() != before.token())) {
            handedOut.put(entry.attempt().token(), worker);
            world.require(Invariant.ACKNOWLEDGED_CHANGE_STAYS, !entry.paused(), () -> describe(worker));
        }
    }

    /** {@code message} is null for a scheduled turn. */
    void began(SimulatedInstance instance, Turn turn, Origin state, @Nullable SimulatedMessage message) {
        String name = turn.name();
        world.log("%s begins %s with %s%s", instance, name, state, message == null ? "" : " and m" + message.number);
        WorkerSnapshot worker = Objects.requireNonNull(handedOut.get(TurnInternals.token(turn)));
        Supplier<String> details = () -> describe(worker);
        requireApart(Invariant.ONE_ATTEMPT_AT_A_TIME, name, !isRunning(name), details);
        running.add(new Run(instance, turn));
        if (!world.isPipelined || !state.isFrom(TurnInternals.token(turn))) { // a pipeline runs ahead of its commits
            committed.computeIfAbsent(name, key -> new ArrayList<>()).add(state);
        }
        world.saves.began(name, state, message == null && worker.turns() > 0);
        String id = turn.id();
        String payload = message != null ? message.identity : name + "/" + worker.enlistedAt() + "/" + worker.turns();
        world.require(
                Invariant.RETRY_KEEPS_ITS_ID,
                id.equals(idOfTurn.computeIfAbsent(payload, key -> id))
                        && payload.equals(turnOfId.computeIfAbsent(id, key -> payload)),
                details);
        if (name.equals(Role.KILLER.name())) {
            kills++;
            // Each call can give it three more attempts
            requireApart(
                    Invariant.KILLER_IS_PAUSED,
                    name,
                    kills <= 3 * world.calls(Role.KILLER).size(),
                    details);
        }
    }

    void ended(SimulatedInstance instance, Turn turn, boolean hasSucceeded) {
        world.log("%s ends %s, %s", instance, turn.name(), hasSucceeded ? "completed" : "failed");
        Run run = new Run(instance, turn);
        running.remove(run);
        kills = turn.name().equals(Role.KILLER.name()) ? 0 : kills;
        if (hasSucceeded && instance.isLeaving) {
            succeededInDrain.add(run);
        }
    }

    void drained(SimulatedInstance instance) {
        if (instance.hasDrained) {
            drained.add(instance.process);
        }
    }

    /** The committed states of a worker must form one line, which leads to its last state. */
    void checkEnd(String name, @Nullable WorkerSnapshot last) {
        if (!world.guarantees.keepsMemory(name)) {
            return;
        }
        List<Origin> states = new ArrayList<>(committed.getOrDefault(name, List.of()));
        states.sort(Comparator.comparingInt(Origin::stamp));
        if (last != null) {
            states.add(world.workers.origin(last));
        }
        Map<Integer, Origin> latest = new HashMap<>();
        for (Origin state : states) {
            Origin before = latest.put(state.first(), state);
            world.require(
                    Invariant.COMMITTED_TURN_STAYS,
                    before == null || state.follows(before),
                    () -> "%s of %s lacks %s".formatted(state, name, before));
        }
    }

    /** The present workers by name, in a map that follows their changes. */
    Map<String, @Nullable WorkerSnapshot> followChanges() {
        world.names().forEach(name -> followed.put(name, world.find(name)));
        return followed;
    }

    boolean isRunning(String name) {
        return running.stream()
                .anyMatch(run -> run.instance().isAlive && run.name().equals(name));
    }

    boolean wasPausedAsKiller(String name) {
        return pausedAsKillers.contains(name);
    }

    private void requireApart(Invariant invariant, String name, boolean holds, Supplier<String> details) {
        world.require(invariant, holds || !world.guarantees.keepsAttemptsApart(name), details);
    }
}
