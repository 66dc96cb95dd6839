package dev.dispatch.engine.shard.mailbox;

import java.util.UUID;

/** A message that was handled or discarded. */
public record RemovedMessage(String name, UUID id) implements MailChange {

    @Override
    public Object identity() {
        return id;
    }
}
