package dev.dispatch.bench.workers;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.peer.PeerMember;
import dev.dispatch.bench.peer.PeerOptions;
import dev.dispatch.bench.peer.PeerServer;
import dev.dispatch.bench.peer.TurnMetrics;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The process of an instance that runs a {@link Workload}. The benchmark steers it by {@code /start}, {@code /hurry},
 * {@code /pause}, {@code /settle} and {@code /figures}.
 */
public final class WorkersPeer implements Callable<Integer> {

    /** The threads for turns of db-scheduler. */
    static final int THREADS = 20;

    private static final String LAST_FIGURES = "Last figures: ";

    @Mixin
    private final PeerOptions options = new PeerOptions();

    @Option(names = "--system", description = "db-scheduler or dbos; otherwise Dispatch")
    private String name = "";

    @Option(names = "--workload", required = true, description = "As JSON")
    private String workload = "";

    @Option(names = "--database", description = "JDBC URL, with the user")
    private String url = "";

    public static void main(String[] args) {
        int status = new CommandLine(new WorkersPeer()).execute(args);
        if (status != 0) {
            System.exit(status);
        }
    }

    @Override
    public Integer call() throws IOException {
        int instance = options.index();
        Application application = new Application(Workload.decode(workload));
        WorkerSystem system = switch (name) {
            case "db-scheduler" -> new DbSchedulerSystem(application, database());
            case "dbos" -> new DbosSystem(application, database(), instance);
            default -> DispatchSystem.of(application, options, url.isEmpty() ? null : database());
        };
        system.stopOnExit(() -> printLastFigures(application));
        PeerServer.create(options, new Member(system, application), new TurnMetrics())
                .on("/start", () -> application.start(system, instance))
                .on("/hurry", application::hurry)
                .on("/pause", application::pause)
                .receive("/settle", next -> application.settle(Workload.decode(next)))
                .answer("/figures", () -> application.takeFigures().encode())
                .start();
        return 0;
    }

    /** Turns still begin during a graceful stop, and nobody can ask for their figures afterwards. */
    @SuppressWarnings("SystemOut") // the logging may have shut down
    private static void printLastFigures(Application application) {
        System.out.println(LAST_FIGURES + application.takeFigures().encode());
    }

    /**
     * Reads what an instance has measured between the last request for its figures and the end of its graceful stop.
     */
    public static Figures lastFigures(String output) {
        return output.lines()
                .filter(line -> line.startsWith(LAST_FIGURES))
                .reduce((earlier, later) -> later)
                .map(line -> Figures.decode(line.substring(LAST_FIGURES.length())))
                .orElseThrow(() -> new BenchException("an instance has ended without its last figures"));
    }

    private DataSource database() {
        HikariDataSource database = new HikariDataSource();
        database.setJdbcUrl(url);
        // One for each thread and for nearly each caller, but PostgreSQL allows 100 in all
        database.setMaximumPoolSize(
                Math.min(THREADS + 10, 90 / options.members().size()));
        return database;
    }

    private record Member(WorkerSystem system, Application application) implements PeerMember {

        @Override
        public boolean isReady() {
            return system.isReady();
        }

        @Override
        public void enlist(int from, int count) {
            system.enlist(IntStream.range(from, from + count)
                    .mapToObj(PeerMember::nameOf)
                    .collect(Collectors.toMap(name -> name, name -> application.firstState(name, Instant.now()))));
        }
    }
}
