package dev.dispatch.center.superhero.patrol;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs its tests on the {@linkplain TestCluster#shared() shared cluster}, mostly by way of its center in Gotham. */
public abstract class SharedClusterTest {
    @RegisterExtension
    protected final TestCluster cluster = TestCluster.shared();

    protected TestCenter gotham;

    @BeforeEach
    protected void findGotham() {
        gotham = cluster.center("Gotham");
    }
}
