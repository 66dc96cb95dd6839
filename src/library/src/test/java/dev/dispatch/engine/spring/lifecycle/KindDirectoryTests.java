package dev.dispatch.engine.spring.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.spring.lifecycle.KindDirectory.Description;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class KindDirectoryTests {
    private static final Description DEVICES = new Description("devices", 1, 1, 1, false, "a");
    private static final Description MAILS = new Description("mails", 1_000, 2_000, 7, true, "b");

    private final Cluster cluster = mock();
    private final KindDirectory directory = new KindDirectory(cluster, process -> this.isListed);
    private boolean isListed;

    @Test
    void kindIsLearnedFromAListedInstanceAndKeptUntilThatInstanceLeaves() {
        Member self = member(DEVICES);
        Member other = member(DEVICES, MAILS);
        when(cluster.getLocalMember()).thenReturn(self);
        when(cluster.getMembers()).thenReturn(Set.of(self, other));
        assertThat(directory.hasForeignKinds()).isTrue();
        assertThat(directory.refresh()).isFalse();
        assertThat(directory.foreign()).isEmpty();

        for (boolean listed : List.of(true, false)) { // a restored database can lose the list
            isListed = listed;
            assertThat(directory.refresh()).isTrue();
            assertThat(directory.foreign().values()).containsExactly(MAILS);
        }

        when(cluster.getMembers()).thenReturn(Set.of(self));
        assertThat(directory.hasForeignKinds()).isFalse();
        assertThat(directory.refresh()).isTrue();
        assertThat(directory.foreign()).isEmpty();
    }

    private static Member member(Description... kinds) {
        Config config = new Config();
        KindDirectory.publish(config, List.of(kinds), Set.of());
        Map<String, String> attributes = config.getMemberAttributeConfig()
                .setAttribute(MemberConfig.PROCESS, UUID.randomUUID().toString())
                .getAttributes();
        Member member = mock();
        when(member.getAttributes()).thenReturn(attributes);
        when(member.getAttribute(any())).then(call -> attributes.get(call.<String>getArgument(0)));
        return member;
    }
}
