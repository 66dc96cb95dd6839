package dev.dispatch.engine.boot;

import dev.dispatch.engine.call.KindClient;
import dev.dispatch.grid.cluster.Instances;
import java.util.Objects;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Gives the console's tests and the measurements access to the package-private parts of this package. */
public final class EngineInternals {
    private EngineInternals() {}

    /** An application that imports this class gets the engine, and no other auto-configuration. */
    @ImportAutoConfiguration(WorkersAutoConfiguration.class)
    public static class EngineOnly {}

    public static Instances instances(ApplicationContext application) {
        return application.getBean(WorkerEngine.class).instances();
    }

    public static KindClient<?> kind(ApplicationContext application, String name) {
        return Objects.requireNonNull(
                application.getBean(WorkerEngine.class).kinds().get(name));
    }

    /** Runs contexts that have only the console, on the engine of a running application. */
    public static WebApplicationContextRunner consoleRunner(ApplicationContext application) {
        WorkerEngineFactory engine = new WorkerEngineFactory(application.getBean(WorkerEngine.class));
        return new WebApplicationContextRunner()
                .withInitializer(context -> context.getBeanFactory().registerSingleton("engine", engine))
                .withConfiguration(AutoConfigurations.of(WorkersWebConfiguration.class));
    }

    /** Lends the engine to another context, which does not stop the product of a factory. */
    private record WorkerEngineFactory(WorkerEngine engine) implements FactoryBean<WorkerEngine> {
        @Override
        public WorkerEngine getObject() {
            return engine;
        }

        @Override
        public Class<?> getObjectType() {
            return WorkerEngine.class;
        }
    }
}
