package dev.dispatch.center.cluster;

import static org.awaitility.Awaitility.await;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.Partition;
import dev.dispatch.testing.FreePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Whole centers in one JVM, on free ports of loopback. The cluster starts without centers, and ends with the test. Its
 * heroes are immortal and take a turn each second, unless a test sets other rules.
 */
public final class TestCluster implements AfterEachCallback {
    /** The time between two turns of a hero. */
    public static final Duration TURN = Duration.ofSeconds(1);

    private static final int MAX_CENTERS = 4;

    private final List<TestCenter> started = new ArrayList<>();
    private final Map<String, String> settings = new HashMap<>();

    /** @param common settings of all centers, such as {@code dispatch.hero.max-wound=5} */
    public TestCluster(String... common) {
        int port = FreePorts.first();
        String members = IntStream.range(port, port + MAX_CENTERS)
                .mapToObj(each -> "127.0.0.1:" + each)
                .collect(Collectors.joining(","));
        settings.put("dispatch.cluster.name", UUID.randomUUID().toString());
        settings.put("dispatch.cluster.port", Integer.toString(port));
        settings.put("dispatch.cluster.members", members);
        settings.put("dispatch.hero.turn-interval", TURN.toMillis() + "ms");
        settings.put("dispatch.hero.max-wound", "0");
        settings.putAll(parse(common));
    }

    /**
     * Starts a center, and waits until the cluster has settled.
     *
     * @param city empty for the first free one
     * @param own settings of this center, which replace those of the cluster
     */
    public TestCenter start(String city, String... own) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("dispatch.city", city);
        all.putAll(parse(own));
        TestCenter center = new TestCenter(all);
        started.add(center);
        awaitSettled();
        return center;
    }

    private static Map<String, String> parse(String... settings) {
        return Stream.of(settings)
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    }

    /** The running centers, in the order of their start. */
    public List<TestCenter> centers() {
        return started.stream().filter(TestCenter::isRunning).toList();
    }

    /** Waits until all centers know each other, each active one has its share, and all data has its backups. */
    public void awaitSettled() {
        List<TestCenter> running = centers();
        await().until(() -> running.stream()
                .allMatch(center -> center.centers().all().size() == running.size()
                        && hasItsShare(center.hazelcast())
                        && center.hazelcast().getPartitionService().isClusterSafe()));
    }

    /** Hazelcast also calls a cluster safe before it has planned the first migration. */
    private static boolean hasItsShare(HazelcastInstance member) {
        Set<Partition> partitions = member.getPartitionService().getPartitions();
        Member self = member.getCluster().getLocalMember();
        long own = partitions.stream()
                .filter(partition -> self.equals(partition.getOwner()))
                .count();
        long active = member.getCluster().getMembers().stream()
                .filter(each -> !each.isLiteMember())
                .count();
        return self.isLiteMember() || own * active > 0.7 * partitions.size();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        started.forEach(TestCenter::crash);
    }
}
