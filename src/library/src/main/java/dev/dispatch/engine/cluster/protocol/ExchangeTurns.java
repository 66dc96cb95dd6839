package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.value.Exchange;
import java.util.Map.Entry;
import org.jspecify.annotations.Nullable;

/**
 * Ends and begins attempts, and answers which of the running ones are revoked.
 *
 * @param creates whether it creates rosters that do not exist yet; false if they are loaded from a store
 */
public record ExchangeTurns(Exchange exchange, boolean creates) implements RosterOperation<long[]> {
    @Override
    public long @Nullable [] process(Entry<Integer, @Nullable WorkerRoster> entry) {
        if (creates && entry.getValue() == null) {
            entry.setValue(new WorkerRoster());
        }
        return RosterOperation.super.process(entry);
    }

    @Override
    public long[] run(WorkerRoster roster) {
        return roster.exchange(exchange).revoked();
    }
}
