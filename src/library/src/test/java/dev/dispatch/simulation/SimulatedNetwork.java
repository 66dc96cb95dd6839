package dev.dispatch.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BiPredicate;

/**
 * The links between instances. Like TCP, a link keeps the order of its messages, and holds them while it is cut or one
 * end is frozen.
 */
final class SimulatedNetwork {

    /** One direction between two instances. */
    private final class Link {
        final SimulatedInstance from;
        final SimulatedInstance to;
        final Queue<Runnable> messages = new ArrayDeque<>();

        Link(SimulatedInstance from, SimulatedInstance to) {
            this.from = from;
            this.to = to;
        }

        void deliver() {
            for (int left = messages.size(); left > 0 && from.isAwake() && to.responds() && reaches(from, to); left--) {
                messages.remove().run();
            }
        }
    }

    /** Each says whether it cuts the link from one host to another. */
    final List<BiPredicate<Integer, Integer>> cuts = new ArrayList<>();

    private final WorkerSimulation world;
    private final Map<Integer, Link> links = new LinkedHashMap<>();

    SimulatedNetwork(WorkerSimulation world) {
        this.world = world;
    }

    boolean reaches(SimulatedInstance from, SimulatedInstance to) {
        for (BiPredicate<Integer, Integer> cut : cuts) {
            if (from.host != to.host && cut.test(from.host, to.host)) {
                return false;
            }
        }
        return true;
    }

    /** Whether two instances can talk to each other now. */
    boolean connects(SimulatedInstance one, SimulatedInstance other) {
        return one.responds() && other.responds() && reaches(one, other) && reaches(other, one);
    }

    /** The message runs at the receiver, and must not block. */
    void send(SimulatedInstance from, SimulatedInstance to, Runnable message) {
        Link link = links.computeIfAbsent(from.number << 16 | to.number, key -> new Link(from, to));
        link.messages.add(message);
        world.time.briefly(world.random.nextInt(from == to ? 2 : world.scenario.networkMillis()), link::deliver);
    }

    /** Delivers the messages that were held. */
    void retransmit() {
        List.copyOf(links.values()).forEach(Link::deliver);
    }

    /** The last messages of a crashed instance may not have left it. */
    void dropMessagesOf(SimulatedInstance crashed) {
        for (Link link : links.values()) {
            if (link.from == crashed
                    && (world.random.nextBoolean() || !crashed.isAwake() || !reaches(crashed, link.to))) {
                link.messages.clear();
            }
        }
    }
}
