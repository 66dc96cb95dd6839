package dev.dispatch.functional.store;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.PartitionService;
import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.cluster.member.transport.TransportTap;
import dev.dispatch.engine.cluster.protocol.PollTurns;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Counts what work costs on two instances and PostgreSQL, until the backups have the results of its turns. Polls and
 * the retries of a busy machine only add to the counts, so a test repeats its work until one run is within the budget.
 */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RoundTripTests {

    private static final int BATCH = 2_000;

    record Job(boolean isDue) {}

    record Ping() implements WorkerMessage<Job> {}

    @Kind("tasks")
    static class Tasks implements Receiver<Job, Ping> {
        @Override
        public Job initial(String name) {
            return new Job(false);
        }

        @Override
        public Job receive(Job job, Ping ping, Turn turn) {
            return job;
        }

        @Override
        public Job turn(Job job, Turn turn) {
            return job;
        }

        @Override
        public Schedule schedule(Job job) {
            return job.isDue() ? Schedule.once() : Schedule.never();
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final AtomicInteger statements = new AtomicInteger();
    private final AtomicInteger packets = new AtomicInteger();
    private final AtomicInteger commands = new AtomicInteger();
    private final AtomicInteger polls = new AtomicInteger();
    private final Semaphore results = new Semaphore(0);
    private final AtomicInteger lastName = new AtomicInteger();

    private final HikariDataSource pool =
            dispatch.pool(PostgresqlServer.shared().createDatabase());
    private final DataSource database = (DataSource) counting(DataSource.class, pool);
    private final TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(database));

    private final PartitionService partitions;
    private final int lanes;
    private final Workers<Job> jobs;

    RoundTripTests() {
        for (int count = 0; count < 2; count++) {
            ItemApplication.in(dispatch)
                    .storingIn(database)
                    .sources(Tasks.class)
                    .run();
        }
        List<HazelcastInstance> members = dispatch.awaitMembers();
        members.forEach(member -> TransportTap.listen(member, this::countPacket));
        partitions = members.get(0).getPartitionService();
        lanes = TransportTap.lanes(members.get(0));
        int caller = partitions.getPartition(remoteName()).getOwner().localMember() ? 1 : 0;
        jobs = workers(dispatch.instance(caller), "tasks");
    }

    @Test
    void jobTakesOneSaveAndTwoPolls() {
        assertOneRun(() -> {
            jobs.enlist(remoteName(), new Job(true));
            awaitResults(1);

            assertThat(statements).as("statements").hasValue(1);
            assertThat(polls).as("polls").hasValue(2);
            assertThat(packets).as("packets").hasValueLessThanOrEqualTo(8);
            // The call and its replay, the checkpoint, the comparison, the acknowledgment, and the polls
            assertThat(commands).as("commands").hasValueLessThanOrEqualTo(7);
        });
    }

    @Test
    void jobOfATransactionTakesOneInsertOneQueryAndTwoPolls() {
        assertOneRun(() -> {
            transaction.executeWithoutResult(status -> jobs.onCommit().enlist(remoteName(), new Job(true)));
            awaitResults(1);

            assertThat(statements).as("statements").hasValue(2);
            assertThat(polls).as("polls").hasValue(2);
            assertThat(packets).as("packets").hasValueLessThanOrEqualTo(7);
            // The wake-up call, the replay of the row, and the polls
            assertThat(commands).as("commands").hasValueLessThanOrEqualTo(4);
        });
    }

    @Test
    void callTakesOneSaveAndTwoPolls() {
        assertOneRun(() -> {
            jobs.call(remoteName(), new Ping());

            assertThat(statements).as("statements").hasValue(1);
            assertThat(polls).as("polls").hasValue(2);
            assertThat(packets).as("packets").hasValueLessThanOrEqualTo(11);
            // Those of a job, and a second request with its replay, because the worker does not exist yet
            assertThat(commands).as("commands").hasValueLessThanOrEqualTo(9);
        });
    }

    @Test
    void workersOfAMapShareSavesAndPackets() {
        assertOneRun(() -> {
            jobs.enlist(batch(new Job(false)));

            assertThat(statements).as("statements").hasValueLessThanOrEqualTo(10);
            assertThat(packets).as("packets").hasValueLessThanOrEqualTo(30 * lanes);
        });
    }

    @Test
    void jobsOfAMapSharePolls() {
        assertOneRun(() -> {
            jobs.enlist(batch(new Job(true)));
            awaitResults(BATCH);

            assertThat(statements).as("statements").hasValueLessThanOrEqualTo(30);
            assertThat(polls).as("polls").hasValueLessThanOrEqualTo(BATCH / 5);
            assertThat(packets).as("packets").hasValueLessThanOrEqualTo(150 * lanes);
        });
    }

    @Test
    void rowsOfATransactionShareQueriesSavesAndPackets() {
        JdbcTemplate uncounted = new JdbcTemplate(pool);
        assertOneRun(() -> {
            transaction.executeWithoutResult(status -> batch(new Job(false)).forEach(jobs.onCommit()::enlist));
            await().until(() -> uncounted
                    .queryForList("SELECT 1 FROM dispatch_outbox LIMIT 1")
                    .isEmpty());

            assertThat(statements).as("statements").hasValueLessThanOrEqualTo(BATCH + 60);
            assertThat(packets).as("packets").hasValueLessThanOrEqualTo(80 * lanes);
        });
    }

    private void assertOneRun(ThrowingRunnable run) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    Stream.of(statements, packets, commands, polls).forEach(count -> count.set(0));
                    results.drainPermits();
                    run.run();
                });
    }

    private void awaitResults(int count) throws InterruptedException {
        assertThat(results.tryAcquire(count, 20, TimeUnit.SECONDS)).isTrue();
    }

    private Stream<String> newNames() {
        return Stream.generate(() -> "Job " + lastName.incrementAndGet());
    }

    /** A name of the first partition, which the caller does not own. Its frames share a lane on any machine. */
    private String remoteName() {
        return newNames()
                .filter(name -> partitions.getPartition(name).getPartitionId() == 0)
                .findFirst()
                .orElseThrow();
    }

    private Map<String, Job> batch(Job state) {
        return newNames().limit(BATCH).collect(Collectors.toMap(name -> name, name -> state));
    }

    private void countPacket(List<Object> items) {
        packets.incrementAndGet();
        commands.addAndGet(items.size());
        for (Object item : items) {
            if (item instanceof PollTurns turns) {
                polls.incrementAndGet();
                turns.poll().results().forEach(result -> results.release());
            }
        }
    }

    /** Wraps a pool, and its connections and statements. Each execution is one round trip on PostgreSQL. */
    private Object counting(Class<?> type, Object target) {
        ProxyFactory proxy = new ProxyFactory(type, (MethodInterceptor) call -> {
            if (call.getMethod().getName().startsWith("execute")
                    && !Thread.currentThread().getName().contains("heartbeat")) {
                statements.incrementAndGet();
            }
            Object result = call.proceed();
            Class<?> returned = call.getMethod().getReturnType();
            return result != null && (returned == Connection.class || Statement.class.isAssignableFrom(returned))
                    ? counting(returned, result)
                    : result;
        });
        proxy.setTarget(target);
        return proxy.getProxy();
    }
}
