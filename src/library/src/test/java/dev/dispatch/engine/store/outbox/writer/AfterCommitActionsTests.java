package dev.dispatch.engine.store.outbox.writer;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.OutboxRow;
import org.junit.jupiter.api.Test;
import org.mockito.InOrder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

class AfterCommitActionsTests {
    private final TransactionTemplate transactions =
            new TransactionTemplate(new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
    private final OutboxWriter writer = mock();

    @Test
    void commitOfSeveralRowsWakesTheirOwnersAndThenPausesOnce() {
        transactions.executeWithoutResult(_ -> {
            write("Ada");
            write("Bob");
            verifyNoInteractions(writer);
        });

        InOrder order = inOrder(writer);
        order.verify(writer).wake(any(), anyBoolean());
        order.verify(writer).pauseIfOverloaded();
        order.verifyNoMoreInteractions();
    }

    @Test
    void rollbackNeitherWakesNorPauses() {
        transactions.executeWithoutResult(transaction -> {
            write("Ada");
            transaction.setRollbackOnly();
        });

        verifyNoInteractions(writer);
    }

    private void write(String name) {
        NewWorker worker = new NewWorker(name, new byte[] {'1'}, Deadline.planned(0, 1));
        OutboxRow row = new OutboxRow(1, new ShardId("jobs", 0), OutboxRow.Operation.ENLIST, 1, name, worker, null);
        AfterCommitActions.of(CallerContext.WRITING).wake(writer, row);
    }
}
