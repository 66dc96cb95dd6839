package dev.dispatch.engine.store.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.store.tables.InstanceTable.Identity;
import dev.dispatch.engine.store.tables.InstanceTable.InstanceRow;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeadInstanceDetectorTests {
    private static final long RUNNING = 1;
    private static final long ENDED = 2;

    private final DeadInstanceDetector detector = new DeadInstanceDetector(pid -> pid == RUNNING);
    private final Set<UUID> members = new HashSet<>();

    /** Times are in seconds. */
    private static InstanceRow row(String host, long pid, String address, int startedAt, int seenAt) {
        Identity identity =
                new Identity(new UUID(host.hashCode(), startedAt), "cluster", Set.of(), host, "", pid, false);
        return new InstanceRow(
                identity, new InetSocketAddress(address, 5701), startedAt * 1_000L, seenAt * 1_000L, false, false);
    }

    /** Asks an instance at the host "here", which has started after 10 s. */
    private boolean isDead(InstanceRow other, String ownAddress, int now) {
        InstanceRow self = row("here", RUNNING, ownAddress, 10, now);
        return detector.findDead(List.of(other, self), self, members, TimeUnit.SECONDS.toNanos(now))
                .contains(other.process());
    }

    private boolean isDead(InstanceRow other, int now) {
        return isDead(other, "10.0.0.1", now);
    }

    @ParameterizedTest
    @ValueSource(ints = {-3_600, 98, 3_600})
    void heartbeatEndsAfter15SecondsWhateverTheClockOfTheDatabaseSays(int seenAt) {
        InstanceRow silent = row("there", ENDED, "10.0.0.2", 0, seenAt);

        assertThat(isDead(silent, 100)).isFalse();
        assertThat(isDead(silent, 114)).isFalse();
        assertThat(isDead(silent, 115)).isTrue();
    }

    @Test
    void watchOfAMemberBeginsWithItsLoss() {
        InstanceRow silent = row("there", RUNNING, "10.0.0.2", 0, 1);
        members.add(silent.process());
        assertThat(isDead(silent, 100)).isFalse();
        assertThat(isDead(silent, 200)).isFalse();
        members.clear();
        assertThat(isDead(silent, 214)).isFalse();
        assertThat(isDead(silent, 215)).isTrue();
    }

    @Test
    void heartbeatOrResetRestartsTheWatch() {
        assertThat(isDead(row("there", ENDED, "10.0.0.2", 0, 1), 100)).isFalse();
        InstanceRow later = row("there", ENDED, "10.0.0.2", 0, 2);
        assertThat(isDead(later, 115)).isFalse();
        detector.reset(TimeUnit.SECONDS.toNanos(130));
        assertThat(isDead(later, 130)).isFalse();
    }

    @Test
    void endedProcessOfThisHostIsDeadUnlessItsHeartbeatIsRecent() {
        assertThat(isDead(row("here", RUNNING, "10.0.0.2", 0, 9), 11)).isFalse();
        assertThat(isDead(row("here", RUNNING, "10.0.0.2", 0, 9), 13)).isFalse();
        assertThat(isDead(row("here", ENDED, "10.0.0.2", 0, 10), 14)).isFalse();
        assertThat(isDead(row("here", ENDED, "10.0.0.2", 0, 10), 16)).isTrue();
    }

    @Test
    void instanceIsDeadWhenALaterOneHasItsAddress() {
        assertThat(isDead(row("there", RUNNING, "10.0.0.1", 0, 9), 11)).isFalse();
        assertThat(isDead(row("there", RUNNING, "10.0.0.1", 0, 9), 13)).isTrue();
    }

    @Test
    void sameAddressProvesNothingOnLoopbackOrIfBothHaveRunTogether() {
        assertThat(isDead(row("there", RUNNING, "127.0.0.1", 0, 9), "127.0.0.1", 11))
                .isFalse();
        assertThat(isDead(row("there", RUNNING, "127.0.0.1", 0, 9), "127.0.0.1", 14))
                .isFalse();
        assertThat(isDead(row("there", RUNNING, "10.0.0.1", 0, 13), 16)).isFalse();
        assertThat(isDead(row("there", RUNNING, "10.0.0.1", 0, 13), 19)).isFalse();
    }
}
