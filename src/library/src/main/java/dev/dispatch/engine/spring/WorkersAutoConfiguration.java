package dev.dispatch.engine.spring;

import dev.dispatch.engine.client.KindClient;
import dev.dispatch.engine.client.beans.WorkersRegistrar;
import dev.dispatch.engine.spring.lifecycle.Engine;
import dev.dispatch.engine.spring.lifecycle.ProgramMember;
import dev.dispatch.engine.testkit.ManualClock;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.recurring.RecurringMethod;
import dev.dispatch.engine.turn.settings.LibrarySetting;
import dev.dispatch.hook.Program;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.settings.UnknownSettings;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerInstances;
import dev.dispatch.worker.Workers;
import java.time.InstantSource;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Runs the {@link Worker} beans and {@link Recurring} methods of an application, and adds {@link Workers} for each
 * kind.
 */
@AutoConfiguration
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE) // other auto-configurations may add workers or jobs
@Conditional(WorkersAutoConfiguration.HasWorkers.class)
@ConditionalOnMissingBean(ManualClock.class)
class WorkersAutoConfiguration {

    @Bean("dispatch.engine")
    @Conditional(Enabled.class)
    Engine engine(ConfigurableApplicationContext application, ObjectProvider<LoggingSystem> logging) {
        return new Engine(
                application,
                logging.getIfAvailable(() -> LoggingSystem.get(getClass().getClassLoader())));
    }

    @Bean
    @Conditional(Enabled.class)
    EngineLifecycle workerEngine(Engine engine) {
        return new EngineLifecycle(engine);
    }

    @Bean
    @Conditional(Enabled.class)
    @DependsOn("workerEngine")
    EngineLifecycle.TurnPhase dispatchTurnPhase(Engine engine, ApplicationContext application) {
        return new EngineLifecycle.TurnPhase(engine, application);
    }

    @Bean
    @Conditional(Enabled.class)
    @Lazy(false)
    EngineLifecycle.StopAnnouncer dispatchStopAnnouncer(Engine engine, ApplicationContext application) {
        return new EngineLifecycle.StopAnnouncer(engine, application);
    }

    @Bean
    @Conditional(Enabled.class)
    @DependsOn("workerEngine")
    EngineLifecycle.StorePause dispatchStorePause(Engine engine, ConfigurableApplicationContext application) {
        return new EngineLifecycle.StorePause(engine, application);
    }

    @Bean("dispatch.member")
    @Conditional(Enabled.class)
    @ConditionalOnBean(Program.class)
    ProgramMember dispatchMember(Engine engine, ApplicationContext application) {
        var _ = application.getBeansOfType(Workers.class); // each of them adds its kind to the engine
        return new ProgramMember(engine, application);
    }

    @Bean("dispatch.instances")
    WorkerInstances dispatchInstances(ObjectProvider<Engine> engines) {
        return new ClusterInstances(engines.getIfAvailable());
    }

    @Bean
    static WorkersRegistrar workersRegistrar(Environment settings, ListableBeanFactory beans) {
        requireSpringBoot4();
        return new WorkersRegistrar(
                Workers.class,
                kinds -> {
                    if (isEnabled(settings)) {
                        warnOfUnknownSettings(settings, beans);
                        kinds.checkKeys();
                    }
                },
                kind -> isEnabled(settings) ? beans.getBean(Engine.class).add(kind) : refusing(kind));
    }

    /** A {@link Program} has settings of its own, so it checks the names itself. */
    private static void warnOfUnknownSettings(Environment settings, ListableBeanFactory beans) {
        if (beans.getBeanNamesForType(Program.class, false, false).length == 0) {
            UnknownSettings.warn(
                    settings,
                    LibrarySetting.ALL.stream()
                            .map(setting -> setting.name().replace("dispatch.", ""))
                            .toList());
        }
    }

    /** Runs before the application creates its beans, so nothing has touched its database yet. */
    private static void requireSpringBoot4() {
        String version = SpringBootVersion.getVersion();
        if (version.startsWith("3.")) {
            throw new StartRefusedException(
                    "Dispatch needs Spring Boot 4.0 or later, but this application has " + version);
        }
    }

    private static Workers<?> refusing(WorkerKind<?> kind) {
        KindClient<?> client = new KindClient<>(kind, InstantSource.system());
        client.refuse("The workers of %s cannot be used, as dispatch.enabled=false".formatted(kind.name()));
        return client.bean();
    }

    static boolean isEnabled(Environment settings) {
        return LibrarySetting.ENABLED.valueIn(settings);
    }

    /** Explains the 404 of the console in a web application without Spring MVC, such as one on WebFlux or Jersey. */
    @ConditionalOnWebApplication
    @Conditional({Enabled.class, WorkersWebConfiguration.Enabled.class})
    static class ConsoleCheck {
        private static final Logger log = LoggerFactory.getLogger(Workers.class);

        @Bean
        SmartInitializingSingleton dispatchConsoleCheck(ListableBeanFactory beans) {
            return () -> {
                if (!beans.containsBean(WorkersWebConfiguration.ROUTES)) {
                    log.warn(
                            "The console and its API are off, because they need Spring MVC and do not run on WebFlux; the workers are not affected. Set dispatch.web.enabled=false to hide this warning");
                }
            };
        }
    }

    static class HasWorkers extends AnyNestedCondition {
        HasWorkers() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @ConditionalOnBean(Worker.class)
        static class OnWorkerBean {}

        @Conditional(HasJobs.class)
        static class OnRecurringMethod {}
    }

    static class HasJobs implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return !RecurringMethod.findAll(Objects.requireNonNull(context.getBeanFactory()))
                    .isEmpty();
        }
    }

    /** Replaces {@code @ConditionalOnProperty}, which treats {@code off}, {@code no} and {@code 0} as true. */
    static class Enabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isEnabled(context.getEnvironment());
        }
    }
}
