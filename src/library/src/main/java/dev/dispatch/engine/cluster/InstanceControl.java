package dev.dispatch.engine.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Asks instances to drain or to resume, and makes sure that enough of them stay active. Thread-safe. */
public final class InstanceControl {

    /** The name of the Hazelcast map with the ids of the members that are about to shut down or to drain. */
    static final String SHUTDOWNS = "shutdowns";

    private final HazelcastInstance hazelcast;
    private final Instances instances;
    private final Announcements announcements;
    private final int minimum;

    InstanceControl(HazelcastInstance hazelcast, Instances instances, Announcements announcements, int minimum) {
        this.hazelcast = hazelcast;
        this.instances = instances;
        this.announcements = announcements;
        this.minimum = minimum;
    }

    /**
     * Asks an instance, this one or another, to give its workers away or to take workers again. Idempotent, and does
     * not wait for that instance.
     *
     * @throws DrainRefusedException if too few active instances would remain, or a caller-only instance is to resume
     */
    public void setDrained(Instance instance, boolean drained) {
        if (instances.isCallerOnly(instance.id())) {
            if (drained) {
                return;
            }
            throw new DrainRefusedException(
                    "Cannot resume %s: it has dispatch.caller-only=true. Restart it without that setting."
                            .formatted(instance.name()));
        }
        if (drained && instance.state() == Instance.State.ACTIVE && !reserveDrain(instance.id())) {
            String reason = minimum == 1
                    ? "it is the last active instance"
                    : "dispatch.cluster.minimum-instances=%d instances must stay active".formatted(minimum);
            throw new DrainRefusedException(
                    "Cannot drain %s: %s. Start or resume another instance first.".formatted(instance.name(), reason));
        }
        if (!drained && instance.state() == Instance.State.ACTIVE) {
            release(instance.id()); // it may never begin the drain that was just requested
        }
        List<Member> chosen = instances
                .members()
                .filter(each -> each.getUuid().equals(instance.id()))
                .toList();
        announcements.publishAt(chosen, new InstanceEvent.DrainRequested(drained));
    }

    /**
     * Reserves the shutdown of an instance for a minute, unless no other instance would be left to take its workers. So
     * if the last two are to be shut down at the same time, at most one reservation succeeds. This call waits for
     * another instance.
     */
    public boolean reserveShutdown(UUID id) {
        return reserve(id, 1)
                || instances.successors(id).stream().anyMatch(successor -> successor.state() != Instance.State.ACTIVE);
    }

    boolean reserveDrain(UUID id) {
        return reserve(id, minimum);
    }

    private boolean reserve(UUID id, int remaining) {
        if (active().count() < remaining) {
            return false; // perhaps no instance is left to hold a reservation
        }
        boolean granted = reserveAndCountStaying(id) >= remaining;
        if (!granted) {
            release(id);
        }
        return granted;
    }

    /**
     * Records for a minute that an instance is about to go. Returns the number of active instances without such a
     * reservation.
     */
    long reserveAndCountStaying(UUID id) {
        IMap<UUID, Boolean> reservations = hazelcast.getMap(SHUTDOWNS);
        Set<UUID> reserved = NameClaims.RETRY.invoke(() -> {
            reservations.set(id, true); // before the check, so that one of two simultaneous calls sees the other
            return reservations.keySet();
        });
        return active().filter(instance -> !reserved.contains(instance.id())).count();
    }

    /** Ends the reservation of an instance that stays active. */
    void release(UUID id) {
        NameClaims.RETRY.invoke(() -> hazelcast.getMap(SHUTDOWNS).delete(id));
    }

    private Stream<Instance> active() {
        return instances.all().stream().filter(instance -> instance.state() == Instance.State.ACTIVE);
    }
}
