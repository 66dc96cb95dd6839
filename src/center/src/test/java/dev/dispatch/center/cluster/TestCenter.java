package dev.dispatch.center.cluster;

import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.center.DispatchApplication;
import dev.dispatch.center.feed.EventFeed;
import dev.dispatch.center.feed.FeedEvent;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.registry.Batches;
import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.WorkerQuery;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;

/** A center of a {@link TestCluster}. */
public final class TestCenter {
    private final ConfigurableApplicationContext context;

    TestCenter(Map<String, String> settings) {
        context = new SpringApplicationBuilder(DispatchApplication.class)
                .registerShutdownHook(false)
                // That bean would end the JVM of the tests
                .initializers(starting -> starting.addBeanFactoryPostProcessor(
                        beans -> ((BeanDefinitionRegistry) beans).removeBeanDefinition("gracefulExit")))
                .run(settings.entrySet().stream()
                        .map(setting -> "--" + setting.getKey() + "=" + setting.getValue())
                        .toArray(String[]::new));
    }

    public <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    public Centers centers() {
        return bean(Centers.class);
    }

    public HeroRegistry registry() {
        return bean(HeroRegistry.class);
    }

    public HazelcastInstance hazelcast() {
        return bean(HazelcastInstance.class);
    }

    public UUID id() {
        return centers().self().id();
    }

    public String city() {
        return centers().self().city();
    }

    /** Enlists a batch of heroes. */
    public void enlist(int count) {
        bean(Batches.class).enlist(count, null, () -> {});
    }

    /** The first 500 heroes of the cluster, by name. */
    public Map<String, Status<Superhero>> heroes() {
        return registry().page(WorkerQuery.all(), 0, 500).content().stream()
                .collect(Collectors.toMap(Status::name, hero -> hero));
    }

    /** Collects the events of a type that are published at this center from now on. */
    public <T> List<T> events(Class<T> type) {
        List<T> events = new CopyOnWriteArrayList<>();
        context.addApplicationListener((ApplicationListener<ApplicationEvent>) event -> {
            if (event instanceof PayloadApplicationEvent<?> payload && type.isInstance(payload.getPayload())) {
                events.add(type.cast(payload.getPayload()));
            }
        });
        return events;
    }

    /** The sum of the counters with this name and these tags. */
    public double counted(String name, String... tags) {
        return bean(MeterRegistry.class).find(name).tags(tags).counters().stream()
                .mapToDouble(Counter::count)
                .sum();
    }

    /** The texts of the events of these types, or of all types, newest first. */
    public List<String> feed(FeedEvent.Type... types) {
        return bean(EventFeed.class).latest(EventFeed.CAPACITY, Set.of(types)).stream()
                .map(FeedEvent::text)
                .toList();
    }

    /** Drains or resumes a center, and waits until this center sees that it is done. */
    public void setDrained(TestCenter other, boolean isDrained) {
        centers().setDrained(centers().find(other.id()).orElseThrow(), isDrained);
        Center.State state = isDrained ? Center.State.DRAINED : Center.State.ACTIVE;
        await().until(() ->
                centers().find(other.id()).filter(seen -> seen.state() == state).isPresent());
    }

    boolean isRunning() {
        return context.isActive();
    }

    /** Shuts down gracefully, as on SIGTERM. */
    public void leave() {
        context.close();
    }

    /** Stops without telling the other centers, and without saving anything. */
    public void crash() {
        if (isRunning()) {
            hazelcast().getLifecycleService().terminate();
            context.close();
        }
    }
}
