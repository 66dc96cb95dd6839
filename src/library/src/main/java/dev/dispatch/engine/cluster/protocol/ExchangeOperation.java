package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.member.MemberConfig;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.value.Exchange;
import java.util.Map.Entry;
import org.jspecify.annotations.Nullable;

/**
 * The operation that carries an exchange to the owner of a roster. It hands out turns only if it runs in the sender's
 * process, so the due workers are never serialized. Backups replay it as {@link ExchangeTurns}.
 */
public final class ExchangeOperation
        implements EntryProcessor<Integer, WorkerRoster, long @Nullable []>, HazelcastInstanceAware {
    private static final long serialVersionUID = 1;

    private final transient Exchange.@Nullable Watcher watcher;
    private transient volatile ExchangeTurns command;
    private transient volatile Exchange.@Nullable Answer answer;

    public ExchangeOperation(ExchangeTurns command, Exchange.@Nullable Watcher watcher) {
        this.command = command;
        this.watcher = watcher;
    }

    public ExchangeTurns command() {
        return command;
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance hazelcast) {
        String process = hazelcast.getCluster().getLocalMember().getAttribute(MemberConfig.PROCESS);
        if (!command.exchange().process().toString().equals(process)) {
            command = new ExchangeTurns(command.exchange().withoutRequest(), command.creates());
        }
    }

    @Override
    public long @Nullable [] process(Entry<Integer, @Nullable WorkerRoster> entry) {
        WorkerRoster roster = entry.getValue();
        if (roster == null || !roster.isLoaded() || command.exchange().request() == null) {
            return command.process(entry);
        }
        Exchange.Answer given = roster.exchange(command.exchange(), watcher);
        answer = given;
        return given.revoked();
    }

    @Override
    public EntryProcessor<Integer, WorkerRoster, long @Nullable []> getBackupProcessor() {
        return command;
    }

    /**
     * The answer to the exchange. If the operation ran in another process, the answer has only the {@code revoked}
     * tokens that it returned.
     */
    public Exchange.Answer answer(long @Nullable [] revoked) {
        Exchange.Answer given = answer;
        return given != null ? given : new Exchange.Answer(revoked == null ? new long[0] : revoked);
    }
}
