package dev.dispatch.bench.messages;

/**
 * The state of a worker, or a row.
 *
 * @param cents the balance, which is also the number of deposits
 * @param lastKey the idempotency key of the last deposit
 * @param outOfOrder how many deposits have overtaken an earlier one
 */
public record Account(long cents, String lastKey, long outOfOrder) {

    static final Account EMPTY = new Account(0, "", 0);

    /** The account after a {@link Deposit}. */
    Account plus(String key, long predecessors) {
        return new Account(cents + 1, key, outOfOrder + (cents < predecessors ? 1 : 0));
    }
}
