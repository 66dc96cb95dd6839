package com.example.ledger;

import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/**
 * Adds a journal to the ledger, whose pages get their lines as messages. Transactions and a job also insert their lines
 * into the table {@code lines}. The journal has its own profile, because the ledger also runs on starters without
 * messages.
 */
@Configuration(proxyBeanMethods = false)
@Profile("journal")
class JournalConfiguration {
    /** {@code writer} is the id of the process that has added the last line. */
    record Page(List<String> lines, long writer) {}

    record Line(@Nullable String idempotencyKey, String text) implements WorkerMessage<Page> {}

    static class PageWorker implements Receiver<Page, Line> {
        @Override
        public Page receive(Page page, Line line, Turn turn) {
            return new Page(
                    LedgerApplication.plus(page.lines(), line.text()),
                    ProcessHandle.current().pid());
        }

        @Override
        public Page initial(String name) {
            return new Page(List.of(), 0);
        }
    }

    /** Lets clients tell the documented error of a failover from all other errors. */
    @RestControllerAdvice
    @Profile("journal")
    static class UnavailableAdvice {
        @ExceptionHandler
        ProblemDetail describe(WorkersUnavailableException e) {
            return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
        }
    }

    private final Workers<Page> pages;
    private final JdbcTemplate sql;
    private final TransactionTemplate transaction;

    JournalConfiguration(Workers<Page> pages, JdbcTemplate sql, TransactionTemplate transaction) {
        this.pages = pages;
        this.sql = sql;
        this.transaction = transaction;
    }

    @Bean
    static PageWorker pages() {
        return new PageWorker();
    }

    @Bean
    RouterFunction<?> journalRoutes() {
        return RouterFunctions.route()
                .POST("/send/{page}/{line}", request -> {
                    pages.send(request.pathVariable("page"), lineWithKey(request));
                    return ServerResponse.ok().body("sent");
                })
                .POST("/call/{page}/{line}", request -> {
                    Page page = pages.call(request.pathVariable("page"), lineWithKey(request));
                    return ServerResponse.ok().body("" + page.writer());
                })
                .POST("/{outcome:commit|rollback}/{page}/{line}", this::writeInTransaction)
                .build();
    }

    /** The message has no key, because a key would hide a doubled delivery. */
    @Recurring(name = "stamp", every = "250ms")
    void stamp(Turn turn) {
        String text = "job-" + turn.id();
        sql.update("INSERT INTO lines VALUES (?) ON CONFLICT DO NOTHING", text);
        pages.afterTurn(turn).send("stamps-" + turn.id().charAt(0), new Line(null, text));
    }

    /** The message has no key, like that of the job. */
    private ServerResponse writeInTransaction(ServerRequest request) {
        String outcome = request.pathVariable("outcome");
        String text = request.pathVariable("line");
        transaction.executeWithoutResult(status -> {
            sql.update("INSERT INTO lines VALUES (?)", text);
            pages.onCommit().send(request.pathVariable("page"), new Line(null, text));
            if (outcome.equals("rollback")) {
                status.setRollbackOnly();
            }
        });
        return ServerResponse.ok().body(outcome);
    }

    private static Line lineWithKey(ServerRequest request) {
        String text = request.pathVariable("line");
        return new Line(request.param("key").orElse(text), text);
    }
}
