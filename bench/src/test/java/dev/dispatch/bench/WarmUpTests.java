package dev.dispatch.bench;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.bench.cluster.CompilerUsage;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WarmUpTests {
    private static final CompilerUsage BUSY = new CompilerUsage(0.2, 0);
    private static final CompilerUsage STARVED = new CompilerUsage(0.05, 2.9);
    private static final CompilerUsage RESTING = new CompilerUsage(0.05, 0.2);

    private static WarmUp await(int limitSeconds, CompilerUsage... usages) {
        Iterator<CompilerUsage> probes = List.of(usages).iterator();
        return WarmUp.await(ofSeconds(limitSeconds), time -> probes.next());
    }

    @Test
    void endsWhenCompilersNeitherRunNorWaitForACore() {
        assertThat(await(300, BUSY, STARVED, RESTING)).isEqualTo(new WarmUp(ofSeconds(30), true));
    }

    @Test
    void shortProbeAtTheLimitIsNoRest() {
        assertThat(await(11, BUSY, RESTING)).isEqualTo(new WarmUp(ofSeconds(11), false));
    }

    @Test
    void rowIsNotWarmIfCompilersRestedOnlyAtTheLighterLoad() {
        Row row = await(10, BUSY).plus(await(10, RESTING)).addTo(Row.ofOne(Map.of(), new Measurements()));

        assertThat(row.note()).startsWith("not warm");
        assertThat(row.measurements().values()).containsEntry("warmUp", 20.0);
    }
}
