package dev.dispatch.grid.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.hazelcast.cluster.Member;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ProtocolFeatureTests {
    private final Member present = announcing(ProtocolFeature.attribute());

    @Test
    void memberThatAnnouncesNothingTurnsAllFeaturesOff() {
        assertThat(ProtocolFeature.knownToAll(List.of(present, announcing(null))))
                .isEmpty();
    }

    @Test
    void unknownFeatureOfANewerMemberIsIgnored() {
        Member newer = announcing("CALLS_SKIP_BACKLOG\nTIME_TRAVEL");

        assertThat(ProtocolFeature.knownToAll(List.of(present, newer)))
                .containsExactly(ProtocolFeature.CALLS_SKIP_BACKLOG);
    }

    private static Member announcing(@Nullable String features) {
        Member member = mock();
        when(member.getAttribute("features")).thenReturn(features);
        return member;
    }
}
