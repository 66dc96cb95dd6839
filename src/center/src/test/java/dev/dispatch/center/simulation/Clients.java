package dev.dispatch.center.simulation;

import dev.dispatch.center.simulation.Schedule.Step;
import dev.dispatch.center.simulation.Schedule.StoreSettings;
import dev.dispatch.center.superhero.registry.PlannedTermination;
import dev.dispatch.center.superhero.registry.SimulatedRegistry;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The requests of clients, and the execution of planned terminations. The registry of each center carries them out. */
final class Clients {
    /** As {@code PatrolLifecycle} does. */
    private static final long EXECUTE_DUE = 500;

    private static final int NAMES = 7;

    private final Simulation simulation;
    final DispatchProperties properties;
    private final boolean acknowledgesStored;
    private final Map<SimulatedCenter, SimulatedRegistry> registries = new HashMap<>();
    private final Map<UUID, Long> madeAt = new HashMap<>();
    private final List<UUID> planned = new ArrayList<>();
    private final Set<SimulatedCenter> executing = new HashSet<>();

    Clients(Simulation simulation) {
        this.simulation = simulation;
        StoreSettings store = simulation.settings.store();
        this.acknowledgesStored = store != null && store.acknowledgesStored();
        this.properties = SimulatedRegistry.properties(store != null, acknowledgesStored);
    }

    boolean isQuiet() {
        return simulation.threads.running() == 0 && !hasOpenPlans();
    }

    SimulatedRegistry registry(SimulatedCenter center) {
        return registries.computeIfAbsent(
                center,
                first -> new SimulatedRegistry(
                        SimulatedHazelcast.of(simulation, center),
                        () -> Instant.ofEpochMilli(simulation.clusterTime(center)),
                        () -> TimeUnit.MILLISECONDS.toNanos(simulation.now()),
                        nanos -> simulation.threads.sleep(TimeUnit.NANOSECONDS.toMillis(nanos)),
                        () -> center.id,
                        () -> center.session,
                        () -> simulation.membership.isMerging(center),
                        simulation.settings.rules(),
                        properties));
    }

    /** When a command was made, in virtual time; now, if it was not made by a client. */
    long madeAt(UUID command) {
        return madeAt.getOrDefault(command, simulation.now());
    }

    private UUID newCommand() {
        UUID id = simulation.randomId();
        madeAt.put(id, simulation.now());
        return id;
    }

    void perform(Step step, SimulatedCenter center) {
        if (!center.isUp(simulation.now()) || center.leaving) {
            return;
        }
        int number = step.other();
        String name = "Hero " + number % NAMES;
        boolean insists = step.millis() % 3 == 0;
        request(center, registry -> {
            switch (step.action()) {
                case ENLIST -> enlist(center, List.of(name), insists);
                case ENLIST_BATCH -> enlist(center, names("Hero ", number, 3), insists);
                case ENLIST_CROWD -> enlist(center, names("Extra ", 0, number), insists);
                case TERMINATE -> terminate(center, WorkerSelection.named(List.of(name)));
                case TERMINATE_CHOSEN -> terminate(center, chosen(number));
                case TERMINATE_MATCHING -> terminate(center, search(number));
                case REENLIST -> {
                    terminate(center, WorkerSelection.named(List.of(name)));
                    enlist(center, List.of(name), insists);
                }
                case PLAN -> plan(registry, number % 2 == 0 ? chosen(number) : search(number));
                case UNDO -> undo(registry, number);
                default -> throw new IllegalArgumentException(step.toString());
            }
        });
    }

    /** A client gives up if its center does. */
    private void request(SimulatedCenter center, Consumer<SimulatedRegistry> request) {
        simulation.threads.start(center, () -> {
            try {
                request.accept(registry(center));
            } catch (WorkersUnavailableException e) {
                simulation.trace(() -> "%s answers 503: %s".formatted(center, e.getMessage()));
            }
        });
    }

    private static List<String> names(String prefix, int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(i -> prefix + (prefix.startsWith("Hero") ? i % NAMES : i))
                .toList();
    }

    private static WorkerSelection chosen(int number) {
        return WorkerSelection.named(IntStream.range(0, NAMES)
                .filter(i -> ((number >> i) & 1) == 1)
                .mapToObj(i -> "Hero " + i)
                .toList());
    }

    private static WorkerSelection search(int number) {
        return WorkerSelection.matching(number % 3 == 0 ? "" : "hero " + number % NAMES);
    }

    private void enlist(SimulatedCenter center, List<String> names, boolean insists) {
        UUID id = newCommand();
        try {
            var unused = registry(center).enlist(id, names);
            acknowledged(center, id);
        } catch (WorkersUnavailableException e) {
            if (!insists) {
                throw e;
            }
            enlist(center, names, false);
        }
    }

    private void terminate(SimulatedCenter center, WorkerSelection selection) {
        UUID id = newCommand();
        var unused = registry(center).terminate(id, selection);
        acknowledged(center, id);
    }

    private void acknowledged(SimulatedCenter center, UUID request) {
        if (acknowledgesStored) {
            simulation.invariants.stored(center.cluster, request);
        }
    }

    private void plan(SimulatedRegistry registry, WorkerSelection selection) {
        UUID id = simulation.randomId();
        if (registry.plan(id, selection)) {
            planned.add(id);
            simulation.trace(() -> "%s plans %s".formatted(id, selection));
        }
    }

    private void undo(SimulatedRegistry registry, int number) {
        if (!planned.isEmpty()) {
            UUID id = planned.get(planned.size() - 1 - number % Math.min(2, planned.size()));
            boolean wasWhole = simulation.membership.isWhole();
            boolean undone = registry.undo(id);
            simulation.trace(() -> "%s is undone: %s".formatted(id, undone));
            // one side of a split may not know the plan
            simulation.invariants.answeredUndo(id, undone, wasWhole && simulation.membership.isWhole());
        }
    }

    private boolean hasOpenPlans() {
        return simulation.centers.stream().anyMatch(this::hasOpenPlans);
    }

    private boolean hasOpenPlans(SimulatedCenter center) {
        return !center.crashed
                && Arrays.stream(center.replicas)
                        .filter(replica ->
                                center.cluster.table.get(replica.partition).contains(center))
                        .flatMap(replica -> replica.plans.values().stream())
                        .anyMatch(PlannedTermination::isOpen);
    }

    /** Carries out plans that are due, as {@code PatrolLifecycle} does. */
    void executePlans() {
        for (SimulatedCenter center : simulation.centers) {
            if (center.isUp(simulation.now()) && hasOpenPlans(center) && executing.add(center)) {
                request(center, registry -> {
                    try {
                        registry.executeDue();
                    } finally {
                        executing.remove(center);
                    }
                });
            }
        }
        if (!simulation.atRest) {
            simulation.after(EXECUTE_DUE, null, this::executePlans);
        }
    }
}
