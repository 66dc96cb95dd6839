package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.poll.Poll;
import java.util.Map.Entry;
import org.jspecify.annotations.Nullable;

/**
 * The operation that carries a poll to the owner of a shard. It hands out turns only if it runs in the sender's
 * process, so the due workers are never serialized. Backups replay it as {@link PollTurns}.
 */
public final class PollOperation implements EntryProcessor<Integer, Shard, long @Nullable []>, HazelcastInstanceAware {
    private static final long serialVersionUID = 1;

    private final transient Poll.@Nullable Watcher watcher;
    private transient volatile PollTurns command;
    private transient volatile Poll.@Nullable Answer answer;

    public PollOperation(PollTurns command, Poll.@Nullable Watcher watcher) {
        this.command = command;
        this.watcher = watcher;
    }

    public PollTurns command() {
        return command;
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance hazelcast) {
        String process = hazelcast.getCluster().getLocalMember().getAttribute(MemberConfig.PROCESS);
        if (!command.poll().process().toString().equals(process)) {
            command = new PollTurns(command.poll().withoutRequest(), command.creates());
        }
    }

    @Override
    public long @Nullable [] process(Entry<Integer, @Nullable Shard> entry) {
        Shard shard = entry.getValue();
        if (shard == null || !shard.isLoaded() || command.poll().request() == null) {
            return command.process(entry);
        }
        Poll.Answer given = shard.poll(command.poll(), watcher);
        answer = given;
        return given.revoked();
    }

    @Override
    public EntryProcessor<Integer, Shard, long @Nullable []> getBackupProcessor() {
        return command;
    }

    /**
     * The answer to the poll. If the operation ran in another process, the answer has only the {@code revoked} tokens
     * that it returned.
     */
    public Poll.Answer answer(long @Nullable [] revoked) {
        Poll.Answer given = answer;
        return given != null ? given : new Poll.Answer(revoked == null ? new long[0] : revoked);
    }
}
