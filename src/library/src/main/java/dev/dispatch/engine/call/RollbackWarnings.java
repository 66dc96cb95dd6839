package dev.dispatch.engine.call;

import dev.dispatch.engine.store.outbox.writer.CurrentTransaction;
import dev.dispatch.engine.turn.CurrentTurn;
import dev.dispatch.worker.Workers;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of changes that ignore the transaction or turn around them, once for each method of a kind. Thread-safe. */
final class RollbackWarnings {
    private static final Set<String> METHODS_OF_ON_COMMIT = Set.of("enlist", "put", "run", "terminate", "send");

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final String kind;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    RollbackWarnings(String kind) {
        this.kind = kind;
    }

    void checkSend() {
        if (!CurrentTurn.isPresent()) {
            check("send");
        } else if (warned.add("send in a turn")) {
            log.warn(
                    "send of {} takes effect before the turn commits, and is repeated if the turn is retried; call afterTurn(turn).send instead",
                    kind);
        }
    }

    void check(String method) {
        if (CurrentTransaction.isWriting() && warned.add(method)) {
            log.warn(
                    "{} of {} takes effect before the transaction {} commits, and stays after a rollback; call {} instead",
                    method,
                    kind,
                    CurrentTransaction.name(),
                    METHODS_OF_ON_COMMIT.contains(method) ? "onCommit()." + method : method + " after the commit");
        }
    }
}
