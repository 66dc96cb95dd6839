package dev.dispatch.center.operations;

import dev.dispatch.center.cluster.BackupSafety;
import dev.dispatch.center.cluster.Center;
import dev.dispatch.center.cluster.Centers;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.LocalInstance;
import dev.dispatch.grid.cluster.checks.AloneCheck;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.DispatchProperties.Cluster;
import dev.dispatch.grid.settings.DispatchProperties.Discovery;
import dev.dispatch.grid.store.StoreStatus;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.stereotype.Component;

/**
 * Up if this center has joined, is not leaving, others can reach it, the cluster has enough centers to take turns and
 * commands, the heroes have been loaded from the store, and their backups have been safe since the join. So a rolling
 * restart may go on when it is up.
 *
 * <p>A center without others is up, too: it can be the first one or the last survivor. So is one whose store fails
 * later: heroes in memory go on. A drained center is up, because it serves requests.
 */
@Component
class CenterHealthIndicator extends AbstractHealthIndicator {
    private final Centers centers;
    private final Rosters rosters;
    private final StoreStatus store;
    private final BackupSafety backups;
    private final AloneCheck alone;
    private final Cluster cluster;

    CenterHealthIndicator(
            Centers centers,
            Rosters rosters,
            StoreStatus store,
            BackupSafety backups,
            AloneCheck alone,
            DispatchProperties properties) {
        super("Could not check the cluster");
        this.centers = centers;
        this.rosters = rosters;
        this.store = store;
        this.backups = backups;
        this.alone = alone;
        this.cluster = properties.cluster();
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        LocalInstance self = centers.instances().self();
        List<Center> all = centers.all();
        boolean active = all.stream().anyMatch(center -> center.self() && center.state() != Instance.State.LEAVING);
        boolean enough = centers.instances().gate().hasEnoughInstances();
        boolean reachable = self.hasAddress();
        boolean loaded = rosters.wereLoaded();
        boolean rebalanced = active && backups.wereBackupsSafe();
        builder.status(rebalanced && enough && reachable && loaded ? Status.UP : Status.OUT_OF_SERVICE)
                .withDetail("city", self.name())
                .withDetail("active", active)
                .withDetail("enoughCenters", enough)
                .withDetail("address", self.address() + (reachable ? "" : " is no longer an address of this machine"));
        if (!loaded) {
            String failure = store.failure();
            builder.withDetail("heroes", "not loaded yet" + (failure == null ? "" : ": " + failure));
        }
        if (active && !rebalanced) {
            builder.withDetail("backups", "not safe yet since this center joined");
        }
        if (all.size() == 1) {
            String place = cluster.discovery() == Discovery.MULTICAST
                    ? "multicast"
                    : "DISPATCH_CLUSTER_MEMBERS=" + String.join(",", cluster.members());
            builder.withDetail(
                    "alone", Objects.requireNonNullElse(alone.warning(), "no other center answers at " + place));
        }
    }
}
