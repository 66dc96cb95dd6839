package dev.dispatch.engine.turn;

import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes changes by a callback after the commit; at once without a transaction. A crash in between loses them. */
public record AfterCommit<S>(Workers<S> workers) implements OnCommit<S> {

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    @Override
    public void enlist(String name, S state) {
        make("enlist", name, () -> workers.enlist(name, state));
    }

    @Override
    public void put(String name, S state) {
        make("put", name, () -> workers.put(name, state));
    }

    @Override
    public void run(String name) {
        make("run", name, () -> workers.run(name));
    }

    @Override
    public void terminate(String name) {
        make("terminate", name, () -> workers.terminate(name));
    }

    private static void make(String operation, String name, Runnable change) {
        if (!Transactions.isFollowed()) {
            change.run();
            return;
        }
        Transactions.afterCommit(isLate -> {
            try {
                change.run();
            } catch (RuntimeException e) {
                // The caller would take an exception for a rollback
                log.error(
                        "A transaction has committed, but could not {} the worker {}; nothing retries that",
                        operation,
                        name,
                        e);
            }
        });
    }
}
