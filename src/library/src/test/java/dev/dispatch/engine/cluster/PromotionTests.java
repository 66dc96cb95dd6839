package dev.dispatch.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.background.Meters;
import dev.dispatch.engine.background.TaskFailures;
import dev.dispatch.engine.cluster.Instance.State;
import dev.dispatch.engine.cluster.member.ClusterClock;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.MemberStarter;
import dev.dispatch.engine.cluster.member.internals.MemberReset;
import dev.dispatch.engine.cluster.member.tls.PasswordKey;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.FakeDirectory;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Slow;
import dev.dispatch.testing.TestSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.logging.LoggingSystem;

/** When an instance with a member list holds data. The tests grant the permits. */
@Slow
class PromotionTests {

    /** Longer than two steps of a drain. */
    private static final Duration A_WHILE = Duration.ofMillis(500);

    private final int port = FreePorts.first();
    private final FakeDirectory rows = new FakeDirectory();
    private final List<TestInstance> started = new ArrayList<>();

    private final class TestInstance implements PermitSource {

        final GridMember grid;
        private final NameClaims claims;
        final MemberReset reset;
        final List<Runnable> listeners = new CopyOnWriteArrayList<>();
        volatile Permit permit = Permit.PENDING;

        TestInstance(String city) {
            DispatchProperties properties = TestSettings.of(
                    "dispatch.instance-name=" + city,
                    "dispatch.store.type=none",
                    "dispatch.cluster.discovery=database",
                    "dispatch.bind-address=127.0.0.1",
                    "dispatch.cluster.name=promotion-" + port,
                    "dispatch.cluster.port=" + port);
            PasswordKey password = new PasswordKey(properties);
            HazelcastInstance hazelcast = new MemberStarter(
                            null, LoggingSystem.get(getClass().getClassLoader()))
                    .start(MemberConfig.of(properties, rows, GridMember::configure), properties, password, rows);
            reset = new MemberReset(hazelcast);
            claims = new NameClaims(hazelcast, password, properties, List.of());
            grid = new GridMember(
                    claims,
                    ClusterClock.of(hazelcast, properties),
                    new TaskFailures(Meters.NONE),
                    () -> this,
                    () -> true,
                    event -> {});
            started.add(this);
            grid.acceptAnnouncements();
            grid.join();
        }

        @Override
        public Permit permit() {
            return permit;
        }

        @Override
        public void subscribe(Runnable listener) {
            listeners.add(listener);
        }

        TestInstance grant() {
            permit = Permit.granted(1, 1);
            listeners.forEach(Runnable::run);
            grid.drain().awaitJoined();
            return this;
        }

        void rejoin(TestInstance... listed) {
            permit = Permit.PENDING;
            reset.rejoin(Stream.of(listed)
                            .map(other -> other.member().getSocketAddress())
                            .toList())
                    .join();
        }

        Instances instances() {
            return grid.instances();
        }

        Member member() {
            return grid.hazelcast().getCluster().getLocalMember();
        }

        Instance awaitState(TestInstance other, State state) {
            return await().until(
                            () -> instances().find(other.member().getUuid()).filter(status -> status.state() == state),
                            Optional::isPresent)
                    .orElseThrow();
        }

        void assertStaysLite() {
            await().during(A_WHILE).until(() -> member().isLiteMember());
        }

        void assertHoldsDataAndItsCity() {
            assertThat(member().isLiteMember()).isFalse();
            assertThat(claims.all())
                    .hasEntrySatisfying(
                            instances().self().name(),
                            claim -> assertThat(claim.member()).isEqualTo(member().getUuid()));
        }
    }

    @AfterEach
    void stop() {
        started.forEach(instance -> {
            instance.grid.hazelcast().getLifecycleService().terminate();
            instance.grid.leave();
            instance.grid.close();
        });
    }

    @Test
    void loneInstanceWaitsForItsPermitAtTheStartAndAfterAReset() {
        TestInstance instance = new TestInstance("Gotham");
        instance.assertStaysLite();
        instance.grant().assertHoldsDataAndItsCity();

        instance.rejoin();

        instance.awaitState(instance, State.JOINING);
        instance.assertStaysLite();
        instance.grant().assertHoldsDataAndItsCity();
    }

    @Test
    void instanceThatHasRejoinedIsKnownUnderItsNewIdAndKeepsItsCity() {
        TestInstance oldest = new TestInstance("Gotham").grant();
        TestInstance listed = new TestInstance("Metropolis").grant();

        oldest.rejoin(listed);

        listed.awaitState(oldest, State.JOINING);
        oldest.assertStaysLite();
        oldest.grant().assertHoldsDataAndItsCity();
        listed.awaitState(oldest, State.ACTIVE);
        oldest.awaitState(listed, State.ACTIVE);
    }

    @Test
    void drainedInstanceStaysDrainedAfterAResetAndResumesOnlyWithItsPermit() {
        TestInstance active = new TestInstance("Gotham").grant();
        TestInstance drained = new TestInstance("Metropolis").grant();
        active.instances().control().setDrained(active.awaitState(drained, State.ACTIVE), true);
        active.awaitState(drained, State.DRAINED);

        drained.rejoin(active);
        drained.grant().assertStaysLite();

        drained.permit = Permit.PENDING;
        active.instances().control().setDrained(active.awaitState(drained, State.DRAINED), false);
        drained.assertStaysLite();

        drained.grant();
        active.awaitState(drained, State.ACTIVE);
        drained.assertHoldsDataAndItsCity();
    }

    @Test
    void secondOfTwoInstancesThatStartTogetherWithOneCityIsRefused() {
        TestInstance first = new TestInstance("Gotham");
        TestInstance second = new TestInstance("Gotham");
        first.grant();

        assertThatThrownBy(second::grant)
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("Gotham is taken");
    }
}
