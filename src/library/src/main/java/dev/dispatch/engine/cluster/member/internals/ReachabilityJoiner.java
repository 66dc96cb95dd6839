package dev.dispatch.engine.cluster.member.internals;

import static com.hazelcast.internal.cluster.impl.SplitBrainJoinMessage.SplitBrainMergeCheckResult.LOCAL_NODE_SHOULD_MERGE;

import com.hazelcast.cluster.Address;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.cluster.impl.SplitBrainJoinMessage;
import com.hazelcast.internal.cluster.impl.TcpIpJoiner;
import com.hazelcast.internal.cluster.impl.operations.SplitBrainMergeValidationOp;
import com.hazelcast.internal.nio.ConnectionListener;
import com.hazelcast.internal.server.ServerConnection;
import dev.dispatch.engine.cluster.member.network.MemberAddresses;
import dev.dispatch.engine.cluster.member.network.Probes;
import dev.dispatch.settings.ProcessShutdown;
import dev.dispatch.settings.StartRefusedException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Finds other members by TCP: a cluster to join at the start, and the other half of a split to merge with. It considers
 * only members that are reachable.
 *
 * <p>Hazelcast 5.7 would wait for addresses that do not answer, such as those of a frozen member or another program: at
 * the start for five minutes, and in each search after a split for five seconds per address. Members that start at the
 * same time cannot miss each other: each listens before it searches.
 *
 * <p>It merges only when it reaches all members of the other half. Otherwise the migrations to and from the members
 * that are out of reach would block each other, and the whole cluster with them.
 *
 * <p>With a member list, a member joins only if all living listed instances answer. If two members cannot reach each
 * other, Hazelcast removes one of them. So without this check, a joining member could evict a listed instance.
 */
final class ReachabilityJoiner extends TcpIpJoiner implements ConnectionListener<ServerConnection> {
    private static final int CONNECT_MILLIS = 1_000;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How long a start goes on asking silent instances that have a heartbeat in the database. */
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(15);

    private static final long JOIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final HandshakeProbe probe;
    private final MasterAddressRepair repair;
    private final Supplier<List<InetSocketAddress>> living;
    private Set<Address> lastUnreachable = Set.of();

    /** The members that have answered or called during the start. */
    private final Set<Address> found = ConcurrentHashMap.newKeySet();

    /** The addresses that have accepted a connection during the start, but not answered. */
    private final Set<Address> silent = new HashSet<>();

    /** The number of callers that are being probed. */
    private final AtomicInteger callers = new AtomicInteger();

    private volatile boolean isStarting = true;

    /** {@code living} supplies the addresses of the instances that have a heartbeat in the database. */
    ReachabilityJoiner(
            Node node, HandshakeProbe probe, MasterAddressRepair repair, Supplier<List<InetSocketAddress>> living) {
        super(node);
        this.living = living;
        this.repair = repair;
        this.probe = probe;
    }

    /**
     * Searches for members before the first join.
     *
     * @throws StartRefusedException if a member of this cluster has other settings for TLS
     */
    void searchAtStart() {
        if (config.getAdvancedNetworkConfig().getJoin().getTcpIpConfig() instanceof MemberAddresses addresses) {
            addresses.searchUntilCurrent(this::search);
        } else {
            search();
        }
    }

    /**
     * Returns whether a member has answered. A member that has connected by itself does not count, because DNS may hide
     * others.
     */
    private boolean search() {
        silent.clear();
        Map<Address, HandshakeProbe.Answer> answers = Probes.inParallel(getPossibleAddresses(), probe::ask);
        answers.forEach((address, answer) -> {
            StartRefusedException refusal = probe.refusal(address, answer);
            if (refusal != null) {
                throw refusal;
            }
            if (answer == HandshakeProbe.Answer.MEMBER) {
                found.add(address);
            } else if (answer == HandshakeProbe.Answer.SILENCE) {
                silent.add(address);
            }
        });
        return answers.containsValue(HandshakeProbe.Answer.MEMBER);
    }

    /**
     * Lets a member that has started later take part in Hazelcast's election of the first master. Two members could win
     * if they asked different voters.
     */
    @Override
    public void connectionAdded(ServerConnection connection) {
        Address caller = connection.getRemoteAddress();
        if (isStarting && caller != null && !found.contains(caller)) {
            callers.incrementAndGet();
            Probes.THREADS.execute(() -> {
                try {
                    if (probe.isMember(caller)) {
                        found.add(caller);
                    }
                } finally {
                    callers.decrementAndGet();
                }
            });
        }
    }

    @Override
    public void connectionRemoved(ServerConnection connection) {}

    /**
     * Refuses to vote for a caller that is not a voter here yet. Otherwise this member could elect the caller, and then
     * itself.
     */
    @Override
    public boolean isClaimingMastership() {
        return super.isClaimingMastership() || callers.get() > 0;
    }

    /** A member that was reset holds no election, so Hazelcast need not log each address that it has left behind. */
    @Override
    public void blacklist(Address address, boolean permanent) {
        if (!MemberReset.isRejoining(node)) {
            super.blacklist(address, permanent);
        }
    }

    @Override
    public void doJoin() {
        if (MemberReset.isRejoining(node)) {
            MemberReset.join(node, getTargetAddress());
        } else {
            awaitSilentInstances();
            repair.joinAndRepair(super::doJoin);
        }
        isStarting = false;
    }

    /**
     * Asks silent instances again as long as the database says that they live, unless another member admits this one.
     * On a busy host, the first TLS handshake of a process can take longer than a probe waits, and this member would
     * start a second cluster.
     */
    private void awaitSilentInstances() {
        long start = System.nanoTime();
        while (shouldRetry()
                && !ProcessShutdown.inProgress()
                && System.nanoTime() - start < SILENCE_TIMEOUT.toNanos()) {
            List<Address> awaited = living.get().stream()
                    .map(Address::new)
                    .filter(silent::contains)
                    .toList();
            if (awaited.isEmpty() || Thread.currentThread().isInterrupted() || askToJoin(node, found)) {
                break;
            }
            Probes.inParallel(awaited, probe::ask).forEach((address, answer) -> {
                if (answer == HandshakeProbe.Answer.MEMBER) {
                    found.add(address);
                }
                if (answer != HandshakeProbe.Answer.SILENCE) {
                    silent.remove(address);
                }
            });
        }
        silent.forEach(address -> logger.warning(
                "%s:%d is in use but does not answer; joining without it. It may be a frozen instance or another program"
                        .formatted(address.getHost(), address.getPort())));
        silent.clear();
    }

    /** Asks members to admit this one, without an election. Returns whether it has joined within a second. */
    static boolean askToJoin(Node node, Collection<Address> members) {
        ClusterServiceImpl cluster = node.getClusterService();
        members.forEach(cluster.getClusterJoinManager()::sendMasterQuestion); // the answer triggers the request
        long start = System.nanoTime();
        // Not blockOnJoin, which returns as soon as the master is known
        while (!cluster.isJoined() && node.isRunning() && System.nanoTime() - start < JOIN_NANOS) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return cluster.isJoined();
    }

    @Override
    protected Collection<Address> getPossibleAddressesForInitialJoin() {
        return isStarting ? found : Probes.matching(super.getPossibleAddressesForInitialJoin(), probe::isMember);
    }

    @Override
    public Collection<Address> getFilteredPossibleAddresses() {
        return Probes.matching(super.getFilteredPossibleAddresses(), probe::isMember);
    }

    /** Called every {@code MemberConfig.MERGE_DELAY}. */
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
            Set<Address> unreachable =
                    Probes.matching(members(oldest), address -> !Probes.isReachable(address, CONNECT_MILLIS));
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
        SplitBrainJoinMessage answer = answering.get(HandshakeProbe.ANSWER_MILLIS, TimeUnit.MILLISECONDS);
        return answer == null ? List.of(oldest) : answer.getMemberAddresses();
    }
}
