package dev.dispatch.bench.messages;

/**
 * A deposit of one cent.
 *
 * @param account the number of the account
 * @param key the idempotency key
 * @param predecessors how many deposits the account must have handled before this one
 */
record Deposit(int account, String key, long predecessors) {}
