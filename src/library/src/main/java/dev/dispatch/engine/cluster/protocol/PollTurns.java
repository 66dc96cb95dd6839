package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.poll.Poll;
import java.util.Map.Entry;
import org.jspecify.annotations.Nullable;

/**
 * Ends and begins attempts, and answers which of the running ones are revoked.
 *
 * @param creates whether it creates shards that do not exist yet; false if they are loaded from a store
 */
public record PollTurns(Poll poll, boolean creates) implements ShardOperation<long[]> {
    @Override
    public long @Nullable [] process(Entry<Integer, @Nullable Shard> entry) {
        if (creates && entry.getValue() == null) {
            entry.setValue(new Shard());
        }
        return ShardOperation.super.process(entry);
    }

    @Override
    public long[] run(Shard shard) {
        return shard.poll(poll).revoked();
    }
}
