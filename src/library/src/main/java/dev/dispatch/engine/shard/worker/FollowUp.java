package dev.dispatch.engine.shard.worker;

import dev.dispatch.engine.shard.mailbox.MailChange;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * A change that a turn has made by {@code afterTurn}. With a store, the save of that turn writes it to the outbox.
 * Without a store, it stays in the shard until its target has confirmed it.
 *
 * @param name of the worker that has taken the turn; the row names the target
 */
public record FollowUp(UUID id, String name, OutboxRow row) implements MailChange {

    @Override
    public Object identity() {
        return List.of(id, name);
    }

    public boolean isFor(String kind, Predicate<String> names) {
        return row.shard().kind().equals(kind) && names.test(row.name());
    }
}
