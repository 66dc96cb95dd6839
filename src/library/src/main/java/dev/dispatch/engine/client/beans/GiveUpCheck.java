package dev.dispatch.engine.client.beans;

import dev.dispatch.engine.turn.settings.KindSettings;
import dev.dispatch.engine.turn.settings.LibrarySetting;
import dev.dispatch.worker.GiveUpHandler;
import dev.dispatch.worker.Workers;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.env.Environment;

/**
 * Warns about a {@link GiveUpHandler} that can never run. It waits until the beans exist, because a {@code @Bean}
 * method that returns a {@code Worker} hides the handler.
 */
record GiveUpCheck(BeanFactory beans, List<WorkerBean> workers, KindSettings settings)
        implements SmartInitializingSingleton, AopInfrastructureBean {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    @Override
    public void afterSingletonsInstantiated() {
        for (WorkerBean worker : workers) {
            if (beans.isTypeMatch(worker.name(), GiveUpHandler.class)
                    && settings.ofKind(worker.kind()).maxAttempts() == null
                    && !LibrarySetting.CALLER_ONLY.valueIn(beans.getBean(Environment.class))) {
                log.warn(
                        "The GiveUpHandler of {} never runs, because its turns are retried without a limit. Set dispatch.workers.{}.max-attempts",
                        worker.kind(),
                        worker.kind());
            }
        }
    }
}
