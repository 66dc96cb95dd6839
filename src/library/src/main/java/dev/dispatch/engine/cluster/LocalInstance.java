package dev.dispatch.engine.cluster;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import dev.dispatch.engine.cluster.member.network.MemberAddresses;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This instance. It announces its status to the others when that changes. Thread-safe. */
public class LocalInstance {
    /** A loss of many partitions is logged once. */
    private static final int LOSS_LOG_MILLIS = 10_000;

    private static final Logger log = LoggerFactory.getLogger(LocalInstance.class);

    private final HazelcastInstance hazelcast;
    private final Consumer<Instance> announcer;
    private final InstantSource clock;
    private volatile String name;
    private final InetAddress address;

    private Supplier<String> url = () -> "";

    private volatile Instance.State state = Instance.State.ACTIVE;
    private boolean hasArrived;
    private boolean isRepeated;
    private boolean mayRename = true;
    private long lossAt;

    LocalInstance(HazelcastInstance hazelcast, InstantSource clock, String name, Consumer<Instance> announcer) {
        this.hazelcast = hazelcast;
        this.announcer = announcer;
        this.clock = clock;
        this.name = name;
        this.address =
                hazelcast.getCluster().getLocalMember().getSocketAddress().getAddress();
    }

    /**
     * Keeps the present name, because a program has used it.
     *
     * @param url the address of the console of this instance
     */
    public synchronized void keepName(Supplier<String> url) {
        this.url = url;
        mayRename = false;
    }

    /** The id of the member; a new one after this instance has merged back into the cluster. */
    public UUID id() {
        return hazelcast.getCluster().getLocalMember().getUuid();
    }

    public String name() {
        return name;
    }

    synchronized boolean mayRename() {
        return mayRename;
    }

    synchronized void rename(String free) {
        log.info("{} is taken by another instance; this one is now {}", name, free);
        name = free;
        announceAgain();
    }

    /** The address at which other instances reach this one. It stays the same until the process ends. */
    public String address() {
        return address.getHostAddress();
    }

    /** Whether this machine still has {@link #address()}. Otherwise, no other instance can reach this one. */
    public boolean hasAddress() {
        return MemberAddresses.isOwn(address);
    }

    /** The address of the console of this instance; empty if there is none. */
    synchronized String url() {
        return url.get();
    }

    /** Records that a partition has lost all its copies. */
    synchronized void noteLoss() {
        long now = clock.millis();
        if (now - lossAt > LOSS_LOG_MILLIS) {
            log.warn(
                    "Some partitions have lost all their copies; their workers are gone, unless a store or the other half of a split has them");
        }
        lossAt = now;
    }

    /** When this instance last saw a partition lose all its copies, in epoch milliseconds; 0 if never. */
    public synchronized long lossAt() {
        return lossAt;
    }

    /** Takes no lock: an announcement calls its listeners with the lock held, and they may have locks of their own. */
    public Instance.State state() {
        return state;
    }

    /** Changes the state and announces it. An instance that is leaving stays so. */
    synchronized void become(Instance.State next) {
        if (state == Instance.State.LEAVING) {
            return;
        }
        state = next;
        try {
            send();
        } catch (HazelcastInstanceNotActiveException e) {
            log.debug("The member has ended before it could announce that it is {}", next, e);
        }
    }

    /** An active instance whose member is reset is joining again. Other states outlast a reset. */
    synchronized void onReset() {
        if (state == Instance.State.ACTIVE) {
            become(Instance.State.JOINING);
        }
    }

    public synchronized void announce() {
        hasArrived = true;
        send();
    }

    /**
     * Repeats the status, because another instance has joined or rejoined. Does nothing before the first
     * {@link #announce}.
     */
    synchronized void announceAgain() {
        if (hasArrived) {
            send();
        }
    }

    /** Sends the latest status a second time, because announcements can overtake each other. */
    synchronized void repeatOnce() {
        if (!isRepeated) {
            announceAgain();
            isRepeated = true;
        }
    }

    /** Called with the lock held, so that no status is sent after a newer one. */
    private void send() {
        isRepeated = false;
        announcer.accept(new Instance(
                id(), name, state, true, clock.instant(), Runtime.getRuntime().maxMemory()));
    }
}
