package dev.dispatch.engine.console.overview;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.impl.MemberImpl;
import com.hazelcast.version.MemberVersion;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.console.overview.Overview.Departure;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.Workers;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class DeparturesTests {
    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private Instant now = Instant.EPOCH;
    private final Instances instances = mock(Instances.class);
    private final Departures departures = new Departures(instances, () -> now, event -> {});

    @Test
    void lossAndGracefulStopStayForTenMinutes(CapturedOutput log) {
        remove("web-1", Instance.State.ACTIVE);
        now = now.plusSeconds(599);
        remove("web-2", Instance.State.LEAVING);

        assertThat(log).containsOnlyOnce("Lost web-1").doesNotContain("Lost web-2");
        assertThat(departures.recent())
                .extracting(Departure::name, Departure::at, Departure::lost)
                .containsExactly(tuple("web-2", now, false), tuple("web-1", Instant.EPOCH, true));

        now = now.plusSeconds(1);
        assertThat(departures.recent()).map(Departure::name).containsExactly("web-2");
    }

    @Test
    void onlyTheLatestDeparturesAreKept() {
        for (int number = 0; number <= 50; number++) {
            remove("web-" + number, Instance.State.LEAVING);
        }

        assertThat(departures.recent())
                .map(Departure::name)
                .startsWith("web-50")
                .endsWith("web-1");
    }

    private void remove(String name, Instance.State state) {
        UUID id = UUID.randomUUID();
        when(instances.status(id)).thenReturn(Optional.of(new Instance(id, name, state, false, now, 0)));
        Member member =
                new MemberImpl(new Address(InetAddress.getLoopbackAddress(), 5701), MemberVersion.UNKNOWN, false, id);
        departures.memberRemoved(
                new MembershipEvent(mock(Cluster.class), member, MembershipEvent.MEMBER_REMOVED, Set.of()));
    }
}
