package dev.dispatch.engine.cluster.member.transport;

import com.hazelcast.cluster.Member;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeState;
import com.hazelcast.internal.partition.InternalPartition;
import com.hazelcast.internal.partition.PartitionReplica;
import com.hazelcast.internal.partition.PartitionReplicaVersionManager;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.internal.services.ServiceNamespace;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.MapServiceContext;
import com.hazelcast.map.impl.record.Record;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.wan.impl.CallerProvenance;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * This member's copy of a map entry, as a processor sees it. It keeps the replica versions as Hazelcast's own
 * operations do, so Hazelcast repairs a backup that has missed a change. Only the thread of its partition uses it.
 */
final class Replica implements Map.Entry<Integer, @Nullable Object> {
    private final Node node;
    private final EntryId id;
    private final Data key;
    private final ServiceNamespace namespace;
    private final MapServiceContext maps;
    private final PartitionReplicaVersionManager versions;
    private final int backupCount;

    Replica(Node node, EntryId id) {
        this.node = node;
        this.id = id;
        this.key = node.getSerializationService().toData(id.key());
        this.namespace = MapService.getObjectNamespace(id.map());
        this.maps = node.getNodeEngine()
                .<MapService>getService(MapService.SERVICE_NAME)
                .getMapServiceContext();
        this.versions = node.partitionService.getPartitionReplicaVersionManager();
        this.backupCount = maps.getMapContainer(id.map()).getBackupCount();
    }

    /** The member with a replica of a partition; index 0 is the owner. Null if there is none, or if it has left. */
    static @Nullable Member holder(Node node, int partition, int replicaIndex) {
        PartitionReplica holder =
                node.partitionService.getPartition(partition, false).getReplica(replicaIndex);
        return holder == null ? null : node.getClusterService().getMember(holder.address(), holder.uuid());
    }

    /** Whether this member has the replica with this index, and may use it now. */
    boolean isUsableAs(int replicaIndex) {
        InternalPartition partition = node.partitionService.getPartition(id.partition(), false);
        PartitionReplica holder = partition.getReplica(replicaIndex);
        return !partition.isMigrating()
                && holder != null
                && holder.isIdentical(node.getLocalMember())
                && node.getState() != NodeState.SHUT_DOWN;
    }

    int backupCount() {
        return backupCount;
    }

    /** Counts a change at the owner, and returns the versions for the backups. */
    long[] nextVersions() {
        return versions.incrementPartitionReplicaVersions(id.partition(), namespace, backupCount)
                .clone();
    }

    /**
     * Replays a change at a backup. Returns false if this member is not that backup, or if its copy is newer than the
     * change.
     */
    boolean replay(Frame.Replay change) {
        if (!isUsableAs(change.replicaIndex())
                || versions.isPartitionReplicaVersionStale(
                        id.partition(), namespace, change.versions(), change.replicaIndex())) {
            return false;
        }
        EntryProcessor<Integer, @Nullable Object, ?> processor =
                node.getSerializationService().toObject(change.processor());
        processor.process(this);
        versions.updatePartitionReplicaVersions(id.partition(), namespace, change.versions(), change.replicaIndex());
        return true;
    }

    @Override
    public Integer getKey() {
        return id.key();
    }

    @Override
    public @Nullable Object getValue() {
        Record<?> record = store().getRecord(key);
        return record == null ? null : record.getValue();
    }

    @Override
    public @Nullable Object setValue(@Nullable Object value) {
        Object before = getValue();
        if (value == null) {
            store().delete(key, CallerProvenance.NOT_WAN);
        } else {
            store().set(key, value, Record.UNSET, Record.UNSET);
        }
        return before;
    }

    /** A migration or a reset replaces the store, so it cannot be cached. */
    private RecordStore<?> store() {
        return maps.getRecordStore(id.partition(), id.map());
    }
}
