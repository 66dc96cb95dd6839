package dev.dispatch.engine.client.beans;

import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;

/**
 * Rolls back the transaction of a turn that throws a checked exception. Spring would commit it, although the turn has
 * failed and is retried. A class of its own, which is loaded only if the application has transactions.
 */
final class FailedTurnRollback {

    private FailedTurnRollback() {}

    /** Marks the transaction that this advice has begun around a call, if it has begun one. */
    static void mark(Advice advice, MethodInvocation call, Throwable failure) {
        if (!(advice instanceof TransactionAspectSupport transactions)) {
            return;
        }
        TransactionAttributeSource source = transactions.getTransactionAttributeSource();
        Object target = call.getThis();
        TransactionAttribute attribute = source == null
                ? null
                : source.getTransactionAttribute(
                        call.getMethod(), target == null ? null : AopUtils.getTargetClass(target));
        if (attribute != null && !attribute.rollbackOn(failure) && !hasRuleFor(attribute, failure)) {
            TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
        }
    }

    /** For a failure that Spring commits, such a rule is {@code noRollbackFor}. */
    private static boolean hasRuleFor(TransactionAttribute attribute, Throwable failure) {
        return attribute instanceof RuleBasedTransactionAttribute rules
                && rules.getRollbackRules().stream().anyMatch(rule -> rule.getDepth(failure) >= 0);
    }
}
