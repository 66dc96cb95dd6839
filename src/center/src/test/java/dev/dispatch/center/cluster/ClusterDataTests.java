package dev.dispatch.center.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.config.Config;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.RingbufferConfig;
import com.hazelcast.test.Accessors;
import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.grid.member.CompactType;
import dev.dispatch.testing.MemberSerialization;
import dev.dispatch.testing.Slow;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The data of a cluster that has just started. */
@Slow
class ClusterDataTests {
    /** With a few entries, these always have the maximum of backups. */
    private static final Set<String> SMALL =
            Set.of("cities", "claim-versions", "shutdowns", "runs", "logins", "default");

    @RegisterExtension
    final TestCluster cluster = new TestCluster("dispatch.cluster.backups=2");

    @Test
    void allDataHasTheConfiguredBackupsAndSchemasThatEachMemberKnows() {
        List<TestCenter> centers = cluster.start("Gotham", "Metropolis");

        Config config = centers.get(0).hazelcast().getConfig();
        assertThat(config.getMapConfigs().values())
                .filteredOn(map -> !SMALL.contains(map.getName()))
                .hasSizeGreaterThan(2)
                .extracting(MapConfig::getBackupCount)
                .containsOnly(2);
        assertThat(config.getRingbufferConfigs().values())
                .filteredOn(ringBuffer -> !ringBuffer.getName().equals("default"))
                .hasSizeGreaterThan(3)
                .extracting(RingbufferConfig::getBackupCount)
                .containsOnly(2);
        assertThat(MemberSerialization.types(config).values())
                .hasSizeGreaterThan(20)
                .allSatisfy(
                        type -> assertThat(centers).as(type.typeName()).allMatch(center -> knowsSchema(center, type)));
    }

    private static boolean knowsSchema(TestCenter center, CompactType<?> type) {
        return Accessors.getNode(center.hazelcast())
                        .getSchemaService()
                        .get(MemberSerialization.schema(type).getSchemaId())
                != null;
    }
}
