package dev.dispatch.engine.call;

import dev.dispatch.engine.outbox.CurrentTransaction;
import dev.dispatch.worker.Workers;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of changes that ignore the transaction around them, once for each method of a kind. Thread-safe. */
final class RollbackWarnings {
    private static final Set<String> METHODS_OF_ON_COMMIT = Set.of("enlist", "put", "run", "terminate");

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final String kind;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    RollbackWarnings(String kind) {
        this.kind = kind;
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
