package dev.dispatch.engine.client.beans;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.GiveUpHandler;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

@SpringJUnitConfig
@AutoConfigureTestWorkers({TurnRollbackInterceptorTests.Orders.class, TurnRollbackInterceptorTests.Carts.class})
class TurnRollbackInterceptorTests {
    @Configuration
    @EnableResilientMethods
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {
        @Bean
        JdbcTransactionManager transactions() {
            return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }
    }

    /** The first try of each worker fails. */
    static class Orders implements Worker<String> {
        private final Set<String> tried = new HashSet<>();

        @Override
        @Retryable(delay = 0)
        @Transactional
        public String turn(String state, Turn turn) {
            if (tried.add(turn.name())) {
                turn.finish();
                turn.next(Duration.ofDays(1));
                if (turn.name().equals("Throws")) {
                    throw new IllegalStateException("Deadlock");
                }
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        throw new IllegalStateException("Could not serialize access");
                    }
                });
            } else if (turn.name().equals("Finishes")) {
                turn.finish();
            }
            return "done";
        }
    }

    private final TestWorkers<String> orders;

    @Autowired
    TurnRollbackInterceptorTests(TestWorkers<String> orders) {
        this.orders = orders;
    }

    @ParameterizedTest
    @ValueSource(strings = {"Throws", "Fails at its commit"})
    void failedTryLeavesNeitherFinishNorNextBehind(String name) {
        orders.enlist(name, "new");
        orders.pass(Duration.ZERO);
        assertThat(orders.find(name)).get().returns("done", Status::state).returns(null, Status::nextTurn);
    }

    @Test
    void successfulTryFinishesTheWorker() {
        orders.enlist("Finishes", "new");
        orders.pass(Duration.ZERO);
        assertThat(orders.find("Finishes")).isEmpty();
    }

    record Cart(List<String> items) {}

    static class Carts implements GiveUpHandler<Cart> {
        private final Set<String> refunded = new HashSet<>();
        private int tries;

        @Override
        @Retryable(delay = 0)
        public Cart giveUp(Cart cart, String failure, Turn turn) {
            cart.items().add("Refund");
            if (refunded.add(turn.name())) {
                turn.finish();
                throw new IllegalStateException("Deadlock");
            }
            return cart;
        }

        @Override
        @Retryable(delay = 0)
        @Transactional
        public Cart turn(Cart cart, Turn turn) {
            if (turn.name().equals("Declined")) {
                throw new IllegalStateException("The card was declined");
            }
            tries++;
            cart.items().add("Try " + tries);
            if (tries < 3) {
                throw new IllegalStateException("Deadlock");
            }
            return cart;
        }
    }

    @Test
    void failedTryOfAHandlerLeavesNothingBehind(@Autowired TestWorkers<Cart> carts) {
        carts.maxAttempts(1).enlist("Declined", new Cart(List.of()));

        carts.pass(Duration.ZERO);

        assertThat(carts.find("Declined").orElseThrow().state().items()).containsExactly("Refund");
    }

    @Test
    void failedTryLeavesNoChangeInTheState(@Autowired TestWorkers<Cart> carts) {
        carts.enlist("Ada", new Cart(List.of()));
        carts.pass(Duration.ZERO);
        assertThat(carts.find("Ada").orElseThrow().state().items()).containsExactly("Try 3");
    }
}
