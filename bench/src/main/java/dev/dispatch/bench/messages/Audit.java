package dev.dispatch.bench.messages;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Compares the accounts with the deposits that the callers have made. */
public final class Audit {
    private Audit() {}

    /**
     * Describes the first account that is wrong.
     *
     * @param deposits for each instance, how many deposits it has made into each account
     */
    public static Optional<String> firstError(List<long[]> deposits, Map<Integer, Account> accounts) {
        for (int number = 0; number < deposits.get(0).length; number++) {
            long expected = 0;
            for (long[] ofInstance : deposits) {
                expected += ofInstance[number];
            }
            Account account = accounts.get(number);
            if (account == null) {
                return Optional.of("account %d is missing".formatted(number));
            }
            if (account.cents() != expected) {
                return Optional.of(
                        "account %d has %d cents after %d deposits".formatted(number, account.cents(), expected));
            }
            if (account.outOfOrder() > 0) {
                return Optional.of(
                        "account %d has handled %d deposits out of order".formatted(number, account.outOfOrder()));
            }
        }
        return Optional.empty();
    }
}
