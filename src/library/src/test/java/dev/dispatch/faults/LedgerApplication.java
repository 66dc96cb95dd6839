package dev.dispatch.faults;

import static dev.dispatch.faults.HarnessPipe.report;
import static java.util.stream.Collectors.joining;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.internal.partition.IPartition;
import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.ResolvableType;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.json.JsonMapper;

/**
 * The application that suffers the faults, in a process of its own. It reports its turns through the
 * {@link HarnessPipe}.
 */
@EnableAutoConfiguration
@Import(Tallies.class)
class LedgerApplication {
    /** These workers take two turns a second. All others are idle. */
    static final List<String> LEDGERS =
            IntStream.range(0, 16).mapToObj(number -> "ledger-" + number).toList();

    /** Each state contains this text. */
    static final String MARKER = "for-members-only";

    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final Duration TURN = Duration.ofMillis(50);
    private static final Stall STALL = new Stall();

    private final Queue<Connection> borrowed = new ConcurrentLinkedQueue<>();

    /** Each update adds an entry. */
    record Ledger(String marker, boolean isIdle, long turns, List<Long> entries) {
        static Ledger empty(boolean isIdle) {
            return new Ledger(MARKER, isIdle, 0, List.of());
        }

        Ledger with(long entry, int copies, long oldest) {
            return new Ledger(
                    marker,
                    isIdle,
                    turns,
                    Stream.concat(
                                    entries.stream().filter(each -> each >= oldest),
                                    Collections.nCopies(copies, entry).stream())
                            .toList());
        }
    }

    /** An update as a message. */
    record Append(long entry, int copies, long oldest) implements WorkerMessage<Ledger> {
        static Append of(List<String> arguments) {
            return new Append(
                    Long.parseLong(arguments.get(1)),
                    Integer.parseInt(arguments.get(2)),
                    Long.parseLong(arguments.get(3)));
        }

        Ledger applyTo(Ledger ledger) {
            return ledger.with(entry, copies, oldest);
        }
    }

    public static void main(String[] arguments) {
        HarnessPipe.run(LedgerApplication.class, new LedgerApplication()::answer, arguments);
    }

    @Bean
    HikariDataSource pool(@Value("${url}") String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setDriverClassName(FaultyDriver.class.getName());
        pool.setUsername(PostgresqlServer.USER);
        pool.setPassword(PostgresqlServer.PASSWORD);
        return pool;
    }

    /** The engine starts right after all beans exist. */
    @Bean
    SmartInitializingSingleton engineStart() {
        return () -> report("engine", "");
    }

    @Bean
    Receiver<Ledger, Append> ledgers() {
        return new Receiver<>() {
            @Override
            public Ledger receive(Ledger ledger, Append append, Turn turn) {
                return append.applyTo(ledger);
            }

            @Override
            public Ledger turn(Ledger ledger, Turn turn) {
                STALL.pass();
                report(
                        "begin",
                        turn.name() + " " + ledger.turns() + " " + turn.dueAt().toEpochMilli());
                LockSupport.parkNanos(TURN.toNanos());
                report("end", turn.name());
                return new Ledger(ledger.marker(), false, ledger.turns() + 1, ledger.entries());
            }

            @Override
            public Schedule schedule(Ledger ledger) {
                return ledger.isIdle() ? Schedule.never() : Schedule.every(PERIOD);
            }
        };
    }

    @Bean
    ApplicationRunner enlistment(Workers<Ledger> ledgers) {
        return arguments -> retried(() ->
                ledgers.enlist(LEDGERS.stream().collect(Collectors.toMap(name -> name, name -> Ledger.empty(false)))));
    }

    /** For the calls that are not under test, which can time out on a busy machine. */
    private static <T> T retried(Supplier<T> call) {
        long start = System.nanoTime();
        while (true) {
            try {
                return call.get();
            } catch (WorkersUnavailableException e) {
                if (System.nanoTime() - start > Cluster.PATIENCE.toNanos()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
        }
    }

    private Object answer(ApplicationContext context, String call, List<String> arguments) throws SQLException {
        Workers<Ledger> ledgers = context.<Workers<Ledger>>getBeanProvider(
                        ResolvableType.forClassWithGenerics(Workers.class, Ledger.class))
                .getObject();
        HikariDataSource pool = context.getBean(HikariDataSource.class);
        return switch (call) {
            case "enlist" -> ledgers.enlist(arguments.get(0), Ledger.empty(true));
            case "terminate" -> ledgers.terminate(arguments.get(0));
            case "update" ->
                ledgers.update(arguments.get(0), Append.of(arguments)::applyTo).turns();
            case "append" ->
                ledgers.call(arguments.get(0), Append.of(arguments)).turns();
            case "list" ->
                retried(() -> ledgers.stream()
                        .map(worker -> facts(worker.name(), worker.state()))
                        .collect(joining(" ")));
            case "stored" ->
                String.join(
                        " ",
                        new JdbcTemplate(pool)
                                .query(
                                        "SELECT name, state FROM dispatch_workers WHERE kind = 'ledgers' AND ended_at IS NULL",
                                        (row, index) -> facts(
                                                row.getString(1),
                                                JsonMapper.shared().readValue(row.getString(2), Ledger.class))));
            case "state-contains" ->
                new JdbcTemplate(pool)
                        .queryForList(
                                "SELECT state FROM dispatch_workers WHERE name = ?", String.class, arguments.get(0))
                        .toString()
                        .contains(arguments.get(1));
            case "tally" -> context.getBean(Tallies.class).answer(arguments);
            case "replicas" -> replicas(HarnessPipe.member(), arguments.get(0));
            case "inject" -> FaultyConnection.inject(FaultyConnection.Fault.valueOf(arguments.get(0)));
            case "resume" -> FaultyConnection.resume();
            case "stall-turn" -> STALL.catchNext();
            case "resume-turn" -> STALL.resume();
            case "rekey" -> new JdbcTemplate(pool).update("UPDATE dispatch_cluster SET secret = repeat('42', 32)");
            case "exhaust" -> exhaust(pool);
            case "release" -> release();
            default -> throw new IllegalArgumentException("There is no call " + call);
        };
    }

    /** The addresses of the owner of a worker and of its backup. */
    private static String replicas(HazelcastInstance member, String worker) {
        IPartition partition = ((HazelcastInstanceProxy) member)
                .getOriginal()
                .node
                .getPartitionService()
                .getPartition(member.getPartitionService().getPartition(worker).getPartitionId());
        return partition.getReplicaAddress(0).getHost() + " "
                + partition.getReplicaAddress(1).getHost();
    }

    /** The name and the entries, separated by blanks. */
    private static String facts(String name, Ledger ledger) {
        return name + ledger.entries().stream().map(entry -> " " + entry).collect(joining());
    }

    /** Borrows connections until the pool has had none for its whole timeout. */
    private int exhaust(HikariDataSource pool) throws SQLException {
        try {
            while (true) {
                borrowed.add(pool.getConnection());
            }
        } catch (SQLTransientConnectionException exhausted) {
            return borrowed.size();
        }
    }

    private boolean release() throws SQLException {
        while (!borrowed.isEmpty()) {
            borrowed.remove().close();
        }
        return true;
    }
}
