package dev.dispatch.engine.cluster.member.internals;

import static dev.dispatch.engine.cluster.member.internals.HazelcastInternals.node;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.MemberLeftException;
import com.hazelcast.core.OperationTimeoutException;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.cluster.impl.operations.DemoteDataMemberOp;
import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import com.hazelcast.internal.util.JVMUtil;
import com.hazelcast.map.impl.JsonMetadataInitializer;
import com.hazelcast.spi.exception.TargetNotMemberException;
import com.hazelcast.spi.impl.operationservice.Operation;
import dev.dispatch.engine.cluster.member.network.Retry;
import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switches the local member between its two roles. It joins as a lite member, which holds no data. After its promotion
 * to a data member, shards migrate to it. A drain demotes it again.
 */
public final class MemberPromotion {
    /**
     * The oldest member promotes others. If it freezes meanwhile, it is lost after some seconds, and the next one is
     * asked.
     */
    private static final Retry RETRY = new Retry(
            Duration.ofSeconds(60),
            List.of(
                    IllegalStateException.class, // of Hazelcast: the oldest member has changed
                    MemberLeftException.class,
                    TargetNotMemberException.class,
                    OperationTimeoutException.class));

    private static final Logger log = LoggerFactory.getLogger(MemberPromotion.class);

    private MemberPromotion() {}

    /** Promotes the local member unless it is a data member already. */
    public static void promote(HazelcastInstance hazelcast) {
        promote(hazelcast, () -> true);
    }

    /** Gives up when the promotion is no longer wanted, such as after a reset between two attempts. */
    public static void promote(HazelcastInstance hazelcast, BooleanSupplier isWanted) {
        initializeMapClasses();
        Cluster cluster = hazelcast.getCluster();
        RETRY.invoke(() -> {
            if (cluster.getLocalMember().isLiteMember() && isWanted.getAsBoolean()) {
                cluster.promoteLocalLiteMember();
            }
        });
        // Hazelcast 5.7 does not count a master that promotes itself, which would then write one backup too few
        node(hazelcast).partitionService.updateMemberGroupSize();
    }

    /**
     * Otherwise Hazelcast initializes these classes during the first migration, which delays all shards of that
     * partition thread. The initialization is slow, because it starts the JVM's MBean server and a JSON parser.
     */
    private static void initializeMapClasses() {
        try {
            MethodHandles.lookup().ensureInitialized(JVMUtil.class);
            MethodHandles.lookup().ensureInitialized(JsonMetadataInitializer.class);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Moves all data to other members, and makes the local one a lite member. Returns false if the caller must try
     * again.
     */
    public static boolean demote(HazelcastInstance hazelcast) {
        Cluster cluster = hazelcast.getCluster();
        try {
            if (!cluster.getLocalMember().isLiteMember()) {
                cluster.demoteLocalDataMember();
            }
        } catch (IllegalStateException | HazelcastException e) {
            log.debug("The demotion is not complete; retrying", e);
            if (hazelcast.getLifecycleService().isRunning()) {
                completeDemotion(node(hazelcast));
            }
        }
        return cluster.getLocalMember().isLiteMember();
    }

    /**
     * Hazelcast 5.7 repeats its request after 5 s, and counts the first one against the second. If only one other data
     * member remains, it refuses all further requests, although the data migrates. The member would stay empty, and
     * could not be promoted either.
     */
    private static void completeDemotion(Node node) {
        InternalPartitionServiceImpl partitions = node.partitionService;
        if (partitions.getPartitionStateManager().isAbsentInPartitionTable(node.getLocalMember())
                && !partitions.hasOnGoingMigration()) {
            Operation demotion = new DemoteDataMemberOp().setCallerUuid(node.getThisUuid());
            node.getNodeEngine()
                    .getOperationService()
                    .invokeOnMaster(ClusterServiceImpl.SERVICE_NAME, demotion)
                    .join();
        }
    }

    /**
     * Cancels the demotion of a member if the local one is the master. Hazelcast would not do that when the other data
     * members are gone, and would leave their partitions without an owner.
     */
    public static void cancelDemotion(HazelcastInstance hazelcast, Member member) {
        Node node = node(hazelcast);
        if (node.isMaster()) {
            node.partitionService.memberRemoved(member); // forgets its requests, and plans migrations anew
        }
    }
}
