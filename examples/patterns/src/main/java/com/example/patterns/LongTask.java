package com.example.patterns;

import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import java.time.Duration;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;

/**
 * A long task in steps: an audit adds up a ledger, one page in each turn. The state is its progress, and at the end its
 * result. A cancel arrives between two pages.
 */
@Component
@Kind("audits")
class LongTask implements Receiver<LongTask.Audit, LongTask.Cancel> {
    interface Ledger {
        long centsOnPage(String audit, int page) throws Exception;
    }

    record Audit(int pages, int pagesDone, long cents, boolean cancelled) {
        static Audit of(int pages) {
            Assert.isTrue(pages >= 0, "The number of pages must not be negative");
            return new Audit(pages, 0, 0, false);
        }

        boolean done() {
            return cancelled || pagesDone >= pages;
        }
    }

    record Cancel() implements WorkerMessage<Audit> {}

    private final Ledger ledger;

    LongTask(Ledger ledger) {
        this.ledger = ledger;
    }

    @Override
    public Audit turn(Audit audit, Turn turn) throws Exception {
        if (audit.done()) {
            return audit; // without finish(), the worker stays, and find returns the result
        }
        long cents = ledger.centsOnPage(turn.name(), audit.pagesDone());
        turn.next(Duration.ZERO);
        return new Audit(audit.pages(), audit.pagesDone() + 1, Math.addExact(audit.cents(), cents), false);
    }

    @Override
    public Audit receive(Audit audit, Cancel cancel, Turn turn) {
        return audit.done() ? audit : new Audit(audit.pages(), audit.pagesDone(), audit.cents(), true);
    }

    @Override
    public Schedule schedule(Audit audit) {
        return Schedule.once();
    }
}
