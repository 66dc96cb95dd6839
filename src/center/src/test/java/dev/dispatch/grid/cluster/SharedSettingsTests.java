package dev.dispatch.grid.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.superhero.patrol.SharedClusterTest;
import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.testing.Slow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.springframework.test.util.ReflectionTestUtils;

/** Settings that must be the same at all centers of a cluster. */
@Slow
class SharedSettingsTests extends SharedClusterTest {
    @Test
    void centerWithOtherSettingIsRefused() {
        assertThatThrownBy(() -> cluster.startWith("Star City", "dispatch.hero.max-recovery=7"))
                .hasRootCauseInstanceOf(StartRefusedException.class)
                .rootCause()
                .hasMessage("DISPATCH_HERO_MAX_RECOVERY is 7, but 40 at the center at "
                        + gotham.centers().all().get(0).url()
                        + "; all centers of a cluster must have the same. To change it, stop all centers first");
        assertThat(gotham.centers().all()).hasSize(3);
    }

    /** Centers of all versions compare them by these names. */
    @Test
    void rulesOfHeroesAreAttributesOfTheMember() {
        CenterProperties.Hero hero = gotham.bean(CenterProperties.class).hero();

        assertThat(gotham.hazelcast().getCluster().getLocalMember().getAttributes())
                .containsEntry("The protocol of this version", "4")
                .containsEntry(
                        "DISPATCH_HERO_TURN_INTERVAL", hero.turnInterval().toMillis() + "ms")
                .containsEntry("DISPATCH_HERO_REST_PROBABILITY", "" + hero.restProbability())
                .containsEntry("DISPATCH_HERO_WIN_PROBABILITY", "" + hero.winProbability())
                .containsEntry("DISPATCH_HERO_MAX_WOUND", "" + hero.maxWound())
                .containsEntry("DISPATCH_HERO_MAX_RECOVERY", "" + hero.maxRecovery());
    }

    /** For example centers that started apart while they could not resolve each other's names. */
    @Test
    void centerIsRefusedAfterAMergeIfItsCityIsTakenOrASettingDiffers() {
        TestCenter youngest = cluster.centers().get(2);
        List<StartRefusedException> refusals = youngest.events(StartRefusedException.class);
        LocalInstance self = youngest.centers().instances().self();
        Object membership =
                Objects.requireNonNull(ReflectionTestUtils.getField(youngest.bean(GridMember.class), "membership"));

        ReflectionTestUtils.setField(self, "name", cluster.centers().get(0).city());
        ReflectionTestUtils.invokeMethod(membership, "renewClaim");
        ReflectionTestUtils.setField(
                youngest.hazelcast().getCluster().getLocalMember(),
                "attributes",
                new ConcurrentHashMap<>(Map.of("The protocol of this version", "4", "DISPATCH_CLUSTER_BACKUPS", "3")));
        ReflectionTestUtils.invokeMethod(membership, "renewClaim");
        youngest.crash();

        assertThat(refusals)
                .satisfiesExactly(
                        city -> assertThat(city).hasMessageContaining("is taken by the center at"),
                        setting -> assertThat(setting)
                                .hasMessageContaining("DISPATCH_CLUSTER_BACKUPS is 3, but 1 at the center at"));
    }
}
