package dev.dispatch.bench.workers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.bench.workers.Workload.Calls;
import dev.dispatch.bench.workers.Workload.Pace;
import org.junit.jupiter.api.Test;

class WorkloadTests {
    private final Workload jobs = new Workload(0, Pace.ONCE, Calls.ENLIST);
    private final Workload many = new Workload(50_000, Pace.OWN_PAUSE);

    @Test
    void onlyLightLoadsWarmUpAtAHigherLoad() {
        assertThat(jobs.needsHurry()).isFalse();
        assertThat(many.needsHurry()).isFalse();
        assertThat(jobs.withRate(300).needsHurry()).isTrue();
        assertThat(many.withWorkers(5_000).needsHurry()).isTrue();
    }

    @Test
    void instancesAreSharedOnlyIfTheyCanChangeToTheNextWorkload() {
        assertThat(jobs.withRate(300).canFollow(jobs)).isTrue();
        assertThat(many.withWorkers(80_000).withWait(100).canFollow(many)).isTrue();
        assertThat(many.withWorkers(5_000).canFollow(many)).isFalse();
        assertThat(many.withInstances(5).canFollow(many)).isFalse();
        assertThat(jobs.withRoundTrip(5).canFollow(jobs)).isFalse();
    }
}
