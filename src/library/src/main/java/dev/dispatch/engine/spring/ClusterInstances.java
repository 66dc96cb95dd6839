package dev.dispatch.engine.spring;

import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.spring.lifecycle.Engine;
import dev.dispatch.worker.WorkerInstance;
import dev.dispatch.worker.WorkerInstances;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link WorkerInstances}. Not final, because an aspect of the application needs a subclass. */
class ClusterInstances implements WorkerInstances {

    /** Null with {@code dispatch.enabled=false}. */
    private final @Nullable Engine engine;

    ClusterInstances(@Nullable Engine engine) {
        this.engine = engine;
    }

    @Override
    public String ownName() {
        return instances().self().name();
    }

    @Override
    public List<String> names() {
        // An instance that is starting or stopping may not see itself
        Stream<String> seen = instances().all().stream().map(Instance::name);
        return Stream.concat(Stream.of(ownName()), seen).distinct().sorted().toList();
    }

    @Override
    public List<WorkerInstance> all() {
        return instances().all().stream()
                .map(each -> new WorkerInstance(
                        each.name(),
                        WorkerInstance.State.valueOf(each.state().name()),
                        engine().overview().shareOf(each.id()),
                        each.self()))
                .toList();
    }

    @Override
    public void drain(String name) {
        instances().control().setDrained(find(name), true);
    }

    @Override
    public void resume(String name) {
        instances().control().setDrained(find(name), false);
    }

    private Instance find(String name) {
        return instances().all().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new NoSuchElementException(
                        "There is no instance '%s'; the instances are %s".formatted(name, String.join(", ", names()))));
    }

    private Instances instances() {
        return engine().instances();
    }

    private Engine engine() {
        if (engine == null) {
            throw new WorkersUnavailableException("There are no instances, as dispatch.enabled=false", null);
        }
        return engine;
    }
}
