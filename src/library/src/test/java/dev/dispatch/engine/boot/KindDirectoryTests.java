package dev.dispatch.engine.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

import com.hazelcast.client.test.TestHazelcastFactory;
import com.hazelcast.config.Config;
import dev.dispatch.engine.boot.KindDirectory.Description;
import dev.dispatch.grid.cluster.Gate;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.member.MemberConfig;
import dev.dispatch.testing.Slow;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@Slow
class KindDirectoryTests {
    private final TestHazelcastFactory factory = new TestHazelcastFactory();
    private volatile Permit permit = Permit.denied("Another cluster runs mails");

    @AfterEach
    void stop() {
        factory.shutdownAll();
    }

    @Test
    void kindIsLearnedOnlyFromAnInstanceThatMayAct() {
        Description mails = new Description("mails", 1_000, 2_000, 7, true);
        KindDirectory old = start(new Description("devices", 1, 1, 1, false));
        start(mails);

        assertThat(old.refresh()).isFalse();
        assertThat(old.foreign()).isEmpty();

        permit = Permit.ALWAYS;
        await().until(old::refresh);
        assertThat(old.foreign().values()).containsExactly(mails);
    }

    private KindDirectory start(Description kind) {
        Config config = new Config().setProperty("hazelcast.logging.type", "none");
        config.getMemberAttributeConfig().setAttribute(MemberConfig.KINDS, kind.name());
        KindDirectory.configure(config);
        return new KindDirectory(factory.newHazelcastInstance(config), mock(Gate.class, call -> permit), List.of(kind));
    }
}
