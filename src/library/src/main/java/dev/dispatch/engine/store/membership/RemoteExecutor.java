package dev.dispatch.engine.store.membership;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.ExecutionCallback;
import com.hazelcast.core.HazelcastInstance;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks in an executor of other members. Never blocks.
 *
 * @param sender sends the tasks, because the first use of an executor or of a type waits for all members
 */
record RemoteExecutor(HazelcastInstance hazelcast, String executor, Duration timeout, Executor sender) {
    /** For rare questions: starts a thread for each. */
    public RemoteExecutor(HazelcastInstance hazelcast, String executor, Duration timeout) {
        this(
                hazelcast,
                executor,
                timeout,
                task -> daemon(executor + "-question", task).start());
    }

    static Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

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
        sender.execute(() -> {
            try {
                Member member = hazelcast.getCluster().getMembers().stream()
                        .filter(each -> each.getUuid().equals(id))
                        .findAny()
                        .orElseThrow();
                hazelcast.getExecutorService(executor).submitToMember(question, member, callback);
            } catch (RuntimeException e) {
                callback.onFailure(e);
            }
        });
        return answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
