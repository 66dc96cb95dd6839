package dev.dispatch.engine.membership;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.ExecutionCallback;
import com.hazelcast.core.HazelcastInstance;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs tasks in an executor of other members. Never blocks. */
public record Questions(HazelcastInstance hazelcast, String executor, Duration timeout) {
    /** {@code question} returns null at a member that is still starting. */
    public <T> CompletableFuture<T> ask(UUID id, Callable<@Nullable T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        ExecutionCallback<@Nullable T> callback = new ExecutionCallback<>() {
            @Override
            public void onResponse(@Nullable T response) {
                if (response == null) {
                    onFailure(new IllegalStateException("The instance is still starting"));
                } else {
                    answer.complete(response);
                }
            }

            @Override
            public void onFailure(Throwable failure) {
                answer.completeExceptionally(failure);
            }
        };
        // The first use of the executor or of a type waits for all members
        Thread sender = new Thread(
                () -> {
                    try {
                        Member member = hazelcast.getCluster().getMembers().stream()
                                .filter(each -> each.getUuid().equals(id))
                                .findAny()
                                .orElseThrow();
                        hazelcast.getExecutorService(executor).submitToMember(question, member, callback);
                    } catch (RuntimeException e) {
                        callback.onFailure(e);
                    }
                },
                executor + "-question");
        sender.setDaemon(true);
        sender.start();
        return answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
