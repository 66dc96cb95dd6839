package dev.dispatch.engine.boot;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.call.KindClient;
import dev.dispatch.engine.cluster.BatchingRosters;
import dev.dispatch.engine.cluster.InstanceSurvey;
import dev.dispatch.engine.store.membership.Overview;
import dev.dispatch.grid.cluster.Instances;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

/** Gives tests of whole applications and the measurements access to the package-private parts of this package. */
public final class EngineInternals {
    private EngineInternals() {}

    /** An application that imports this class gets the engine, and no other auto-configuration. */
    @ImportAutoConfiguration(WorkersAutoConfiguration.class)
    public static class EngineOnly {}

    /** Adds the auto-configuration of declared types to {@link EngineOnly}. */
    @ImportAutoConfiguration({WorkersAutoConfiguration.class, DeclaredTypeConfiguration.class})
    public static class EngineWithDeclaredTypes {}

    public static boolean hasEngine(ApplicationContext application) {
        return application.getBeanNamesForType(WorkerEngine.class).length > 0;
    }

    /** The engine has a Spring context of its own. */
    public static ConfigurableApplicationContext context(ApplicationContext application) {
        return contextOf(engine(application));
    }

    /**
     * Returns the {@link #context} if this bean is the engine, for a test that acts before the application has started.
     */
    public static Optional<ConfigurableApplicationContext> contextIfEngine(Object bean) {
        return bean instanceof WorkerEngine engine ? Optional.of(contextOf(engine)) : Optional.empty();
    }

    public static HazelcastInstance member(ApplicationContext application) {
        return context(application).getBean(HazelcastInstance.class);
    }

    /** Ends the member without a handover, as a crash of its process would. */
    public static void crash(ApplicationContext application) {
        member(application).getLifecycleService().terminate();
    }

    /** Publishes an event as a part of the member would. */
    public static void publishInMember(ApplicationContext application, Object event) {
        context(application).publishEvent(event);
    }

    public static boolean isCallerOnly(ApplicationContext application) {
        return contextOf(engine(application)).isCallerOnly();
    }

    public static Instances instances(ApplicationContext application) {
        return engine(application).instances();
    }

    public static Overview overview(ApplicationContext application) {
        return engine(application).overview();
    }

    public static InstanceSurvey survey(ApplicationContext application) {
        return engine(application).runningKinds().survey();
    }

    /** The kinds whose beans this instance has. */
    public static Map<String, KindClient<?>> kinds(ApplicationContext application) {
        return engine(application).kinds();
    }

    /** The kinds of all instances. */
    public static Map<String, KindClient<?>> clusterKinds(ApplicationContext application) {
        return engine(application).clusterKinds();
    }

    public static KindClient<?> kind(ApplicationContext application, String name) {
        return Objects.requireNonNull(kinds(application).get(name));
    }

    public static BatchingRosters rosters(ApplicationContext application, String kind) {
        return engine(application).runningKinds().rosters(kind);
    }

    /** What each health indicator of Dispatch reports. An application has one at most. */
    public static List<Health> health(ApplicationContext application) {
        return application.getBeansOfType(DispatchHealthIndicator.class).values().stream()
                .map(DispatchHealthIndicator::health)
                .toList();
    }

    /** Calls the method that reads a setting of the console, because no bean exposes these settings. */
    public static @Nullable Object consoleSetting(String method, Object... arguments) {
        return ReflectionTestUtils.invokeMethod(WorkersWebConfiguration.class, method, arguments);
    }

    /** Runs contexts that have only the console, on the engine of a running application. */
    public static WebApplicationContextRunner consoleRunner(ApplicationContext application) {
        WorkerEngineFactory engine = new WorkerEngineFactory(engine(application));
        return new WebApplicationContextRunner()
                .withInitializer(context -> context.getBeanFactory().registerSingleton("engine", engine))
                .withConfiguration(AutoConfigurations.of(WorkersWebConfiguration.class));
    }

    private static WorkerEngine engine(ApplicationContext application) {
        return application.getBean(WorkerEngine.class);
    }

    private static EngineContext contextOf(WorkerEngine engine) {
        return (EngineContext) Objects.requireNonNull(ReflectionTestUtils.getField(engine, "context"));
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
