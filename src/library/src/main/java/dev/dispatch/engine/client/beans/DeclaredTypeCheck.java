package dev.dispatch.engine.client.beans;

import dev.dispatch.engine.turn.recurring.RecurringMethod;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Worker;
import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ClassUtils;

/**
 * Refuses a bean whose declaration Dispatch would otherwise ignore. Dispatch finds kinds and jobs before any bean
 * exists, so it sees only the declared types. A {@code @Bean} method that returns an interface can hide the rest.
 */
public final class DeclaredTypeCheck implements BeanPostProcessor, AopInfrastructureBean {
    public static final String BEAN = "dispatchDeclaredTypeCheck";

    private final ConfigurableListableBeanFactory beans;

    public DeclaredTypeCheck(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition) {
            Class<?> actual = ClassUtils.getUserClass(AopUtils.getTargetClass(bean));
            Method factory = definition.getResolvedFactoryMethod();
            Class<?> declared = factory != null
                    ? factory.getReturnType()
                    : definition.hasBeanClass() ? definition.getBeanClass() : actual;
            checkKind(name, factory, declared, actual);
            if (WorkerBean.isPipelined(factory, actual)) {
                checkPipelined(name, factory, declared, actual);
            }
            if (declared != actual) {
                checkReceiver(name, declared, actual);
                checkJobs(name, declared, actual);
            }
        }
        return bean;
    }

    private static void checkKind(String name, @Nullable Method factory, Class<?> declared, Class<?> actual) {
        String kind = WorkerBean.annotatedKind(factory, actual);
        if (kind == null) {
            return;
        }
        if (!Worker.class.isAssignableFrom(actual)) {
            throw new StartRefusedException(
                    "The bean '%s' has a @Kind, but is no Worker; implement Worker or Receiver".formatted(name));
        }
        if (!Worker.class.isAssignableFrom(declared) || !kind.equals(WorkerBean.annotatedKind(factory, declared))) {
            throw hidden(name, declared, "its @Kind", actual.getName());
        }
    }

    private static void checkPipelined(String name, @Nullable Method factory, Class<?> declared, Class<?> actual) {
        if (!Receiver.class.isAssignableFrom(actual)) {
            throw new StartRefusedException(
                    "The bean '%s' is @Pipelined, but takes no messages; implement Receiver".formatted(name));
        }
        if (!WorkerBean.isPipelined(factory, declared)) {
            throw hidden(name, declared, "its @Pipelined", actual.getName());
        }
    }

    private static void checkReceiver(String name, Class<?> declared, Class<?> actual) {
        if (Receiver.class.isAssignableFrom(declared)) {
            ReceiverTypes.requireScheduleForTurn(actual, name);
        } else if (Receiver.class.isAssignableFrom(actual)) {
            throw hidden(name, declared, "the type of its messages", "Receiver<State, Message>");
        }
    }

    private static void checkJobs(String name, Class<?> declared, Class<?> actual) {
        List<Recurring> jobs = RecurringMethod.annotationsOf(actual);
        if (!jobs.isEmpty()) {
            List<Recurring> visible = RecurringMethod.annotationsOf(declared);
            if (visible.size() < jobs.size() || !visible.containsAll(jobs)) {
                throw hidden(name, declared, "a @Recurring method", actual.getName());
            }
        }
    }

    private static StartRefusedException hidden(String name, Class<?> declared, String what, String remedy) {
        return new StartRefusedException("The bean '%s' is declared as %s, which hides %s; declare it as %s"
                .formatted(name, declared.getSimpleName(), what, remedy));
    }
}
