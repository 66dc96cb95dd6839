package dev.dispatch.engine.store.membership;

import com.hazelcast.config.Config;
import com.hazelcast.config.ExecutorConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import dev.dispatch.grid.member.CompactType;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Asks other instances for a value that only they know, and answers them with the value of this instance. Never blocks. */
public final class PeerQuery<T> {

    private static final String EXECUTOR = "instance-queries";

    private final String name;
    private final RemoteExecutor questions;

    /**
     * Answers other instances from now on.
     *
     * @param name identifies the query at all instances
     * @param ownValue returns a value of a registered Compact type, or null if this instance cannot answer yet. It must not block
     */
    public PeerQuery(HazelcastInstance member, String name, Duration timeout, Supplier<@Nullable T> ownValue) {
        this.name = name;
        this.questions = new RemoteExecutor(member, EXECUTOR, timeout);
        member.getUserContext().put(name, ownValue);
    }

    /** Adds the executor and the request type, which all queries share. */
    public static void configure(Config config) {
        config.addExecutorConfig(new ExecutorConfig(EXECUTOR, 1).setStatisticsEnabled(false));
        CompactType.register(
                config,
                List.of(new CompactType<Request<?>>(
                        "dispatch.instance-query",
                        new Request<>(""),
                        in -> new Request<>(Objects.requireNonNull(in.readString("name"))),
                        (out, request) -> out.writeString("name", request.name))));
    }

    /** Asks a member. The result fails if that member cannot answer yet, or does not answer in time. */
    public CompletableFuture<T> ask(UUID member) {
        return questions.ask(member, new Request<T>(name));
    }

    /** Runs at the member that is asked. */
    private static final class Request<T> implements Callable<@Nullable T>, HazelcastInstanceAware {

        private final String name;
        private @Nullable Supplier<@Nullable T> value;

        Request(String name) {
            this.name = name;
        }

        @Override
        @SuppressWarnings("unchecked") // a name stands for the same type at all instances
        public void setHazelcastInstance(HazelcastInstance member) {
            value = (Supplier<@Nullable T>) member.getUserContext().get(name);
        }

        @Override
        public @Nullable T call() {
            return value == null ? null : value.get();
        }
    }
}
