package dev.dispatch.engine.client.beans;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.worker.GiveUpHandler;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

class FailedTurnRollbackTests {
    record Mail() implements WorkerMessage<String> {}

    /** Each method throws a checked exception, and notes whether its transaction commits. */
    @Kind("mails")
    @Transactional(noRollbackFor = FileNotFoundException.class)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Mails implements Receiver<String, Mail>, GiveUpHandler<String> {
        private final Map<String, Boolean> commits = new ConcurrentHashMap<>();

        public Map<String, Boolean> commits() {
            return commits;
        }

        private String fail(String method, IOException failure) throws IOException {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    commits.put(method, status == STATUS_COMMITTED);
                }
            });
            throw failure;
        }

        @Override
        public String turn(String state, Turn turn) throws IOException {
            return state.equals("excused")
                    ? fail("noRollbackFor", new FileNotFoundException())
                    : fail("turn", new IOException());
        }

        @Override
        public String receive(String state, Mail mail, Turn turn) throws IOException {
            return fail("receive", new IOException());
        }

        @Override
        public String giveUp(String state, String failure, Turn turn) throws IOException {
            return fail("giveUp", new IOException());
        }

        @Override
        public Schedule schedule(String state) {
            return state.equals("asleep") ? Schedule.never() : Schedule.once();
        }

        @Recurring(name = "digest", every = "1s")
        public void digest() throws IOException {
            fail("job", new IOException());
        }

        @Recurring(name = "export", cron = "0 0 0 29 2 *")
        public void export() throws IOException {
            fail("job that the application calls", new IOException());
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @Test
    void checkedExceptionOfATurnRollsBackUnlessTheAnnotationExcusesIt() {
        ConfigurableApplicationContext instance = ItemApplication.in(dispatch)
                .sources(Mails.class)
                .singleton("transactions", new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")))
                .run("--dispatch.workers.mails.max-attempts=1");
        Workers<String> mails = DispatchExtension.workers(instance, "mails");
        Mails bean = instance.getBean(Mails.class);

        mails.enlist(Map.of("Ada", "due", "Bob", "excused", "Eve", "asleep"));
        mails.send("Eve", new Mail());
        assertThatIOException().isThrownBy(bean::export);

        await().untilAsserted(() -> assertThat(bean.commits())
                .isEqualTo(Map.of(
                        "turn",
                        false,
                        "receive",
                        false,
                        "giveUp",
                        false,
                        "job",
                        false,
                        "noRollbackFor",
                        true,
                        "job that the application calls",
                        true)));
    }
}
