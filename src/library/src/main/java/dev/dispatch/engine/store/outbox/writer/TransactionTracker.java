package dev.dispatch.engine.store.outbox.writer;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Listens to the transaction managers of the application, and begins a {@link TrackedTransaction} with each of theirs.
 */
public final class TransactionTracker implements BeanPostProcessor, SmartInitializingSingleton {

    private static final TransactionExecutionListener LISTENER = new TransactionExecutionListener() {
        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null
                    && !transaction.isNested()
                    && TransactionSynchronizationManager.isSynchronizationActive()) {
                TrackedTransaction.begin(transaction);
            }
        }

        @Override
        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
            TrackedTransaction.forget(transaction);
        }

        @Override
        public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
            TrackedTransaction.forget(transaction);
        }
    };

    private final BeanFactory application;

    public TransactionTracker(BeanFactory application) {
        this.application = application;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        track(bean);
        return bean;
    }

    /**
     * Finds the managers that no post-processor sees: early beans, registered objects, and those of a parent context.
     */
    @Override
    public void afterSingletonsInstantiated() {
        BeanFactory level = application;
        while (level instanceof ConfigurableBeanFactory beans) {
            for (String name : beans.getSingletonNames()) {
                track(beans.getSingleton(name));
            }
            level = beans.getParentBeanFactory();
        }
    }

    private static void track(@Nullable Object bean) {
        if (bean instanceof PlatformTransactionManager
                && bean instanceof ConfigurableTransactionManager manager
                && !manager.getTransactionExecutionListeners().contains(LISTENER)) {
            // A copy, because the list may be immutable, or in use by another thread
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.add(LISTENER);
            manager.setTransactionExecutionListeners(listeners);
        }
    }
}
