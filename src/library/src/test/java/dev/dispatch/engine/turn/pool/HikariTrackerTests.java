package dev.dispatch.engine.turn.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.atLeastOnce;
import static org.mockito.Mockito.clearInvocations;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import com.zaxxer.hikari.metrics.IMetricsTracker;
import com.zaxxer.hikari.metrics.micrometer.MicrometerMetricsTrackerFactory;
import com.zaxxer.hikari.pool.HikariPool;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.LoggedWarnings;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.HotSwappableTargetSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** The tracker on real pools. These tests fail if HikariCP changes the private names that the tracker uses. */
@ExtendWith(OutputCaptureExtension.class)
class HikariTrackerTests {
    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(HikariTracker.class);

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final HikariDataSource pool = newPool();

    private final HikariTracker tracker = new HikariTracker("dataSource", pool);

    private HikariDataSource newPool() {
        HikariDataSource created = dispatch.pool("jdbc:h2:mem:");
        created.setMaximumPoolSize(1);
        return created;
    }

    private static void query(HikariDataSource source) {
        new JdbcTemplate(source).execute("SELECT 1");
    }

    private static List<Integer> eventsOf(ApplicationPool.Tracker tracker, Runnable work) {
        List<Integer> events = new ArrayList<>();
        Runnable stop = Objects.requireNonNull(tracker.track(events::add), "The tracker is not installed");
        work.run();
        stop.run();
        return events;
    }

    private void startAndInstall() {
        query(pool);
        tracker.install();
    }

    private void timeOut() {
        try (Connection only = pool.getConnection()) {
            assertThat(only.isClosed()).isFalse();
            assertThatThrownBy(() -> ((HikariPool) pool.getHikariPoolMXBean()).getConnection(1))
                    .isInstanceOf(SQLTransientConnectionException.class);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void threadHearsOnlyOfItsOwnConnectionsAndOnlyUntilItStops() {
        startAndInstall();

        List<Integer> events = eventsOf(tracker, () -> {
            query(pool);
            CompletableFuture.runAsync(() -> query(pool), Thread.ofPlatform().daemon()::start)
                    .join();
        });
        query(pool);

        assertThat(events).containsExactly(1, -1);
    }

    @Test
    void timeoutLeavesNoConnectionCounted() {
        startAndInstall();

        assertThat(eventsOf(tracker, this::timeOut)).containsExactly(1, 1, -1, -1);
    }

    @Test
    void trackerDoesNotStartThePool() {
        tracker.install();

        assertThat(pool.isRunning()).isFalse();
        assertThat(tracker.track(difference -> {})).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"registry", "factory", "late registry", "late factory"})
    void metersOfTheApplicationStayExact(String way) {
        MeterRegistry meters = new SimpleMeterRegistry();
        if (way.startsWith("late")) {
            startAndInstall();
            // Spring Boot binds its meters only to such a pool
            assertThat(pool.getMetricRegistry()).isNull();
            assertThat(pool.getMetricsTrackerFactory()).isNull();
        }
        if (way.endsWith("registry")) {
            pool.setMetricRegistry(meters);
        } else {
            pool.setMetricsTrackerFactory(new MicrometerMetricsTrackerFactory(meters));
        }
        assertThat(tracker.track(difference -> {})).isNull();

        startAndInstall();
        tracker.install();

        assertThat(eventsOf(tracker, () -> query(pool))).containsExactly(1, -1);
        timeOut();
        assertThat(meters.get("hikaricp.connections.usage").timer().count()).isEqualTo(3);
        assertThat(meters.get("hikaricp.connections.acquire").timer().count()).isEqualTo(4);
        assertThat(meters.get("hikaricp.connections.timeout").counter().count()).isOne();
        assertThat(meters.get("hikaricp.connections.max").gauge().value()).isOne();
        pool.close();
        assertThat(meters.getMeters()).isEmpty();
    }

    @Test
    void trackerOfTheApplicationGetsEachEventOnce() {
        IMetricsTracker own = mock();
        pool.setMetricsTrackerFactory((name, statistics) -> own);
        startAndInstall();
        clearInvocations(own);

        pool.getHikariPoolMXBean().softEvictConnections();
        timeOut();
        pool.close();

        verify(own, atLeastOnce()).recordConnectionCreatedMillis(anyLong());
        verify(own, times(2)).recordConnectionAcquiredNanos(anyLong());
        verify(own).recordConnectionUsageMillis(anyLong());
        verify(own).recordConnectionTimeout();
        verify(own).close();
    }

    /** A new event of HikariCP would have a default method, so the compiler would not miss it. */
    @Test
    void relayOverridesEachMethodOfATracker() {
        assertThat(Stream.of(HikariTracker.Relay.class.getMethods()).map(Method::getDeclaringClass))
                .doesNotContain(IMetricsTracker.class);
    }

    @Test
    void twoApplicationsShareThePoolAndOneRelay() {
        HikariTracker other = new HikariTracker("dataSource", pool);
        startAndInstall();

        other.install();

        assertThat(eventsOf(tracker, () -> query(pool))).containsExactly(1, -1);
        assertThat(eventsOf(other, () -> query(pool))).containsExactly(1, -1);
    }

    /** Spring Cloud's refresh scope replaces the target of such a proxy. */
    @Test
    void refreshedPoolIsUntouchedUntilTheTrackerIsInstalledAgain() {
        HotSwappableTargetSource target = new HotSwappableTargetSource(pool);
        ProxyFactory proxies = new ProxyFactory();
        proxies.setTargetSource(target);
        proxies.setProxyTargetClass(true);
        HikariDataSource proxy = (HikariDataSource) proxies.getProxy();
        try (GenericApplicationContext application = new GenericApplicationContext();
                HikariDataSource refreshed = newPool()) {
            application.registerBean("dataSource", HikariDataSource.class, () -> proxy);
            application.refresh();
            ApplicationPool.Tracker found =
                    ApplicationPool.findAll(application.getBeanFactory()).get(0).tracker();
            query(proxy);
            found.install();

            target.swap(refreshed);
            pool.close();

            assertThat(found.track(difference -> {})).isNull();
            query(proxy);
            assertThat(found.track(difference -> {})).isNull();
            found.install();
            assertThat(eventsOf(found, () -> query(proxy))).containsExactly(1, -1);
        }
    }

    @Test
    void unknownPoolCausesOneWarning(CapturedOutput output) {
        HikariPoolMXBean unknown = mock();
        HikariDataSource source = mock();
        when(source.getHikariPoolMXBean()).thenReturn(unknown);
        HikariTracker failing = new HikariTracker("reports", source);

        failing.install();
        failing.install();

        assertThat(failing.track(difference -> {})).isNull();
        assertThat(output.getAll())
                .containsOnlyOnce("Cannot see which turns hold the connections of the pool 'reports'");
    }
}
