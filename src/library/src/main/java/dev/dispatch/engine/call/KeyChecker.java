package dev.dispatch.engine.call;

import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.worker.WorkersUnavailableException;

/** Asks the store of a kind whether a message for an absent worker is a repeat. Thread-safe. */
public interface KeyChecker {

    KeyChecker WITHOUT_STORE = (message, keptSince) -> KeyCheck.notFound(keptSince);

    /**
     * Checks a message that has a key. The roster must be asked first, because keys move from there to the store.
     *
     * @throws WorkersUnavailableException if the store does not answer
     */
    KeyCheck check(Message message, long keptSince);
}
