package dev.dispatch.center.superhero.patrol;

import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.feed.EventFeed;
import dev.dispatch.center.feed.FeedEvent;
import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.WorkerName;
import dev.dispatch.grid.roster.WorkerOrder;
import dev.dispatch.grid.roster.WorkerSnapshot;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

/** A center of a {@link TestCluster}. */
public final class TestCenter {
    private final ConfigurableApplicationContext context;
    private final PatrolLoop loop;

    TestCenter(TestCluster cluster, String city, String... settings) {
        context = new SpringApplicationBuilder(TestCenterConfiguration.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .initializers(starting -> cluster.register((GenericApplicationContext) starting))
                .properties(
                        "spring.main.allow-bean-definition-overriding=true",
                        "logging.level.root=warn",
                        "logging.level.com.hazelcast=off")
                .run(Stream.concat(Stream.of("dispatch.city=" + city, "dispatch.port=0"), Stream.of(settings))
                        .map(setting -> "--" + setting)
                        .toArray(String[]::new));
        loop = context.getBean(PatrolLoop.class);
        createRosters();
    }

    /** As production does within a tenth of a second, unless they are to be loaded from a store. */
    void createRosters() {
        if (!bean(Rosters.class).areStored()) {
            beat();
        }
    }

    public <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    /** All events of a type that are published at this center from now on. */
    public <T> List<T> events(Class<T> type) {
        List<T> events = new CopyOnWriteArrayList<>();
        context.addApplicationListener((ApplicationListener<ApplicationEvent>) event -> {
            if (event instanceof PayloadApplicationEvent<?> payload && type.isInstance(payload.getPayload())) {
                events.add(type.cast(payload.getPayload()));
            }
        });
        return events;
    }

    /** What the counters of this name and these tags have counted at this center. */
    public double counted(String name, String... tags) {
        return bean(MeterRegistry.class).get(name).tags(tags).counters().stream()
                .mapToDouble(Counter::count)
                .sum();
    }

    /** How many heroes have moved to this center for a reason. */
    double rehomed(String reason) {
        return counted("dispatch.heroes.rehomed", "reason", reason);
    }

    /** How often a task in the background has failed at this center. */
    public double failures(String task) {
        return counted("dispatch.task.failures", "task", task);
    }

    /** The texts of the latest events of these types, or of all, as this center shows them. */
    public List<String> feed(FeedEvent.Type... types) {
        return bean(EventFeed.class).latest(200, Set.of(types)).stream()
                .map(FeedEvent::text)
                .toList();
    }

    public HazelcastInstance hazelcast() {
        return bean(HazelcastInstance.class);
    }

    public String city() {
        return centers().self().city();
    }

    /** How many members its cluster has, as this center knows, whether or not they have said anything yet. */
    int members() {
        return hazelcast().getCluster().getMembers().size();
    }

    public Centers centers() {
        return bean(Centers.class);
    }

    public HeroRegistry registry() {
        return bean(HeroRegistry.class);
    }

    public void enlist(String... names) {
        for (String name : names) {
            registry().enlist(new WorkerName(name));
        }
    }

    /** The names of those whose home is the center of a city. */
    Set<String> namesIn(String city) {
        return everybody().values().stream()
                .filter(worker -> worker.instance().equals(city))
                .map(worker -> worker.worker().name())
                .collect(Collectors.toSet());
    }

    /** The state of everybody in the cluster, by name. */
    public Map<String, WorkerSnapshot> workers() {
        return everybody().values().stream()
                .map(LocatedWorker::worker)
                .collect(Collectors.toMap(WorkerSnapshot::name, Function.identity()));
    }

    /** Everybody in the cluster, by name, as asked at this center. */
    public Map<String, LocatedWorker> everybody() {
        return registry().page("", WorkerOrder.NAME, false, 0, 10_000).content().stream()
                .collect(Collectors.toMap(hero -> hero.worker().name(), Function.identity()));
    }

    public boolean isAlive() {
        return context.isActive() && hazelcast().getLifecycleService().isRunning();
    }

    /** One beat, with its answer. */
    public void beat() {
        loop.beat();
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1)).until(() -> isAnswered(loop));
    }

    /** Whether all beats of a loop have their answers. */
    static boolean isAnswered(PatrolLoop loop) {
        Object inFlight = Objects.requireNonNull(ReflectionTestUtils.getField(loop, "inFlight"));
        return ((AtomicInteger) inFlight).get() == 0;
    }

    /** One sweep, with its answer. */
    public void sweep() {
        loop.sweep().toCompletableFuture().join();
    }

    /** Reports as each center does every second in production, and repeats a report that failed, as production does. */
    public void report() {
        await().until(() -> {
            loop.report();
            return true;
        });
    }

    /** Asks to drain or resume a center, and waits until this one sees that it is done. */
    public void setDrained(TestCenter center, boolean drained) {
        UUID id = center.centers().self().id();
        centers().instances().control().setDrained(centers().find(id).orElseThrow(), drained);
        Instance.State state = drained ? Instance.State.DRAINED : Instance.State.ACTIVE;
        await().until(() ->
                centers().find(id).filter(seen -> seen.state() == state).isPresent());
    }

    /** Leaves as at SIGTERM. */
    public void leave() {
        context.close();
    }

    /** Is gone without a word. */
    public void crash() {
        if (context.isActive()) {
            hazelcast().getLifecycleService().terminate();
            context.close();
        }
    }
}
