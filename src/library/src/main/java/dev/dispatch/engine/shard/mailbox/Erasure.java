package dev.dispatch.engine.shard.mailbox;

import java.util.List;

/** Makes a save delete the row of a worker, and its waiting rows of the outbox. */
public record Erasure(String name) implements MailChange {
    @Override
    public Object identity() {
        return List.of(name);
    }
}
