package dev.dispatch.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.spring.EngineInternals;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.core.NestedExceptionUtils;

/**
 * Connects an application to the harness. It takes calls from the standard input, and reports answers and events to the
 * standard output. No fault cuts these pipes, and a line survives a kill. {@link Instance} is the other end.
 */
final class HarnessPipe {
    private static final PrintStream REPORTS = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);

    private final CompletableFuture<ApplicationContext> ready = new CompletableFuture<>();
    private final Calls calls;

    /** The calls that only one application has. */
    interface Calls {
        Object answer(ApplicationContext context, String call, List<String> arguments) throws SQLException;
    }

    private HarnessPipe(Calls calls) {
        this.calls = calls;
    }

    @SuppressWarnings("SystemOut") // the log must stay out of the reports
    static void run(Class<?> application, Calls calls, String... arguments) {
        System.setOut(System.err);
        HarnessPipe pipe = new HarnessPipe(calls);
        new Thread(pipe::serve, "calls").start();
        try {
            pipe.ready.complete(new SpringApplicationBuilder(application)
                    .properties(
                            "spring.config.name=none",
                            "spring.main.banner-mode=off",
                            "spring.main.web-application-type=none")
                    .run(arguments));
            report("ready", "");
        } catch (RuntimeException e) {
            report("failed", "" + NestedExceptionUtils.getMostSpecificCause(e).getMessage());
            System.exit(1);
        }
    }

    static void report(String event, String details) {
        REPORTS.print(System.currentTimeMillis() + " " + event + " " + details.replace('\n', ' ') + "\n");
    }

    static HazelcastInstance member() {
        return Hazelcast.getAllHazelcastInstances().iterator().next();
    }

    /** Answers each call in a thread of its own, and ends the process with the harness. */
    private void serve() {
        ExecutorService threads = Executors.newCachedThreadPool();
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(line -> threads.execute(() -> {
                    List<String> words = List.of(line.split(" "));
                    try {
                        report("answer", words.get(0) + " " + answer(words.get(1), words.subList(2, words.size())));
                    } catch (RuntimeException | SQLException e) {
                        report("refusal", words.get(0) + " " + e);
                    }
                }));
        Runtime.getRuntime().halt(1);
    }

    private Object answer(String call, List<String> arguments) throws SQLException {
        ApplicationContext context = ready.join();
        return switch (call) {
            case "health" ->
                context.getBean("dispatchHealthIndicator", HealthIndicator.class)
                        .health()
                        .getDetails();
            case "members" ->
                member().getCluster().getMembers().stream()
                        .filter(each -> !each.isLiteMember())
                        .map(each -> each.getAddress().getHost())
                        .collect(joining(" "));
            case "safe" -> member().getPartitionService().isClusterSafe();
            case "drain" -> drain(EngineInternals.instances(context));
            default -> calls.answer(context, call, arguments);
        };
    }

    private static boolean drain(Instances instances) {
        UUID self = instances.self().id();
        instances.control().setDrained(instances.find(self).orElseThrow(), true);
        return true;
    }
}
