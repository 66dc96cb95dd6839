package dev.dispatch.bench.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CallersTests {
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @ParameterizedTest
    @EnumSource(MessageShape.class)
    void correctBankPassesAudit(MessageShape shape) {
        assertThat(audit(shape, new MemoryBank())).isEmpty();
    }

    @Test
    void auditFindsLostDeposit() {
        Bank bank = new MemoryBank() {
            @Override
            public void send(Deposit deposit) {}
        };
        assertThat(audit(MessageShape.SEND, bank)).get().asString().contains("has 0 cents after 1 deposits");
    }

    @Test
    void auditFindsRepeatedDeposit() {
        Bank bank = new MemoryBank() {
            @Override
            public void send(Deposit deposit) {
                call(deposit);
                call(deposit);
            }
        };
        assertThat(audit(MessageShape.SEND, bank)).get().asString().contains("has 2 cents after 1 deposits");
    }

    @Test
    void auditFindsMailboxThatDrainsBackwards() {
        List<Deposit> mailbox = Collections.synchronizedList(new ArrayList<>());
        Bank bank = new MemoryBank() {
            @Override
            public void send(Deposit deposit) {
                mailbox.add(0, deposit);
            }

            @Override
            public void resume(int account) {
                mailbox.forEach(this::call);
            }
        };
        assertThat(audit(MessageShape.DRAIN, bank)).get().asString().contains("out of order");
    }

    @Test
    void callThatReturnsLaterStateFails() {
        Bank bank = new MemoryBank() {
            @Override
            public Account call(Deposit deposit) {
                return super.call(deposit).plus("later", 0);
            }
        };
        assertThatThrownBy(() -> audit(MessageShape.LONE, bank)).hasMessageContaining("after another message");
    }

    @Test
    void callThatTimesOutIsRepeatedWithItsKey() {
        List<String> keys = new ArrayList<>();
        Bank bank = new MemoryBank() {
            @Override
            public boolean isTimeout(RuntimeException failure) {
                return true;
            }

            @Override
            public Account call(Deposit deposit) {
                keys.add(deposit.key());
                if (keys.size() == 1) {
                    super.call(deposit);
                    throw new IllegalStateException("no reply");
                }
                return find(deposit.account()).plus("later", 0);
            }
        };
        assertThat(audit(MessageShape.LONE, bank)).isEmpty();
        assertThat(keys).containsExactly(keys.get(0), keys.get(0));
    }

    @Test
    void threeInstancesHave32CallersTogether() {
        Bank bank = new MemoryBank();
        long calls = 0;
        for (int instance = 0; instance < 3; instance++) {
            calls += new Callers(bank, threads, instance, 3)
                    .run(MessageShape.BUSY, Duration.ZERO)
                    .messages();
        }
        assertThat(calls).isEqualTo(32);
    }

    /** In an empty window, each caller does its work once. */
    private Optional<String> audit(MessageShape shape, Bank bank) {
        bank.open(0, Callers.ACCOUNTS);
        Callers callers = new Callers(bank, threads, 0, 1);
        assertThat(callers.run(shape, Duration.ZERO).messages()).isPositive();
        return Audit.firstError(List.of(callers.deposits()), bank.accounts());
    }

    private static class MemoryBank implements Bank {
        private final Map<Integer, Account> accounts = new ConcurrentHashMap<>();

        @Override
        public void open(int from, int count) {
            for (int account = from; account < from + count; account++) {
                accounts.put(account, Account.EMPTY);
            }
        }

        @Override
        public Account call(Deposit deposit) {
            return accounts.compute(
                    deposit.account(),
                    (number, before) -> Objects.requireNonNullElse(before, Account.EMPTY)
                            .plus(deposit.key(), deposit.predecessors()));
        }

        @Override
        public void send(Deposit deposit) {
            call(deposit);
        }

        @Override
        public void sendInTransaction(List<Deposit> deposits) {
            deposits.forEach(this::call);
        }

        @Override
        public void pause(int account) {}

        @Override
        public void resume(int account) {}

        @Override
        public long handled() {
            return accounts.values().stream().mapToLong(Account::cents).sum();
        }

        @Override
        public Account find(int account) {
            return Objects.requireNonNull(accounts.get(account));
        }

        @Override
        public Map<Integer, Account> accounts() {
            return accounts;
        }
    }
}
