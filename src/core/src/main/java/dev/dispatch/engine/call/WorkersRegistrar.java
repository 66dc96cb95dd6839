package dev.dispatch.engine.call;

import dev.dispatch.engine.observation.MicrometerTracePropagator;
import dev.dispatch.engine.observation.TracePropagator;
import dev.dispatch.engine.settings.TestEnvironment;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.turn.TurnObserver;
import dev.dispatch.engine.turn.TurnRollbackInterceptor;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.WorkerSettings;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import io.micrometer.observation.ObservationRegistry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.json.JsonMapper;

/**
 * Adds a {@link Workers} bean for each {@link Worker} bean.
 *
 * @param type the type by which the beans can be injected
 * @param checkKinds gets the names of all kinds before any bean is created
 */
public record WorkersRegistrar(
        Class<?> type, Consumer<List<String>> checkKinds, Function<WorkerKind<?>, Workers<?>> factory)
        implements BeanDefinitionRegistryPostProcessor {
    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        TurnRollbackInterceptor.register(registry);
        ConfigurableListableBeanFactory beans = (ConfigurableListableBeanFactory) registry;
        // A bean behind a scoped proxy has a second definition, and only that one has its type
        Map<String, String> definitions = new LinkedHashMap<>();
        for (String name : beans.getBeanNamesForType(Worker.class, true, false)) {
            if (ScopedProxyUtils.isScopedTarget(name)) {
                definitions.put(ScopedProxyUtils.getOriginalBeanName(name), name);
            } else {
                definitions.putIfAbsent(name, name);
            }
        }
        checkKinds.accept(List.copyOf(definitions.keySet()));
        definitions.forEach((kind, definition) -> {
            ResolvableType state = beans.getMergedBeanDefinition(definition)
                    .getResolvableType()
                    .as(Worker.class)
                    .getGeneric(0);
            if (state.resolve() == null) {
                throw new IllegalStateException(
                        "The bean '%s' must declare the type of its state, as in Worker<Site>".formatted(kind));
            }
            RootBeanDefinition workers = new RootBeanDefinition();
            workers.setTargetType(ResolvableType.forClassWithGenerics(type, state));
            workers.setInstanceSupplier(() -> factory.apply(kind(beans, kind, state)));
            workers.setLazyInit(false); // the engine must know all kinds when it starts
            workers.addQualifier(new AutowireCandidateQualifier(Qualifier.class, kind));
            // Ahead-of-time processing cannot generate code for a supplier; this method runs again at the start
            workers.setAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE, true);
            registry.registerBeanDefinition(kind + "Workers", workers);
        });
    }

    @SuppressWarnings("unchecked") // the bean has declared its type
    private static <S> WorkerKind<S> kind(BeanFactory beans, String kind, ResolvableType state) {
        JsonMapper mapper = beans.getBeanProvider(JsonMapper.class)
                .getIfUnique(() -> JsonMapper.builder().findAndAddModules().build());
        return new WorkerKind<>(
                kind,
                SingletonSupplier.of(() -> (Worker<S>) beans.getBean(kind, Worker.class)),
                new StateCodec<>(mapper, mapper.constructType(state.getType())),
                WorkerSettings.of(
                        new TestEnvironment(beans.getBean(ConfigurableEnvironment.class)).settingsOf(kind), kind),
                observer(beans, kind));
    }

    /** Spring itself depends on the API of observations, but not on that of traces. */
    private static TurnObserver observer(BeanFactory beans, String kind) {
        boolean hasTracing =
                ClassUtils.isPresent("io.micrometer.tracing.Tracer", WorkersRegistrar.class.getClassLoader());
        return new TurnObserver(
                kind,
                SingletonSupplier.of(() ->
                        beans.getBeanProvider(ObservationRegistry.class).getIfUnique(() -> ObservationRegistry.NOOP)),
                hasTracing ? new MicrometerTracePropagator(beans) : TracePropagator.NONE);
    }
}
