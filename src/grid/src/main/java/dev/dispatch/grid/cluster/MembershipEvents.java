package dev.dispatch.grid.cluster;

import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.MembershipListener;
import dev.dispatch.grid.time.TaskThread;
import java.time.Duration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;

/** Reacts when other members come and go, and publishes {@link InstanceEvent}s. */
@Component
class MembershipEvents implements MembershipListener {
    private final Instances instances;
    private final Drain drain;
    private final ApplicationEventPublisher events;

    /** Event listeners may wait for other instances, which Hazelcast's event threads must not do. */
    private final TaskThread thread;

    MembershipEvents(Instances instances, Drain drain, ApplicationEventPublisher events, TaskFailures failures) {
        this.instances = instances;
        this.drain = drain;
        this.events = events;
        this.thread = new TaskThread("membership-events-", false, failures.of("membership"));
    }

    /** Announces this instance: if it has rejoined the others after a split, they do not know its new id yet. */
    @Override
    public void memberAdded(MembershipEvent event) {
        thread.execute(instances.self()::announceAgain);
    }

    /** Publishes the event on the oldest remaining instance only. */
    @Override
    public void memberRemoved(MembershipEvent event) {
        thread.execute(drain::cancelIfLast);
        boolean oldest = event.getMembers().stream()
                .filter(member -> !member.isLiteMember())
                .findFirst()
                .filter(member -> member.localMember())
                .isPresent();
        if (oldest) {
            instances
                    .status(event.getMember().getUuid())
                    .map(status -> status.state() == Instance.State.LEAVING
                            ? new InstanceEvent.Left(status.name())
                            : new InstanceEvent.Lost(status.name()))
                    .ifPresent(this::publish);
        }
    }

    /** Runs a task in order with the events. */
    void execute(Runnable task) {
        thread.execute(task);
    }

    void schedule(Runnable task, Duration delay) {
        var unused = thread.schedule(task, delay);
    }

    void stop() {
        thread.stop();
    }

    void publish(InstanceEvent event) {
        thread.execute(() -> events.publishEvent(event));
    }
}
