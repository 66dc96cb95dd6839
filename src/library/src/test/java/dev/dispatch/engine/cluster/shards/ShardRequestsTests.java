package dev.dispatch.engine.cluster.shards;

import static dev.dispatch.engine.cluster.shards.FakeCluster.SHARD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.util.ReflectionUtils;

/** What becomes of a request that its shard has not answered in time. */
class ShardRequestsTests {

    private final FakeCluster cluster = new FakeCluster();

    private final ShardRequests requests;

    ShardRequestsTests() {
        ServedShards shards = new ServedShards();
        shards.serve(Map.of(SHARD.kind(), cluster.shards));
        requests = new ShardRequests(
                shards, () -> cluster.permit, ReflectionUtils::rethrowRuntimeException, cluster::nanos);
        cluster.entry.setValue(Shard.stored(ShardVersion.NONE, 1));
        cluster.delayAnswersTo(SaveCommand.Summarize.class);
    }

    @Test
    void lateShardIsWaitedForOnlyOnce() {
        assertThat(askAt(0)).isFalse();
        assertThat(cluster.millis).isEqualTo(100);

        assertThat(askAt(200)).isFalse();
        assertThat(cluster.millis).isEqualTo(200);
        assertThat(requests.isIncomplete()).isTrue();
    }

    @Test
    void commandWithMuchWorkIsWaitedForLonger() {
        requests.beginStep();

        assertThat(requests.submitOnce(Map.of(SHARD, new SaveCommand.Summarize()), 500)
                        .get(SHARD))
                .isNotDone();
        assertThat(cluster.millis).isEqualTo(500);
    }

    @Test
    void lossOfAnInstanceEndsTheLongerWait() {
        cluster.duringWait = () -> cluster.permit = Permit.PENDING;
        requests.beginStep();

        assertThat(requests.submitOnce(Map.of(SHARD, new SaveCommand.Summarize()), 500)
                        .get(SHARD))
                .isNotDone();
        assertThat(cluster.millis).isEqualTo(100);
    }

    @Test
    void nextStepGetsTheLateAnswerEvenAfterALongStep() {
        askAt(0);
        cluster.deliverAnswers();

        assertThat(askAt(60_000)).isTrue();
        assertThat(cluster.received).hasSize(1);
        assertThat(requests.isIncomplete()).as("the answer may be outdated").isTrue();
    }

    @Test
    void lateAnswerIsDroppedIfNoStepAsksForIt() {
        askAt(0);
        cluster.deliverAnswers();
        cluster.millis = 4_000;
        requests.beginStep();

        assertThat(askAt(4_100)).isTrue();
        assertThat(cluster.received).hasSize(2);
        assertThat(requests.isIncomplete()).isFalse();
    }

    @Test
    void lateAnswerIsDroppedAfterTheLossOfAnInstance() {
        askAt(0);
        cluster.deliverAnswers();
        cluster.permit = Permit.granted(2, 2);

        assertThat(askAt(200)).isTrue();
        assertThat(cluster.received).hasSize(2);
    }

    @Test
    void unansweredRequestIsRepeatedWithBackoff() {
        List<Long> sentAt = new ArrayList<>();
        for (long millis = 0; millis <= 10_000; millis += 500) {
            askAt(millis);
            if (cluster.received.size() > sentAt.size()) {
                sentAt.add(millis);
            }
        }

        assertThat(sentAt).containsExactly(0L, 1_000L, 3_000L, 9_000L);
    }

    @Test
    void requestIsNotRepeatedWhileItMayStillWaitAtThisInstance() {
        when(cluster.shards.isBacklogged()).thenReturn(true);
        for (long millis = 0; millis <= 10_000; millis += 500) {
            askAt(millis);
        }
        assertThat(cluster.received).hasSize(1);

        when(cluster.shards.isBacklogged()).thenReturn(false);
        askAt(10_500);

        assertThat(cluster.received).hasSize(2);
    }

    @Test
    void firstAnswerCountsAfterItsRequestWasRepeated() {
        askAt(0);
        askAt(1_000);

        cluster.deliverOldestAnswer();

        assertThat(askAt(1_100)).isTrue();
    }

    /** Begins a step, and returns whether the shard's answer is there. */
    private boolean askAt(long millis) {
        cluster.millis = millis;
        requests.beginStep();
        return requests.submit(List.of(SHARD), id -> new SaveCommand.Summarize())
                .containsKey(SHARD);
    }
}
