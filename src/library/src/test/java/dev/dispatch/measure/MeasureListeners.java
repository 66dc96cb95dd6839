package dev.dispatch.measure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.InstanceBuilder;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerWatch;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.tomcat.TomcatConnectorCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/**
 * Measures how stalled viewers and querying listeners delay another listener, a web request, and the application's wait
 * for one of 10 connections. All watch a state of 2 KB that changes ten times a second.
 */
public final class MeasureListeners {
    private static final int SECONDS = 30;

    record Lot(long number, String text) {}

    @EnableAutoConfiguration
    @Import(Routes.class)
    static class Application {
        @Bean
        Worker<Lot> lots() {
            return (lot, turn) -> lot;
        }

        @Bean
        SecurityFilterChain noLogin(HttpSecurity http) {
            return http.build();
        }

        /** On loopback, the buffers would take minutes to fill. */
        @Bean
        TomcatConnectorCustomizer smallBuffers() {
            return connector -> connector.setProperty("socket.txBufSize", "8192");
        }
    }

    @RestController
    record Routes(Workers<Lot> lots) {
        @GetMapping("/lot")
        SseEmitter lot() {
            SseEmitter viewer = new SseEmitter(0L);
            WorkerWatch watch = lots.watch("Busy", found -> {
                try {
                    viewer.send(found.orElseThrow().state());
                } catch (IOException | IllegalStateException e) {
                    // The stream has ended
                }
            });
            viewer.onCompletion(watch::close);
            CompletableFuture.delayedExecutor(20, TimeUnit.SECONDS, new SimpleAsyncTaskExecutor())
                    .execute(() -> {
                        watch.close();
                        viewer.complete();
                    });
            return viewer;
        }

        @GetMapping("/ping")
        String ping() {
            return "pong";
        }
    }

    private interface Probe {
        void run() throws IOException, SQLException;
    }

    /** The durations of an action that a thread repeats. An action that has not ended counts too. */
    private static final class Durations {
        private final Queue<Long> nanos = new ConcurrentLinkedQueue<>();
        private volatile long since = System.nanoTime();

        Durations(Probe probe) {
            new Thread(() -> {
                        while (true) {
                            since = System.nanoTime();
                            try {
                                probe.run();
                            } catch (IOException | SQLException e) {
                                System.out.println(e);
                            }
                            nanos.add(System.nanoTime() - since);
                            since = Long.MAX_VALUE;
                            MeasurePool.pause(71);
                        }
                    })
                    .start();
        }

        @Override
        public String toString() {
            long now = System.nanoTime();
            nanos.add(now - Math.min(since, now));
            List<Long> millis =
                    nanos.stream().map(each -> each / 1_000_000).sorted().toList();
            return "p50 %d ms, max %d ms".formatted(millis.get(millis.size() / 2), millis.getLast());
        }
    }

    private MeasureListeners() {}

    /** Takes the number of stalled viewers, that of querying listeners, and the milliseconds of their query. */
    public static void main(String[] arguments) throws IOException {
        var application = new InstanceBuilder(Application.class)
                .apart()
                .withWebServer()
                .properties("logging.level.root=warn")
                .registerShutdownHook(false)
                .run();
        Workers<Lot> lots = DispatchExtension.workers(application, "lots");
        int port = application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
        HikariDataSource pool = TestDatabase.newPool("jdbc:h2:mem:listeners");
        JdbcTemplate jdbc = new JdbcTemplate(pool);
        jdbc.execute("CREATE ALIAS PAUSE FOR '" + MeasurePool.class.getName() + ".pause'");
        lots.enlist("Busy", new Lot(0, "x".repeat(2_000)));
        lots.enlist("Other", new Lot(0, ""));

        List<Socket> viewers = new ArrayList<>();
        while (viewers.size() < Integer.parseInt(arguments[0])) {
            viewers.add(openStalledViewer(port));
        }
        for (int listener = 0; listener < Integer.parseInt(arguments[1]); listener++) {
            lots.watch("Busy", found -> jdbc.execute("CALL PAUSE(" + arguments[2] + ")"));
        }
        AtomicLong seen = new AtomicLong();
        lots.watch("Other", found -> seen.set(found.orElseThrow().state().number()));

        Durations values = new Durations(() -> {
            long number = change(lots, "Other");
            while (seen.get() < number) {
                MeasurePool.pause(5);
            }
        });
        URI ping = URI.create("http://127.0.0.1:" + port + "/ping");
        Durations requests = new Durations(() -> ping.toURL().openStream().close());
        Durations connections = new Durations(() -> {
            Connection connection = pool.getConnection();
            connection.close();
        });
        long threads = 0;
        for (int tenth = 0; tenth < 10 * SECONDS; tenth++) {
            change(lots, "Busy");
            threads = Math.max(threads, countListenerThreads());
            MeasurePool.pause(100);
        }

        System.out.printf("%d stalled viewers, %s querying listeners%n", viewers.size(), arguments[1]);
        System.out.println("  from an update to another listener: " + values);
        System.out.println("  a web request: " + requests);
        System.out.println("  the application's wait for a connection: " + connections);
        System.out.println("  listener threads: at most " + threads);
        System.exit(0);
    }

    private static long change(Workers<Lot> lots, String name) {
        return lots.update(name, lot -> new Lot(lot.number() + 1, lot.text())).number();
    }

    private static Socket openStalledViewer(int port) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(8_192);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.getOutputStream().write("GET /lot HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
        return socket;
    }

    /** Takes no stack traces, because that would stop the JVM. */
    private static long countListenerThreads() {
        Thread[] threads = new Thread[2 * Thread.activeCount()];
        return Arrays.stream(threads, 0, Thread.enumerate(threads))
                .filter(thread -> thread.getName().startsWith("watch-listener"))
                .count();
    }
}
