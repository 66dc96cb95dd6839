package dev.dispatch.engine.spring;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.spy;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.PartitionContainer;
import com.hazelcast.map.impl.recordstore.RecordStore;
import dev.dispatch.engine.client.KindClient;
import dev.dispatch.engine.cluster.GridMember;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.NameClaims;
import dev.dispatch.engine.cluster.member.MemberStarter;
import dev.dispatch.engine.cluster.shards.InstanceSurvey;
import dev.dispatch.engine.cluster.shards.Shards;
import dev.dispatch.engine.console.overview.Overview;
import dev.dispatch.engine.spring.lifecycle.Engine;
import dev.dispatch.engine.spring.settings.EngineSettings;
import dev.dispatch.testing.ObjectGraph;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.support.GenericApplicationContext;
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
        return application.getBeanNamesForType(Engine.class).length > 0;
    }

    /** Lets the engine use another object for its Hazelcast member, so that a test can watch the calls. */
    public static Consumer<GenericApplicationContext> wrapMember(UnaryOperator<HazelcastInstance> wrapper) {
        BeanPostProcessor processor = new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof Engine) {
                    Object setup = field(bean, "memberSetup", Object.class);
                    MemberStarter starter = spy(field(setup, "starter", MemberStarter.class));
                    doAnswer(call -> wrapper.apply((HazelcastInstance) call.callRealMethod()))
                            .when(starter)
                            .start(any(), any(), any(), any());
                    ReflectionTestUtils.setField(setup, "starter", starter);
                }
                return bean;
            }
        };
        return context -> context.getBeanFactory().addBeanPostProcessor(processor);
    }

    public static EngineSettings settings(ApplicationContext application) {
        return field(engine(application), "settings", EngineSettings.class);
    }

    public static GridMember gridMember(ApplicationContext application) {
        return Objects.requireNonNull(ReflectionTestUtils.<GridMember>invokeMethod(engine(application), "member"));
    }

    public static NameClaims claims(ApplicationContext application) {
        return field(gridMember(application).drain(), "claims", NameClaims.class);
    }

    public static HazelcastInstance member(ApplicationContext application) {
        return gridMember(application).hazelcast();
    }

    /** Ends the member without a handover, as a crash of its process would. */
    public static void crash(ApplicationContext application) {
        member(application).getLifecycleService().terminate();
    }

    /** Publishes an event as a part of the member would. */
    public static void publishInMember(ApplicationContext application, Object event) {
        field(gridMember(application), "listener", ApplicationEventPublisher.class)
                .publishEvent(event);
    }

    public static boolean isCallerOnly(ApplicationContext application) {
        return settings(application).isCallerOnly();
    }

    public static Instances instances(ApplicationContext application) {
        return engine(application).instances();
    }

    public static Overview overview(ApplicationContext application) {
        return engine(application).overview();
    }

    public static InstanceSurvey survey(ApplicationContext application) {
        return engine(application).survey();
    }

    /** The kinds whose beans this instance has. */
    public static Map<String, KindClient<?>> kinds(ApplicationContext application) {
        return engine(application).ownKinds();
    }

    /** The kinds of all instances. */
    public static Map<String, KindClient<?>> clusterKinds(ApplicationContext application) {
        return engine(application).clusterKinds();
    }

    public static KindClient<?> kind(ApplicationContext application, String name) {
        return Objects.requireNonNull(kinds(application).get(name));
    }

    public static Shards shards(ApplicationContext application, String kind) {
        return engine(application).kind(kind).shards();
    }

    /** Where the engine of an instance, or any of its shards and backups, has a text. */
    @SuppressWarnings("rawtypes") // as Hazelcast declares its records
    public static List<String> pathsTo(String text, ApplicationContext application) {
        List<Object> roots = new ArrayList<>(List.of(engine(application)));
        MapService maps = ((HazelcastInstanceProxy) member(application))
                .getOriginal()
                .node
                .getNodeEngine()
                .getService(MapService.SERVICE_NAME);
        for (PartitionContainer partition : maps.getMapServiceContext().getPartitionContainers()) {
            for (RecordStore<?> store : partition.getAllRecordStores()) {
                store.iterator()
                        .forEachRemaining(entry -> roots.add(entry.getValue().getValue()));
            }
        }
        return ObjectGraph.pathsTo(text, roots);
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
        EngineFactory engine = new EngineFactory(engine(application));
        return new WebApplicationContextRunner()
                .withInitializer(context -> context.getBeanFactory().registerSingleton("engine", engine))
                .withConfiguration(AutoConfigurations.of(WorkersWebConfiguration.class));
    }

    private static Engine engine(ApplicationContext application) {
        return application.getBean(Engine.class);
    }

    private static <T> T field(Object owner, String name, Class<T> type) {
        return type.cast(Objects.requireNonNull(ReflectionTestUtils.getField(owner, name)));
    }

    /** Lends the engine to another context, which does not stop the product of a factory. */
    private record EngineFactory(Engine engine) implements FactoryBean<Engine> {
        @Override
        public Engine getObject() {
            return engine;
        }

        @Override
        public Class<?> getObjectType() {
            return Engine.class;
        }
    }
}
