package dev.dispatch.engine.cluster.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.Partition;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.member.transport.Transport;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LoadCheckTests {
    @Test
    void lateAnswerCountsForTheNextCheck() {
        HazelcastInstance hazelcast = mock(HazelcastInstance.class, RETURNS_DEEP_STUBS);
        Set<Partition> partitions = Set.of(mock(Partition.class));
        Transport transport = mock();
        CompletableFuture<Object> late = new CompletableFuture<>();
        when(hazelcast.getPartitionService().getPartitions()).thenReturn(partitions);
        when(transport.submit(any(), any())).thenReturn(late).thenReturn(new CompletableFuture<>());
        Shards shards = new Shards(
                hazelcast, transport, mock(Instances.class, RETURNS_DEEP_STUBS), "shards", true, "not loaded");
        assertThat(shards.wereLoaded()).isFalse();

        late.complete(new ShardQuery.SweepReport(0, 0, true));

        assertThat(shards.wereLoaded()).isTrue();
    }
}
