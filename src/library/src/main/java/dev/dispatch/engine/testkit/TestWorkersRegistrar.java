package dev.dispatch.engine.testkit;

import dev.dispatch.engine.client.beans.WorkerEventPublisher;
import dev.dispatch.engine.client.beans.WorkersRegistrar;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.recurring.JobReconciler;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.WorkerInstance;
import dev.dispatch.worker.WorkerInstances;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Adds the beans of {@link AutoConfigureTestWorkers}. With its clock in the context, the auto-configuration starts no
 * engine.
 */
public final class TestWorkersRegistrar implements ImportBeanDefinitionRegistrar {
    private static final String CLOCK = "dispatchTestClock";

    private final Environment environment;

    TestWorkersRegistrar(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void registerBeanDefinitions(AnnotationMetadata test, BeanDefinitionRegistry registry) {
        MergedAnnotation<?> annotation = test.getAnnotations().get(AutoConfigureTestWorkers.class);
        ListableBeanFactory beans = (ListableBeanFactory) registry;
        AnnotatedBeanDefinitionReader reader = new AnnotatedBeanDefinitionReader(registry, environment);
        for (Class<?> type : annotation.getClassArray("value")) {
            if (beans.getBeanNamesForType(type, true, false).length == 0) {
                reader.register(type); // under the name that a scan would give it, which is its kind
            }
        }
        if (!registry.containsBeanDefinition(CLOCK)) {
            ManualClock clock = new ManualClock(start(annotation.getString("start")));
            reader.registerBean(ManualClock.class, CLOCK, () -> clock);
            reader.registerBean(ClockBeans.class, "dispatchTestClockBeans", () -> new ClockBeans(clock));
            reader.registerBean(Events.class, "dispatchTestEvents");
            reader.registerBean(OneInstance.class, "dispatch.instances", OneInstance::new);
            reader.registerBean(Rollback.class, "dispatchTestRollback", () -> new Rollback(clock));
            reader.registerBean(
                    WorkersRegistrar.class,
                    "dispatchTestWorkersRegistrar",
                    () -> new WorkersRegistrar(
                            TestWorkers.class, kinds -> {}, kind -> workers(kind, clock, beans.getBean(Events.class))));
        }
    }

    private static Instant start(String text) {
        try {
            return text.isEmpty() ? InstantSource.system().instant() : Instant.parse(text);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "@AutoConfigureTestWorkers(start = \"%s\"): must be a time such as 2027-01-01T00:00:00Z"
                            .formatted(text),
                    e);
        }
    }

    private static Workers<?> workers(WorkerKind<?> kind, ManualClock clock, Events events) {
        Workers<?> workers =
                newTestWorkers(new ManualShard<>(kind, clock, new WorkerEventPublisher(events.publisher())));
        if (kind.isRecurring()) {
            new JobReconciler(workers, kind.jobNames(), Map::of, clock::now).run();
        }
        return workers;
    }

    /** The constructor is private, as it takes a type of the engine. */
    private static Workers<?> newTestWorkers(ManualShard<?> shard) {
        try {
            return BeanUtils.instantiateClass(TestWorkers.class.getDeclaredConstructor(ManualShard.class), shard);
        } catch (NoSuchMethodException e) {
            throw new LinkageError("TestWorkers takes no shard", e);
        }
    }

    /** Holds the publisher of the context, which can be injected but not looked up. */
    record Events(ApplicationEventPublisher publisher) {}

    /** Not a record, because an aspect of the application needs a subclass. */
    static class OneInstance implements WorkerInstances {
        @Override
        public String ownName() {
            return ManualShard.INSTANCE;
        }

        @Override
        public List<String> names() {
            return List.of(ownName());
        }

        @Override
        public List<WorkerInstance> all() {
            return List.of(new WorkerInstance(ownName(), WorkerInstance.State.ACTIVE, 1, true));
        }

        @Override
        public void drain(String name) {
            requireOwn(name);
            throw new IllegalStateException("Cannot drain %s: it is the last active instance".formatted(name));
        }

        @Override
        public void resume(String name) {
            requireOwn(name);
        }

        private void requireOwn(String name) {
            if (!name.equals(ownName())) {
                throw new NoSuchElementException(
                        "There is no instance '%s'; a test has only %s".formatted(name, ownName()));
            }
        }
    }

    /**
     * Undoes each test method, as Spring caches the context. Knows events by name, so that Dispatch needs no
     * spring-test.
     */
    private static final class Rollback implements ApplicationListener<ApplicationEvent> {
        private static final String EVENTS = "org.springframework.test.context.event.";

        private final ManualClock clock;
        private Runnable savepoint = () -> {};

        Rollback(ManualClock clock) {
            this.clock = clock;
        }

        @Override
        public void onApplicationEvent(ApplicationEvent event) {
            switch (event.getClass().getName()) {
                case EVENTS + "BeforeTestMethodEvent" -> savepoint = clock.savepoint();
                case EVENTS + "AfterTestMethodEvent" -> savepoint.run();
                default -> {}
            }
        }
    }
}
