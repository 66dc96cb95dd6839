package dev.dispatch.engine.spring.lifecycle;

import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs when this instance may not act because too few instances are active. The member list logs its own reasons. Not
 * thread-safe.
 */
public final class MinimumInstancesLog implements Runnable {
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final Instances instances;
    private boolean isLogged;

    public MinimumInstancesLog(Instances instances) {
        this.instances = instances;
    }

    /**
     * Must follow the join. Before it, this instance holds no data but is not marked as joining, so it looks drained.
     */
    @Override
    public void run() {
        Instance.State state = instances.self().state();
        if (!instances.gate().permit().isGranted()
                || state == Instance.State.JOINING
                || state == Instance.State.LEAVING) {
            return;
        }
        boolean isShort = !instances.gate().hasEnoughInstances();
        if (isShort == isLogged) {
            return;
        }
        isLogged = isShort;
        if (isShort) {
            log.warn(
                    "{}; no turn runs and changes are refused until another instance starts or resumes",
                    instances.gate().shortage());
        } else {
            log.info("Enough instances are active again");
        }
    }
}
