package dev.dispatch.engine.cluster.member;

import static com.hazelcast.internal.cluster.impl.SplitBrainJoinMessage.SplitBrainMergeCheckResult.LOCAL_NODE_SHOULD_MERGE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.hazelcast.cluster.Address;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.cluster.impl.SplitBrainJoinMessage;
import com.hazelcast.internal.cluster.impl.TcpIpJoiner;
import com.hazelcast.internal.cluster.impl.operations.SplitBrainMergeValidationOp;
import com.hazelcast.internal.nio.Protocols;
import dev.dispatch.engine.settings.Terms;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Finds other members by TCP: a cluster to join at the start, and the other half of a split to merge with. It considers only members that
 * are reachable.
 *
 * <p>Hazelcast 5.7 would wait for addresses that do not answer, such as those of a frozen member or another program: at the start for five
 * minutes, and in each search after a split for five seconds per address. Members that start at the same time cannot miss each other: each
 * listens before it searches.
 *
 * <p>It merges only when it reaches all members of the other half. Otherwise the migrations to and from the members that are out of reach
 * would block each other, and the whole cluster with them.
 */
final class ReachabilityJoiner extends TcpIpJoiner {
    private static final int CONNECT_MILLIS = 1_000;

    /** Longer: a member that misses the cluster starts one of its own, and Linux sends a lost SYN again after a second. */
    private static final int FIRST_CONNECT_MILLIS = 3_000;

    /** Generous, for members that are just starting on a busy host: a member that is skipped is found only by a later merge. */
    private static final int ANSWER_MILLIS = 5_000;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private Set<Address> lastUnreachable = Set.of();

    ReachabilityJoiner(Node node) {
        super(node);
    }

    @Override
    protected Collection<Address> getPossibleAddressesForInitialJoin() {
        return matching(super.getPossibleAddressesForInitialJoin(), this::isMember);
    }

    @Override
    public Collection<Address> getFilteredPossibleAddresses() {
        return matching(super.getFilteredPossibleAddresses(), this::isMember);
    }

    /** Called every {@link MemberConfig#MERGE_DELAY}. */
    @Override
    public void searchForOtherClusters() {
        SplitBrainJoinMessage request = node.createSplitBrainJoinMessage();
        for (Address address : getFilteredPossibleAddresses()) {
            if (sendSplitBrainJoinMessageAndCheckResponse(address, request) == LOCAL_NODE_SHOULD_MERGE) {
                if (reachesClusterOf(address)) {
                    setTargetAddress(address);
                    startClusterMerge(address, request.getMemberListVersion());
                }
                return;
            }
        }
    }

    private boolean reachesClusterOf(Address oldest) {
        try {
            Set<Address> unreachable = matching(members(oldest), address -> !isReachable(address, CONNECT_MILLIS));
            if (!unreachable.isEmpty() && !unreachable.equals(lastUnreachable)) {
                logger.warning(
                        "Found the other half of a split, but cannot reach %s; merging when all its members are reachable"
                                .formatted(unreachable));
            }
            lastUnreachable = unreachable;
            return unreachable.isEmpty();
        } catch (ExecutionException | TimeoutException e) {
            logger.fine("The member at %s did not answer; retrying".formatted(oldest), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /** Asks the oldest member of another cluster for the addresses of all its members. */
    private Collection<Address> members(Address oldest)
            throws ExecutionException, TimeoutException, InterruptedException {
        Future<SplitBrainJoinMessage> answering = node.getNodeEngine()
                .getOperationService()
                .createInvocationBuilder(
                        ClusterServiceImpl.SERVICE_NAME,
                        new SplitBrainMergeValidationOp(node.createSplitBrainJoinMessage()),
                        oldest)
                .setTryCount(1)
                .invoke();
        SplitBrainJoinMessage answer = answering.get(ANSWER_MILLIS, TimeUnit.MILLISECONDS);
        return answer == null ? List.of(oldest) : answer.getMemberAddresses();
    }

    /** Probes in parallel, as each probe may take seconds. */
    private static Set<Address> matching(Collection<Address> addresses, Predicate<Address> probe) {
        Set<Address> matching = ConcurrentHashMap.newKeySet();
        CompletableFuture<Void> probes = CompletableFuture.allOf(addresses.stream()
                .map(address -> CompletableFuture.runAsync(
                        () -> {
                            if (probe.test(address)) {
                                matching.add(address);
                            }
                        },
                        task -> new Thread(task, "probe").start()))
                .toArray(CompletableFuture[]::new));
        // Not join(): Spring interrupts a start that waits without a time limit when the process is told to stop, and
        // Hazelcast would log a failure
        while (!probes.isDone() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return matching;
    }

    /** Whether a member answers at this address. */
    boolean isMember(Address address) {
        boolean joined = node.getClusterService().isJoined();
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.getInetAddress(), address.getPort()),
                    joined ? CONNECT_MILLIS : FIRST_CONNECT_MILLIS);
            boolean answers = answersGreeting(socket);
            if (!answers && !joined) {
                logger.warning(Terms.of(
                                "%s:%d is in use but does not answer; joining without it. It may be a frozen instance or another program")
                        .formatted(address.getHost(), address.getPort()));
            }
            return answers;
        } catch (IOException unreachable) {
            return false;
        }
    }

    private static boolean answersGreeting(Socket socket) {
        byte[] greeting = Protocols.CLUSTER.getBytes(US_ASCII);
        try {
            socket.setSoTimeout(ANSWER_MILLIS);
            socket.getOutputStream().write(greeting);
            return Arrays.equals(greeting, socket.getInputStream().readNBytes(greeting.length));
        } catch (IOException silent) {
            return false;
        }
    }

    /** Whether a connection is accepted within {@code millis}. */
    static boolean isReachable(Address address, int millis) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.getInetAddress(), address.getPort()), millis);
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }
}
