package dev.dispatch.grid.member;

import static org.awaitility.Awaitility.await;

import com.hazelcast.instance.impl.Node;
import com.hazelcast.spi.impl.executionservice.impl.ExecutionServiceImpl;
import com.hazelcast.test.Accessors;
import dev.dispatch.testing.FakeDirectory;
import dev.dispatch.testing.Slow;
import java.util.Map;
import java.util.concurrent.Delayed;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Slow
class FuturePollTests {

    @RegisterExtension
    final LoopbackMembers members = new LoopbackMembers();

    @Test
    void memberHasMomentsWithoutATaskInTheNext100Milliseconds() {
        FakeDirectory rows = new FakeDirectory();
        Node node = Accessors.getNode(
                members.start(members.listed(Map.of("dispatch.cluster.discovery", "database"), rows), null, rows));
        ThreadPoolExecutor scheduler =
                ((ExecutionServiceImpl) node.getNodeEngine().getExecutionService()).getScheduledExecutorService();

        await().until(() -> scheduler
                .submit(() -> scheduler.getQueue().stream()
                        .allMatch(task -> ((Delayed) task).getDelay(TimeUnit.MILLISECONDS) > 100))
                .get());
    }
}
