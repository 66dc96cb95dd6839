package dev.dispatch.grid.member;

import com.hazelcast.instance.impl.Node;
import com.hazelcast.spi.impl.executionservice.impl.ExecutionServiceImpl;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a task by which Hazelcast 5.7 polls plain futures ten times a second. Only features that Dispatch does not use have such futures,
 * such as map loaders. At rest, the task would be the largest cost of the member.
 */
final class FuturePoll {

    private static final Logger log = LoggerFactory.getLogger(FuturePoll.class);

    private FuturePoll() {}

    static void stop(Node node) {
        ThreadPoolExecutor scheduler =
                ((ExecutionServiceImpl) node.getNodeEngine().getExecutionService()).getScheduledExecutorService();
        try {
            // The scheduler has one thread, so the task is in the queue while this runs. Only its text identifies it
            scheduler.execute(() ->
                    scheduler.getQueue().removeIf(task -> task.toString().contains("runnable=CompletableFutureTask{")));
        } catch (RejectedExecutionException e) {
            log.debug("The member has ended during its start, and the poll with it", e);
        }
    }
}
