package dev.dispatch.engine.call;

import dev.dispatch.engine.state.MessageCodec;
import dev.dispatch.engine.state.TypeCheck;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the {@link TypeCheck} of all kinds late in the start. The check initializes enums, whose constructors may need
 * something that the application sets during its start. An enum whose initialization has failed once stays unusable.
 *
 * <p>Subtypes are checked when the application is ready. Declared types are checked earlier, because an
 * {@code ApplicationRunner} may never return. That is safe, because the codecs have already initialized the enums in
 * the declared types.
 */
final class DeferredTypeCheck implements SmartInitializingSingleton, ApplicationContextAware {
    private final TypeCheck check = new TypeCheck();
    private final List<Runnable> pending = new CopyOnWriteArrayList<>();
    private @Nullable ApplicationContext context;

    void add(JsonMapper mapper, JavaType state, @Nullable MessageCodec messages) {
        pending.add(() -> check.warnAboutDeclaredTypes(mapper, state, messages));
    }

    @Override
    public void setApplicationContext(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public void afterSingletonsInstantiated() {
        pending.forEach(Runnable::run);
        var application = (ConfigurableApplicationContext) Objects.requireNonNull(context);
        // Only a SpringApplication announces its readiness, and only its context has the arguments as a bean
        boolean isSpringApplication =
                application.getBeanNamesForType(ApplicationArguments.class, true, false).length > 0;
        application.addApplicationListener(event -> {
            if (isSpringApplication ? announcesReadiness(event) : event instanceof ContextRefreshedEvent) {
                check.warnAboutSubtypes();
            }
        });
    }

    /** This event comes after all runners and all listeners of {@code ApplicationReadyEvent}. */
    private static boolean announcesReadiness(ApplicationEvent event) {
        return event instanceof AvailabilityChangeEvent<?> change
                && change.getState() == ReadinessState.ACCEPTING_TRAFFIC;
    }
}
