package dev.dispatch.engine.boot;

import dev.dispatch.engine.store.WorkerStore;
import java.util.Optional;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Leaves the store to other tests while Spring pauses the cached context of an isolated test. The store resumes before
 * Spring's executors and the web server, so their calls find the workers as the other tests have left them.
 */
final class StorePause implements SmartLifecycle {
    private final WorkerEngine engine;
    private final ConfigurableApplicationContext application;
    private volatile Optional<WorkerStore> paused = Optional.empty();

    StorePause(WorkerEngine engine, ConfigurableApplicationContext application) {
        this.engine = engine;
        this.application = application;
    }

    @Override
    public void stop() {
        if (engine.isIsolated()
                && !application.isClosed()
                && engine.instances().gate().isOpen()) {
            paused = engine.store();
            paused.ifPresent(WorkerStore::pause);
        }
    }

    @Override
    public void start() {
        paused.ifPresent(WorkerStore::resume);
        paused = Optional.empty();
    }

    @Override
    public boolean isRunning() {
        return engine.isRunning() && paused.isEmpty();
    }

    @Override
    public int getPhase() {
        return engine.getPhase() + 1;
    }
}
