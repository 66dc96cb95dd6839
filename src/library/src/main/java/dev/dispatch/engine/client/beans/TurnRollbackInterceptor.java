package dev.dispatch.engine.client.beans;

import dev.dispatch.engine.store.outbox.writer.CurrentTransaction;
import dev.dispatch.engine.turn.CurrentTurn;
import dev.dispatch.engine.turn.recurring.RecurringMethod;
import dev.dispatch.worker.GiveUpHandler;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.util.ArrayList;
import java.util.List;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Undoes {@code finish}, {@code next} and {@code afterTurn} of a try that fails inside the proxy of a worker or a job.
 * Advice such as {@code @Retryable} catches that failure, so the engine sees only one attempt, which succeeds. The next
 * try also gets new copies of the state and the message. The transaction of a failed try {@linkplain FailedTurnRollback
 * rolls back}.
 *
 * <p>This processor has no order, so it runs after the processors that create proxies.
 */
public final class TurnRollbackInterceptor implements BeanPostProcessor, AopInfrastructureBean {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final List<RecurringMethod> jobs;

    public TurnRollbackInterceptor(List<RecurringMethod> jobs) {
        this.jobs = jobs;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        List<String> methods = new ArrayList<>();
        for (RecurringMethod job : jobs) {
            if (job.bean().equals(name)) {
                methods.add(job.method().getName());
            }
        }
        if (bean instanceof Worker<?>) {
            methods.addAll(List.of("turn", "receive"));
        }
        if (bean instanceof GiveUpHandler<?>) {
            methods.add("giveUp");
        }
        Object layer = bean;
        while (!methods.isEmpty() && layer instanceof Advised proxy) {
            addSavepoints(proxy, name, methods);
            layer = AopProxyUtils.getSingletonTarget(proxy);
        }
        return bean;
    }

    private static void addSavepoints(Advised proxy, String bean, List<String> methods) {
        if (proxy.isFrozen()) {
            log.warn(
                    "The proxy of {} is frozen; a turn that throws a checked exception still commits its transaction, and if the proxy retries a turn, finish(), next() and afterTurn() of the failed try still count",
                    bean);
            return;
        }
        // Any advice may fail, as a commit does, and any advice may catch the failure
        for (int position = proxy.getAdvisorCount(); position > 0; position--) {
            proxy.addAdvisor(position, savepoint(methods, proxy.getAdvisors()[position - 1].getAdvice()));
        }
    }

    private static Advisor savepoint(List<String> methods, Advice outer) {
        var advisor = new NameMatchMethodPointcutAdvisor((MethodInterceptor) call -> proceed(call, outer));
        advisor.setMappedNames(methods.toArray(String[]::new));
        return advisor;
    }

    private static @Nullable Object proceed(MethodInvocation call, Advice outer) throws Throwable {
        Runnable rollback = CurrentTurn.beginTry(call.getArguments());
        if (rollback == null) {
            return call.proceed();
        }
        try {
            return call.proceed();
        } catch (Throwable failure) {
            rollback.run();
            if (CurrentTransaction.IS_SUPPORTED) {
                FailedTurnRollback.mark(outer, call, failure);
            }
            throw failure;
        }
    }
}
