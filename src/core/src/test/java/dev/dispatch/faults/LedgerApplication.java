package dev.dispatch.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.internal.partition.IPartition;
import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.cluster.member.Retry;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.ResolvableType;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.json.JsonMapper;

/**
 * The application that suffers the faults, in a process of its own. It takes calls from its standard input, and reports answers and turns
 * to its standard output. No fault cuts these pipes, and a line survives a kill. {@link Instance} is the other end.
 */
@EnableAutoConfiguration
class LedgerApplication {
    /** These workers take two turns a second. All others are idle. */
    static final List<String> LEDGERS =
            IntStream.range(0, 16).mapToObj(number -> "ledger-" + number).toList();

    /** Each state contains this text. */
    static final String MARKER = "for-members-only";

    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final Duration TURN = Duration.ofMillis(50);
    private static final Stall STALL = new Stall();

    /** For the calls that are not under test. They can time out on a busy machine. */
    private static final Retry RETRY = new Retry(Cluster.PATIENCE, List.of(WorkersUnavailableException.class));

    private static final PrintStream REPORTS = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);

    private final CompletableFuture<ApplicationContext> ready = new CompletableFuture<>();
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

    @SuppressWarnings("SystemOut") // the log must stay out of the reports
    public static void main(String[] arguments) {
        System.setOut(System.err);
        LedgerApplication application = new LedgerApplication();
        new Thread(application::serve, "calls").start();
        try {
            application.ready.complete(new SpringApplicationBuilder(LedgerApplication.class)
                    .properties(
                            "spring.config.name=none",
                            "spring.main.banner-mode=off",
                            "dispatch.store.type=application",
                            "dispatch.cluster.discovery=database")
                    .run(arguments));
            report("ready", "");
        } catch (RuntimeException e) {
            report("failed", "" + NestedExceptionUtils.getMostSpecificCause(e).getMessage());
            System.exit(1);
        }
    }

    private static void report(String event, String details) {
        REPORTS.print(System.currentTimeMillis() + " " + event + " " + details.replace('\n', ' ') + "\n");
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
    Worker<Ledger> ledgers() {
        return new Worker<>() {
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
        return arguments -> RETRY.invoke(() ->
                ledgers.enlist(LEDGERS.stream().collect(Collectors.toMap(name -> name, name -> Ledger.empty(false)))));
    }

    /** Answers each call in a thread of its own, and ends the process with the harness. */
    private void serve() {
        ExecutorService threads = Executors.newCachedThreadPool();
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(line -> threads.execute(() -> {
                    List<String> words = List.of(line.split(" "));
                    try {
                        report(
                                "answer",
                                words.get(0) + " "
                                        + answer(ready.join(), words.get(1), words.subList(2, words.size())));
                    } catch (RuntimeException | SQLException e) {
                        report("refusal", words.get(0) + " " + e);
                    }
                }));
        Runtime.getRuntime().halt(1);
    }

    private Object answer(ApplicationContext context, String call, List<String> arguments) throws SQLException {
        Workers<Ledger> ledgers = context.<Workers<Ledger>>getBeanProvider(
                        ResolvableType.forClassWithGenerics(Workers.class, Ledger.class))
                .getObject();
        HikariDataSource pool = context.getBean(HikariDataSource.class);
        HazelcastInstance member =
                Hazelcast.getAllHazelcastInstances().iterator().next();
        return switch (call) {
            case "enlist" -> ledgers.enlist(arguments.get(0), Ledger.empty(true));
            case "terminate" -> ledgers.terminate(arguments.get(0));
            case "update" ->
                ledgers.update(
                                arguments.get(0),
                                ledger -> ledger.with(
                                        Long.parseLong(arguments.get(1)),
                                        Integer.parseInt(arguments.get(2)),
                                        Long.parseLong(arguments.get(3))))
                        .turns();
            case "list" ->
                RETRY.invoke(() -> ledgers.stream()
                        .map(worker -> facts(worker.name(), worker.state()))
                        .collect(joining(" ")));
            case "stored" ->
                String.join(
                        " ",
                        new JdbcTemplate(pool)
                                .query(
                                        "SELECT name, state FROM dispatch_workers WHERE ended_at IS NULL",
                                        (row, index) -> facts(
                                                row.getString(1),
                                                JsonMapper.shared().readValue(row.getString(2), Ledger.class))));
            case "health" ->
                context.getBean("dispatchHealthIndicator", HealthIndicator.class)
                        .health()
                        .getDetails();
            case "members" ->
                member.getCluster().getMembers().stream()
                        .filter(each -> !each.isLiteMember())
                        .map(each -> each.getAddress().getHost())
                        .collect(joining(" "));
            case "safe" -> member.getPartitionService().isClusterSafe();
            case "replicas" -> replicas(member, arguments.get(0));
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
