package dev.dispatch.hook;

import com.hazelcast.core.HazelcastInstance;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;
import org.springframework.util.ErrorHandler;

/**
 * The running Hazelcast member of a {@link Program}. The instance joins its cluster when the first bean needs this one,
 * and not only after all beans are created. Its turns still wait until the application is ready. Thread-safe.
 */
public interface ClusterMember {

    /** What has happened to this instance itself. Each is published as an application event. */
    enum Event {
        /** It is back in the cluster after a split, with a new id. */
        REJOINED,
        /** It has given all its workers away. */
        DRAINED,
        /** It takes workers again. */
        RESUMED
    }

    HazelcastInstance hazelcast();

    /** The name of this machine. Outside Linux, the first call can take seconds. */
    String hostName();

    /** Whether this machine still has the address of the member. Otherwise no other instance can reach this one. */
    boolean hasAddress();

    /**
     * Keeps the name of this instance for good. After a split, the cluster then refuses the instance if another one has
     * that name.
     *
     * @param url where people find this instance, for the refusal of another one with the same name
     */
    void keepName(Supplier<String> url);

    /**
     * Publishes an application event at all instances, without waiting for the others. Best effort.
     *
     * @param event of a {@linkplain Program#register registered} type
     */
    void announce(Record event);

    /** Logs and counts what a background task throws. */
    ErrorHandler failuresOf(String task);

    /** A secret that derives from the password, and is the same at all instances. */
    String secret(String purpose);

    /** The names of the instances that would take the workers of a member if it stopped now. */
    List<String> successors(UUID member);

    /**
     * Reserves the shutdown of a member for a minute, and returns false if no other instance would be left. So if the
     * last two are to stop at the same time, at most one reservation succeeds. Waits for another instance.
     */
    boolean reserveShutdown(UUID member);

    /** Measures how many bytes of new workers still fit into the heaps, not counting their backups. */
    long freeBytes();

    /** Whether all workers have been loaded since this instance started. Until then, it waits a second at most. */
    boolean areWorkersLoaded();

    /** Says that too few instances are active; null if there are enough. */
    @Nullable
    String shortage();

    /** Why the store does not let this instance act, as on the losing side of a split; null if it may, or may soon. */
    @Nullable
    String denial();

    /** Why this instance expects others that it does not find; null if all is well. */
    @Nullable
    String aloneWarning();

    /**
     * When this instance last saw workers lose all their copies, in epoch milliseconds; 0 if never, or with a store.
     */
    long lossAt();

    /** Why changes cannot be saved; null if they can, or if there is no store. */
    @Nullable
    String storeFailure();

    /** Whether the workers would survive a stop of all instances. */
    Health storeHealth();
}
