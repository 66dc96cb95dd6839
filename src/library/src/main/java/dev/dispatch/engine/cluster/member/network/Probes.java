package dev.dispatch.engine.cluster.member.network;

import com.hazelcast.cluster.Address;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;

/** Probes the addresses of other members, outside the connections of Hazelcast. Each method blocks. */
public final class Probes {
    public static final Executor THREADS = task -> new Thread(task, "probe").start();

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private Probes() {}

    public static Set<Address> matching(Collection<Address> addresses, Predicate<Address> condition) {
        Map<Address, Boolean> results = inParallel(addresses, condition::test);
        results.values().removeIf(matches -> !matches);
        return results.keySet();
    }

    /** Probes in parallel, as each probe may take seconds. */
    public static <T> Map<Address, T> inParallel(Collection<Address> addresses, Function<Address, T> probe) {
        Map<Address, T> results = new ConcurrentHashMap<>();
        CompletableFuture<Void> probes = CompletableFuture.allOf(addresses.stream()
                .map(address -> CompletableFuture.runAsync(() -> results.put(address, probe.apply(address)), THREADS))
                .toArray(CompletableFuture[]::new));
        // Not join(): Spring interrupts a start that waits without a time limit when the process is told to stop, and
        // Hazelcast would log a failure
        while (!probes.isDone() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return new HashMap<>(results);
    }

    /** Whether a connection is accepted within {@code millis}. */
    public static boolean isReachable(Address address, int millis) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.getInetAddress(), address.getPort()), millis);
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }
}
