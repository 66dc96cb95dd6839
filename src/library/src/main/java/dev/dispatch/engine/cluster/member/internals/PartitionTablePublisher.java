package dev.dispatch.engine.cluster.member.internals;

import com.hazelcast.cluster.Member;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.PartitionRuntimeState;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import com.hazelcast.internal.partition.operation.PartitionStateOperation;
import com.hazelcast.spi.impl.executionservice.ExecutionService;
import java.util.concurrent.RejectedExecutionException;

/**
 * Has the master send the partition table to all members after each migration.
 *
 * <p>A partition refuses all operations from the start of its migration until its owner learns of the end. Hazelcast
 * 5.7 announces completed migrations only in batches of ten. So a shard would take no turns and no calls while up to
 * nine other partitions move.
 */
record PartitionTablePublisher(Node node) implements MigrationInterceptor {

    /**
     * Hazelcast holds the lock of the table, and changes the table next. So another thread reads the table with this
     * migration.
     */
    @Override
    public void onMigrationCommit(MigrationParticipant participant, MigrationInfo migration) {
        if (participant == MigrationParticipant.MASTER) {
            try {
                node.getNodeEngine().getExecutionService().execute(ExecutionService.SYSTEM_EXECUTOR, this::publish);
            } catch (RejectedExecutionException e) {
                node.getLogger(getClass()).fine("This member is shutting down; the next master sends the table", e);
            }
        }
    }

    /**
     * Best effort, because the batch follows. Like Hazelcast, it sends nothing while the master repairs the table after
     * the loss of a member.
     */
    private void publish() {
        PartitionRuntimeState table = node.partitionService.createPartitionState();
        if (table == null || !node.isMaster() || !node.partitionService.areMigrationTasksAllowed()) {
            return;
        }
        for (Member member : node.getClusterService().getMembers()) {
            if (!member.localMember()) {
                node.getNodeEngine()
                        .getOperationService()
                        .send(new PartitionStateOperation(table, false), member.getAddress());
            }
        }
    }
}
