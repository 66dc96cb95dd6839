package dev.dispatch.engine.model.mailbox;

/**
 * Notes that messages of a worker have come and gone between two saves, so the store needs no rows for them. But if the
 * store rejects the worker, their rows must stay in the outbox.
 */
public record UnstoredMessages(String name) implements MailChange {

    @Override
    public Object identity() {
        return name;
    }
}
