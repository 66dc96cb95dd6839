package dev.dispatch.center.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import java.time.Instant;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In each test, one check has found all backups safe, and the next one has no answer yet. */
class BackupSafetyTests {
    private final HazelcastInstance hazelcast = mock(HazelcastInstance.class, RETURNS_DEEP_STUBS);
    private final Member gotham = member();
    private final Semaphore answers = new Semaphore(1);
    private volatile Set<Member> members = Set.of(gotham, member());
    private volatile Instant now = Instant.EPOCH;
    private final BackupSafety backups = new BackupSafety(hazelcast, () -> now, task -> failure -> {});

    @BeforeEach
    void beginSlowCheck() {
        when(hazelcast.getLifecycleService().isRunning()).thenReturn(true);
        when(hazelcast.getCluster().getMembers()).thenAnswer(call -> members);
        when(hazelcast.getPartitionService().isClusterSafe()).thenAnswer(call -> {
            answers.acquire();
            return true;
        });
        await().until(() -> {
            backups.unsafe();
            return answers.hasQueuedThreads();
        });
    }

    @AfterEach
    void endCheck() {
        answers.release();
    }

    @Test
    void cardsKeepTheLastAnswer() {
        now = now.plusSeconds(60);

        assertThat(backups.unsafe()).isEmpty();
    }

    @Test
    void onlyARecentAnswerAllowsToStopACenter() {
        assertThat(backups.areBackupsSafe()).isTrue();

        now = now.plusSeconds(60);

        assertThat(backups.areBackupsSafe()).isFalse();
    }

    @Test
    void lostCenterInvalidatesTheLastAnswer() {
        members = Set.of(gotham);

        assertThat(backups.areBackupsSafe()).isFalse();
        assertThat(backups.unsafe()).containsExactly(gotham.getUuid());
    }

    private static Member member() {
        Member member = mock(Member.class);
        when(member.getUuid()).thenReturn(UUID.randomUUID());
        return member;
    }
}
