package dev.dispatch.engine.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

@ExtendWith(OutputCaptureExtension.class)
class RollbackWarningsTests {
    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final TestWorkers<String> workers = new TestWorkers<>((state, turn) -> state, String.class, Instant.EPOCH);
    private final TransactionTemplate transactions =
            new TransactionTemplate(new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));

    private void change() {
        workers.put("Ada", "new");
        workers.update("Ada", state -> "updated");
        workers.run("Ada");
        workers.pause("Ada");
        workers.resume("Ada");
        workers.terminate("Ada");
    }

    @Test
    void eachMethodThatIgnoresATransactionWarnsOnce(CapturedOutput log) {
        change();
        transactions.executeWithoutResult(status -> workers.onCommit().run("Ada"));
        assertThat(log).doesNotContain("of test takes effect");

        transactions.executeWithoutResult(status -> change());
        transactions.executeWithoutResult(status -> change());

        for (String method : List.of("put", "update", "run", "pause", "resume", "terminate")) {
            assertThat(log).containsOnlyOnce(method + " of test takes effect before the transaction");
        }
        assertThat(log).doesNotContain("enlist of test", "onCommit().update", "onCommit().pause");
    }
}
