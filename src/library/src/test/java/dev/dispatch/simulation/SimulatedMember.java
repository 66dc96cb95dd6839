package dev.dispatch.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/** A Hazelcast member, with its own view, failure detector and replicas. A reset gives an instance a new member. */
final class SimulatedMember {

    static final int DETECTION_MILLIS = 5_000;

    final SimulatedInstance instance;
    final UUID id;
    final SimulatedReplica[] replicas;
    final List<SimulatedInvocation<?>> invocations = new ArrayList<>();

    SimulatedView view;

    /**
     * How far the clock of its cluster is ahead. That clock starts with the wall clock of the first member, and never
     * steps.
     */
    long clusterSkew;

    boolean isAlive = true;

    /** Whether it hands over its replicas. */
    boolean isDraining;

    /** Whether it shuts down once they are handed over. */
    boolean isLeaving;

    private final WorkerSimulation world;
    private final Map<SimulatedMember, Integer> silentMillis = new HashMap<>();
    private final Set<SimulatedMember> removed = new HashSet<>();

    SimulatedMember(WorkerSimulation world, SimulatedInstance instance) {
        this.world = world;
        this.instance = instance;
        this.id = world.newId();
        this.clusterSkew = instance.skewAtStart;
        this.replicas = world.keys.stream().map(SimulatedReplica::new).toArray(SimulatedReplica[]::new);
        this.view = SimulatedView.alone(this, replicas.length);
    }

    /** Lets some time pass in the failure detector. */
    void listen(int millis) {
        for (SimulatedMember other : view.members()) {
            boolean isReached = other.instance.isAwake() && world.network.reaches(other.instance, instance);
            if (isReached && other.isAlive && other.view.has(this)) {
                silentMillis.remove(other);
            } else if (isReached
                    && world.network.reaches(instance, other.instance)
                    && (!other.isAlive || other.removed.contains(this))) {
                // A closed port or a refusal tells it within a second
                silentMillis.merge(other, world.random.nextInt(8, 40) * millis, Integer::sum);
            } else {
                silentMillis.put(other, silentMillis.getOrDefault(other, world.random.nextInt(1_000)) + millis);
            }
        }
    }

    boolean missesAny() {
        return !silentMillis.isEmpty();
    }

    int silentMillis(SimulatedMember other) {
        return silentMillis.getOrDefault(other, 0);
    }

    boolean suspects(SimulatedMember other) {
        return silentMillis(other) >= DETECTION_MILLIS;
    }

    /** The member that this one accepts as its master: the oldest that it does not suspect. */
    SimulatedMember candidate() {
        int age = 0;
        while (suspects(view.members().get(age))) {
            age++;
        }
        return view.members().get(age);
    }

    void install(SimulatedView next) {
        SimulatedView before = view;
        view = next;
        clusterSkew = next.master().clusterSkew;
        before.members().stream().filter(member -> !next.has(member)).forEach(removed::add);
        silentMillis.keySet().retainAll(next.members());
        for (int key : world.keys) {
            if (!next.replicas().get(key).contains(this)) {
                replicas[key] = new SimulatedReplica(key);
            }
        }
        instance.noticeView();
        List.copyOf(invocations).forEach(SimulatedInvocation::checkTarget);
    }

    /** The keys of the shards that it owns. */
    Set<Integer> own() {
        Set<Integer> own = new TreeSet<>();
        for (int key = 0; key < replicas.length; key++) {
            if (view.owner(key) == this) {
                own.add(key);
            }
        }
        return own;
    }

    void send(SimulatedMember to, Runnable message) {
        world.network.send(instance, to.instance, () -> {
            if (to.isAlive) {
                message.run();
            }
        });
    }

    @Override
    public String toString() {
        return instance.toString();
    }
}
