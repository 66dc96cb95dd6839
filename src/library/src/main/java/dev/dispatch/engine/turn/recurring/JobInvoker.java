package dev.dispatch.engine.turn.recurring;

import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Workers;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ReflectionUtils;

/**
 * Calls a {@link Recurring} method through the proxy of its bean, so that advice such as {@code @Transactional}
 * applies. Thread-safe.
 */
final class JobInvoker {
    private static final String NO_SCHEDULED = "remove @Scheduled, which would also run the method at each instance";
    private static final String NO_ASYNC =
            "the method must return only when its work is done; use no @Async, and return no future or publisher";

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final RecurringMethod job;
    private final BeanFactory beans;

    /** Refuses the start if the method cannot be a job. */
    JobInvoker(RecurringMethod job, BeanFactory beans) {
        this.job = job;
        this.beans = beans;
        Method method = job.method();
        if (method.getParameterCount() > 0
                && !List.of(method.getParameterTypes()).equals(List.of(Turn.class))) {
            throw job.refusal("the method must have no parameter, or one Turn, and cannot be a suspending function");
        }
        if (AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)) {
            throw job.refusal(NO_SCHEDULED);
        }
        if (isAsynchronous(method, method.getDeclaringClass())) {
            throw job.refusal(NO_ASYNC);
        }
    }

    /** Warns of the same mistakes in a subclass, or in a repeated annotation. */
    private void warnOfMistakesIn(Class<?> type) {
        Method method = AopUtils.getMostSpecificMethod(job.method(), type);
        boolean isScheduled = !AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class)
                .isEmpty();
        if (isScheduled || isAsynchronous(method, type)) {
            log.warn("Runs of the job {} can overlap: {}", job, isScheduled ? NO_SCHEDULED : NO_ASYNC);
        }
    }

    private static boolean isAsynchronous(Method method, Class<?> type) {
        Class<?> result = method.getReturnType();
        return AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(type, Async.class)
                || Future.class.isAssignableFrom(result)
                || CompletionStage.class.isAssignableFrom(result)
                || (!result.isPrimitive()
                        && ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null);
    }

    /** Refuses the start if the proxy of a singleton cannot pass the call on. Creates the bean if it is lazy. */
    void checkBean() {
        Class<?> type = job.type();
        if (beans.isSingleton(job.bean())) {
            Object bean = beans.getBean(job.bean());
            var _ = invocableOn(bean);
            type = AopProxyUtils.ultimateTargetClass(bean);
        }
        warnOfMistakesIn(type);
    }

    /** Throws what the method throws. */
    void invoke(Turn turn) throws Exception {
        Object bean = beans.getBean(job.bean());
        Method method = invocableOn(bean);
        try {
            method.invoke(bean, method.getParameterCount() == 0 ? new Object[0] : new Object[] {turn});
        } catch (InvocationTargetException e) {
            ReflectionUtils.rethrowException(e.getTargetException());
        }
    }

    private Method invocableOn(Object bean) {
        Class<?> actual = AopProxyUtils.ultimateTargetClass(bean);
        int modifiers = AopUtils.getMostSpecificMethod(job.method(), actual).getModifiers();
        boolean isStatic = Modifier.isStatic(modifiers);
        // Such a call would run on the proxy itself, whose fields are null
        if (!isStatic
                && AopUtils.isCglibProxy(bean)
                && (Modifier.isPrivate(modifiers) || Modifier.isFinal(modifiers))) {
            throw job.refusal("the bean has a proxy, so the method must be neither private nor final");
        }
        try {
            Method method = isStatic ? job.method() : AopUtils.selectInvocableMethod(job.method(), bean.getClass());
            ReflectionUtils.makeAccessible(method);
            return method;
        } catch (IllegalStateException e) {
            throw job.refusal(
                    "the proxy of the bean lacks the method; add it to an interface, or set spring.aop.proxy-target-class=true");
        }
    }
}
