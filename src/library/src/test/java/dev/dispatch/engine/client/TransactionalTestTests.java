package dev.dispatch.engine.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.worker.TestWorkers;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A user's test that Spring wraps in a transaction. */
@SpringJUnitConfig(TransactionalTestTests.Transactions.class)
@Transactional
class TransactionalTestTests {
    static class Transactions {
        @Bean
        static JdbcTransactionManager transactionManager() {
            return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }
    }

    @Test
    void plainOperationsAreAllowed() {
        TestWorkers<Integer> accounts = new TestWorkers<>((balance, turn) -> balance, Integer.class, Instant.EPOCH);
        assertThat(TransactionSynchronizationManager.isActualTransactionActive())
                .isTrue();

        accounts.put("Ada", 1);

        assertThat(accounts.find("Ada")).isPresent();
    }
}
