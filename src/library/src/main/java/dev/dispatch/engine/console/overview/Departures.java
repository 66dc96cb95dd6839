package dev.dispatch.engine.console.overview;

import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.member.HostName;
import dev.dispatch.engine.console.overview.Overview.Departure;
import dev.dispatch.worker.InstanceChangedEvent;
import dev.dispatch.worker.InstanceChangedEvent.Change;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and reports each instance that leaves the cluster or is lost, and remembers it for the console. Thread-safe. */
final class Departures extends MembershipAdapter {
    private static final Duration RETENTION = Duration.ofMinutes(10);
    private static final int MAX_KEPT = 50;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final Instances instances;
    private final InstantSource clock;
    private final Consumer<InstanceChangedEvent> events;
    private final Deque<Departure> latestFirst = new ArrayDeque<>();

    Departures(Instances instances, InstantSource clock, Consumer<InstanceChangedEvent> events) {
        this.events = events;
        this.instances = instances;
        this.clock = clock;
    }

    @Override
    public synchronized void memberRemoved(MembershipEvent event) {
        Member member = event.getMember();
        Optional<Instance> status = instances.status(member.getUuid());
        if (status.isEmpty() && member.isLiteMember()) {
            return; // its start has failed, or was refused
        }
        String host = HostName.of(member);
        String name = status.map(Instance::name).orElse(host);
        boolean isLost =
                status.filter(last -> last.state() == Instance.State.LEAVING).isEmpty();
        if (isLost) {
            log.warn("Lost {}; the instances that go on take over its workers", name);
        } else {
            log.info("{} left; its workers have moved to the other instances", name);
        }
        events.accept(new InstanceChangedEvent(name, isLost ? Change.LOST : Change.LEFT));
        latestFirst.addFirst(
                new Departure(name, host, Overview.text(member.getSocketAddress()), clock.instant(), isLost));
        if (latestFirst.size() > MAX_KEPT) {
            latestFirst.removeLast();
        }
    }

    synchronized List<Departure> recent() {
        Instant since = clock.instant().minus(RETENTION);
        return latestFirst.stream().filter(each -> each.at().isAfter(since)).toList();
    }
}
