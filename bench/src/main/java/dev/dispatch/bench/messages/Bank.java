package dev.dispatch.bench.messages;

import java.util.List;
import java.util.Map;

/** A system that keeps numbered accounts. Each change is durable when its method returns. Thread-safe. */
interface Bank {

    /** Whether a deposit that has failed so may have arrived. It is then repeated with its key. */
    default boolean isTimeout(RuntimeException failure) {
        return false;
    }

    /** Creates empty accounts. */
    void open(int from, int count);

    /** Returns the account after the deposit. */
    Account call(Deposit deposit);

    /** Does not have to wait until the deposit is handled. */
    void send(Deposit deposit);

    /** Does not have to wait until the deposits are handled. */
    void sendInTransaction(List<Deposit> deposits);

    /** Lets the deposits for an account wait until {@link #resume}. */
    default void pause(int account) {
        throw new UnsupportedOperationException("This system has no mailboxes");
    }

    default void resume(int account) {
        throw new UnsupportedOperationException("This system has no mailboxes");
    }

    /** How many deposits this process has handled. */
    long handled();

    Account find(int account);

    /** All accounts, by number. */
    Map<Integer, Account> accounts();
}
