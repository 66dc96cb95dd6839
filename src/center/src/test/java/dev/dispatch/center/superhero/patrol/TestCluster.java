package dev.dispatch.center.superhero.patrol;

import static org.awaitility.Awaitility.await;

import com.hazelcast.client.test.TestHazelcastFactory;
import com.hazelcast.config.Config;
import com.hazelcast.config.MergePolicyConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.Partition;
import com.hazelcast.ringbuffer.impl.RingbufferService;
import com.hazelcast.test.Accessors;
import com.hazelcast.test.SplitBrainTestSupport;
import dev.dispatch.center.feed.EventFeed;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.grid.registry.Rosters;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

/**
 * Centers in one JVM over a network of mere method calls, without web server. Time stands still until a test lets it
 * pass, and nobody takes a turn but when the test has the centers beat.
 *
 * <p>A cluster of one test starts without centers and ends with the test. Starting a center takes a second of processor
 * time, so tests without settings of their own use the {@linkplain #shared() shared cluster}.
 */
public final class TestCluster implements BeforeEachCallback, AfterEachCallback {
    private static final List<String> SHARED_CITIES = List.of("Gotham", "Metropolis", "Capitol");

    /** With so small wounds no hero falls, and their healths differ. */
    private static final TestCluster SHARED = new TestCluster("dispatch.hero.max-wound=5");

    private final TestHazelcastFactory factory = new TestHazelcastFactory();
    private final List<TestCenter> started = new CopyOnWriteArrayList<>();
    private final Set<TestCenter> cutOff = new HashSet<>();
    private final AtomicLong now = new AtomicLong(1_000_000);
    private final String[] settings;

    private boolean holdsMerges;
    private volatile @Nullable HazelcastInstance starting;

    /** With settings of the form {@code dispatch.…=value} for all centers. */
    public TestCluster(String... settings) {
        this.settings = settings;
    }

    /**
     * The cluster that tests of this JVM share: Gotham, Metropolis and Capitol. Each test finds all three of them,
     * without heroes, plans, events and history, at a later time. It may also lose centers or start more. What it
     * changes inside a center, it must restore.
     */
    public static TestCluster shared() {
        return SHARED;
    }

    public TestCenter start(String city) {
        return startWith(city);
    }

    /** With more settings than the others. */
    public TestCenter startWith(String city, String... more) {
        starting = null;
        try {
            TestCenter center = new TestCenter(
                    this,
                    city,
                    Stream.concat(Stream.of(settings), Stream.of(more)).toArray(String[]::new));
            started.add(center);
            return center;
        } catch (RuntimeException refused) {
            if (starting != null) {
                starting.getLifecycleService().terminate();
            }
            throw refused;
        }
    }

    /** Starts centers and waits until they know each other and share. */
    public List<TestCenter> start(String... cities) {
        List<TestCenter> centers = List.of(cities).stream().map(this::start).toList();
        awaitSize(centers().size());
        centers.forEach(TestCenter::createRosters); // if there were too few centers before
        return centers;
    }

    /** The running centers in the order of their start. */
    public List<TestCenter> centers() {
        return started.stream().filter(TestCenter::isAlive).toList();
    }

    /** The running center of a city. */
    public TestCenter center(String city) {
        return find(city).orElseThrow();
    }

    private Optional<TestCenter> find(String city) {
        return centers().stream().filter(center -> center.city().equals(city)).findFirst();
    }

    /** Members that start from now on merge rosters by {@link HeldMergePolicy} after a split. */
    TestCluster withHeldMerges() {
        holdsMerges = true;
        return this;
    }

    void register(GenericApplicationContext starting) {
        starting.getBeanFactory().registerSingleton("testCluster", this);
    }

    HazelcastInstance newMember(Config config) {
        if (holdsMerges) {
            for (String map : List.of("rosters", "terminations")) {
                config.getMapConfig(map)
                        .setMergePolicyConfig(new MergePolicyConfig(HeldMergePolicy.class.getName(), 1));
            }
        }
        config.setProperty("hazelcast.merge.first.run.delay.seconds", "1");
        config.setProperty("hazelcast.merge.next.run.delay.seconds", "1");
        starting = factory.newHazelcastInstance(config);
        return starting;
    }

    /** The clock of the cluster. */
    public InstantSource clock() {
        return () -> Instant.ofEpochMilli(now());
    }

    /** The time on the clock of the cluster, in epoch milliseconds. */
    public long now() {
        return now.get();
    }

    /** How many workers have moved for a reason. */
    double rehomed(String reason) {
        return centers().stream().mapToDouble(center -> center.rehomed(reason)).sum();
    }

    /** Lets time pass, without a beat. */
    public void pass(Duration time) {
        now.addAndGet(time.toMillis());
    }

    /** Has all centers beat once, and waits for the answers. */
    public void beat() {
        centers().forEach(TestCenter::beat);
    }

    /** Lets time pass in steps of a beat, with a sweep before and after. */
    public void patrol(Duration time) {
        centers().forEach(TestCenter::sweep);
        for (long end = now() + time.toMillis(); now() < end; ) {
            pass(Duration.ofMillis(Math.min(100, end - now())));
            beat();
        }
        centers().forEach(TestCenter::sweep);
        beat();
    }

    /** Waits until all centers have their share and all data has its backups. */
    public void awaitSafe() {
        await().until(() -> centers().stream()
                .map(TestCenter::hazelcast)
                .allMatch(member ->
                        hasItsShare(member) && member.getPartitionService().isClusterSafe()));
    }

    /**
     * Before the first migration is planned, nothing seems to be missing; and after a crash shares may differ a little.
     */
    private static boolean hasItsShare(HazelcastInstance member) {
        Set<Partition> partitions = member.getPartitionService().getPartitions();
        long own = partitions.stream()
                .filter(partition ->
                        partition.getOwner() != null && partition.getOwner().localMember())
                .count();
        long holders = member.getCluster().getMembers().stream()
                .filter(each -> !each.isLiteMember())
                .count();
        long share = partitions.size() / Math.max(1, holders);
        return member.getCluster().getLocalMember().isLiteMember() || own > 0.7 * share;
    }

    /**
     * Waits until all centers see so many. What a center said of itself while others came can have passed by one of
     * them, until it says so again.
     */
    public void awaitSize(int size) {
        await().until(() -> {
            centers().forEach(TestCenter::report);
            return centers().stream().allMatch(center -> center.centers().all().size() == size);
        });
        awaitSafe();
    }

    /** Cuts all connections between one center and the rest, which do not know it yet. */
    public void cut(TestCenter lone) {
        cutOff.add(lone);
        others(lone)
                .forEach(other -> SplitBrainTestSupport.blockCommunicationBetween(lone.hazelcast(), other.hazelcast()));
    }

    /** The same, and waits until both sides have given each other up. */
    public void split(TestCenter lone) {
        cut(lone);
        await().until(() -> lone.members() == 1
                && others(lone).stream()
                        .allMatch(other -> other.members() == centers().size() - 1));
        awaitSafe();
        centers().forEach(TestCenter::createRosters); // those of which a side had no replica
    }

    /** Mends them, and waits until there is one cluster again. */
    public void heal(TestCenter lone) {
        mend(lone);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> centers().stream()
                        .allMatch(center -> center.members() == centers().size()));
        awaitSafe();
    }

    /** Mends them, without waiting. */
    void mend(TestCenter lone) {
        cutOff.remove(lone);
        others(lone).forEach(other -> {
            SplitBrainTestSupport.unblockCommunicationBetween(lone.hazelcast(), other.hazelcast());
            unblacklist(lone, other);
            unblacklist(other, lone);
        });
    }

    private List<TestCenter> others(TestCenter lone) {
        return centers().stream().filter(center -> center != lone).toList();
    }

    private static void unblacklist(TestCenter center, TestCenter other) {
        Accessors.getNode(center.hazelcast())
                .getJoiner()
                .unblacklist(Accessors.getNode(other.hazelcast()).getThisAddress());
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (this == SHARED) {
            restoreCenters();
            clear();
        }
    }

    /** Starts the centers that the last test has lost, and ends those that it has started or cut off. */
    private void restoreCenters() {
        List<TestCenter> running = centers();
        boolean isSplit = running.stream().anyMatch(center -> center.members() != running.size());
        running.stream()
                .filter(center -> isSplit || cutOff.contains(center) || !SHARED_CITIES.contains(center.city()))
                .forEach(TestCenter::crash);
        cutOff.clear();
        SHARED_CITIES.stream().filter(city -> find(city).isEmpty()).forEach(this::start);
        if (!centers().equals(running)) {
            started.retainAll(centers());
            awaitSize(SHARED_CITIES.size());
        }
    }

    /** Removes all heroes, plans, events and history. */
    public void clear() {
        List<TestCenter> centers = centers();
        centers.forEach(center -> ReflectionTestUtils.invokeMethod(center.bean(EventFeed.class), "flush"));
        HazelcastInstance member = centers.get(0).hazelcast();
        List.of("terminations", "history", "history-totals", "shutdowns")
                .forEach(map -> member.getMap(map).clear());
        centers.get(0)
                .bean(Rosters.class)
                .all()
                .forEach(key -> member.getMap("rosters").set(key, new HeroRoster()));
        centers.forEach(center -> Accessors.getNodeEngineImpl(center.hazelcast())
                .<RingbufferService>getService(RingbufferService.SERVICE_NAME)
                .reset());
        pass(Duration.ofHours(2)); // longer than anything is remembered
        centers.forEach(TestCenter::sweep);
        centers.forEach(TestCenter::report);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (this != SHARED) {
            started.forEach(TestCenter::crash);
            factory.shutdownAll();
        }
    }
}
