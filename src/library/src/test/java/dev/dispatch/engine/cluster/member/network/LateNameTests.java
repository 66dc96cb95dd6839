package dev.dispatch.engine.cluster.member.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.member.LoopbackMembers;
import dev.dispatch.testing.Slow;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Slow
class LateNameTests {
    @RegisterExtension
    final LoopbackMembers members = new LoopbackMembers();

    /** Such as two services that name each other. */
    @Test
    void memberThatStartedAloneJoinsWhenTheNameOfTheOtherIsKnown() {
        AtomicBoolean known = new AtomicBoolean();
        Config config = members.config(Map.of());
        config.setProperty("hazelcast.merge.first.run.delay.seconds", "1");
        config.setProperty("hazelcast.merge.next.run.delay.seconds", "1");
        config.getAdvancedNetworkConfig()
                .getJoin()
                .setTcpIpConfig(
                        new MemberAddresses(members.properties(Map.of("dispatch.cluster.members", "other"))) {
                            @Override
                            InetAddress[] lookUp(String host) throws UnknownHostException {
                                if (known.get()) {
                                    return new InetAddress[] {InetAddress.getLoopbackAddress()};
                                }
                                throw new UnknownHostException(host);
                            }
                        }.setEnabled(true).setConnectionTimeoutSeconds(1));
        List<HazelcastInstance> alone = List.of(members.start(config), members.start(config));
        assertThat(alone).allMatch(member -> member.getCluster().getMembers().size() == 1);

        known.set(true);

        await().until(() -> alone.stream()
                .allMatch(member -> member.getCluster().getMembers().size() == 2));
    }
}
