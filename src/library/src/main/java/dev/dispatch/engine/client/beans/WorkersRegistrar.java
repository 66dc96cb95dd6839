package dev.dispatch.engine.client.beans;

import static dev.dispatch.engine.turn.settings.LibrarySetting.RECURRING_KIND;

import dev.dispatch.engine.state.MessageCodec;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.store.outbox.writer.CurrentTransaction;
import dev.dispatch.engine.store.outbox.writer.TransactionTracker;
import dev.dispatch.engine.turn.TurnObserver;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.observation.MicrometerTracePropagator;
import dev.dispatch.engine.turn.observation.TracePropagator;
import dev.dispatch.engine.turn.recurring.Job;
import dev.dispatch.engine.turn.recurring.JobRegistry;
import dev.dispatch.engine.turn.recurring.RecurringMethod;
import dev.dispatch.engine.turn.settings.KindSettings;
import dev.dispatch.settings.InvalidSettingsException;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import io.micrometer.observation.ObservationRegistry;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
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
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;

/**
 * Adds a {@link Workers} bean for each {@link Worker} bean, and one for all {@link Recurring} methods.
 *
 * @param type the type by which the beans can be injected
 * @param checkSettings gets the settings of all kinds and jobs before any bean is created
 */
public record WorkersRegistrar(
        Class<?> type, Consumer<KindSettings> checkSettings, Function<WorkerKind<?>, Workers<?>> factory)
        implements BeanDefinitionRegistryPostProcessor {

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        ConfigurableListableBeanFactory beans = (ConfigurableListableBeanFactory) registry;
        List<WorkerBean> workers = WorkerBean.findAll(beans);
        List<RecurringMethod> jobs = RecurringMethod.findAll(beans);
        ConfigurableEnvironment environment = beans.getBean(ConfigurableEnvironment.class);
        List<KindSettings.Target> targets = new ArrayList<>();
        // A bean can still add properties after this method, as in a test with a DynamicPropertyRegistrar
        Supplier<KindSettings> settings = SingletonSupplier.of(() -> new KindSettings(environment, targets));
        for (WorkerBean bean : workers) {
            targets.add(bean.target());
            registerWorkers(registry, bean.kind(), bean.state(), true, () -> kind(beans, bean, settings.get()));
        }
        if (!jobs.isEmpty()) {
            String kind = jobKind(environment, workers);
            targets.add(new KindSettings.Target(kind, false, List.of(RECURRING_KIND.byDefault())));
            jobs.forEach(job -> targets.add(job.target(environment)));
            register(registry, "dispatchJobRegistry", JobRegistry.class, () -> new JobRegistry(jobs, beans));
            // Beside other kinds, the jobs need their qualifier, so that Workers<?> stays unambiguous
            registerWorkers(
                    registry,
                    kind,
                    ResolvableType.forClass(Job.class),
                    workers.isEmpty(),
                    () -> beans.getBean(JobRegistry.class)
                            .toKind(kind, settings.get(), observer(beans, kind), InstantSource.system()));
        }
        checkSettings.accept(new KindSettings(environment, targets));
        // The dot keeps this name apart from those that a component scan gives to the application's beans
        register(
                registry,
                "dispatch.giveUpCheck",
                GiveUpCheck.class,
                () -> new GiveUpCheck(beans, workers, settings.get()));
        register(
                registry,
                "dispatchTurnSavepoints",
                TurnRollbackInterceptor.class,
                () -> new TurnRollbackInterceptor(jobs));
        if (CurrentTransaction.IS_SUPPORTED) {
            register(
                    registry,
                    "dispatch.transactionTracker",
                    TransactionTracker.class,
                    () -> new TransactionTracker(beans));
        }
        if (!registry.containsBeanDefinition(DeclaredTypeCheck.BEAN)) { // a test slice has no auto-configuration
            register(registry, DeclaredTypeCheck.BEAN, DeclaredTypeCheck.class, () -> new DeclaredTypeCheck(beans));
        }
    }

    private void registerWorkers(
            BeanDefinitionRegistry registry,
            String name,
            ResolvableType state,
            boolean isDefaultCandidate,
            Supplier<WorkerKind<?>> kind) {
        RootBeanDefinition workers = new RootBeanDefinition();
        workers.setTargetType(ResolvableType.forClassWithGenerics(type, state));
        workers.setInstanceSupplier(() -> factory.apply(kind.get()));
        workers.setDefaultCandidate(isDefaultCandidate);
        workers.addQualifier(new AutowireCandidateQualifier(Qualifier.class, name));
        String bean = name + "Workers";
        register(registry, registry.isBeanNameInUse(bean) ? "dispatch." + bean : bean, workers);
    }

    private static <T> void register(BeanDefinitionRegistry registry, String name, Class<T> type, Supplier<T> bean) {
        register(registry, name, new RootBeanDefinition(type, bean));
    }

    private static void register(BeanDefinitionRegistry registry, String name, RootBeanDefinition definition) {
        definition.setLazyInit(false); // the engine must know all kinds when it starts
        // Ahead-of-time processing cannot generate code for a supplier; this registrar runs again at the start
        definition.setAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE, true);
        registry.registerBeanDefinition(name, definition);
    }

    private static String jobKind(ConfigurableEnvironment environment, List<WorkerBean> workers) {
        // Unlike valueIn, this names a placeholder that cannot be resolved
        String kind = environment.getProperty(RECURRING_KIND.name(), RECURRING_KIND.byDefault());
        if (!WorkerBean.isValidKind(kind)) {
            throw new InvalidSettingsException(RECURRING_KIND.name(), kind, WorkerBean.KIND_RULE);
        }
        if (workers.stream().anyMatch(bean -> bean.kind().equals(kind))) {
            throw new StartRefusedException(
                    "A Worker bean and the @Recurring methods both have the kind '%s'; set %s to another name"
                            .formatted(kind, RECURRING_KIND.name()));
        }
        return kind;
    }

    @SuppressWarnings("unchecked") // the bean has declared its type
    private static <S> WorkerKind<S> kind(BeanFactory beans, WorkerBean bean, KindSettings settings) {
        String kind = bean.kind();
        JsonMapper mapper = beans.getBeanProvider(JsonMapper.class)
                .getIfUnique(() -> JsonMapper.builder().findAndAddModules().build());
        JavaType state = WorkerBean.typeArgument(mapper, bean.type(), Worker.class, 0);
        MessageCodec messages = ReceiverTypes.messagesOf(mapper, bean.type(), kind);
        StateCodec<S> states = new StateCodec<>(mapper, state);
        return new WorkerKind<S>(
                        kind,
                        SingletonSupplier.of(() -> (Worker<S>) beans.getBean(bean.name(), Worker.class)),
                        states,
                        settings.ofKind(kind),
                        observer(beans, kind))
                .withMessages(messages)
                .annotated(bean.isPipelined(), bean.hasKindAnnotation());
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
