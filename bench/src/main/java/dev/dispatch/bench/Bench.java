package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.JvmOptions;
import dev.dispatch.bench.cluster.Ports;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** The command line of the benchmark. */
@Command(
        name = "bench/run",
        description =
                "Measures Dispatch as three processes on ports 4900 to 4902, and other systems with the same work.")
public final class Bench implements Callable<Integer> {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

    private final Path project = Path.of("").toAbsolutePath();

    @Mixin
    private final BenchOptions options = new BenchOptions();

    @Spec
    private @Nullable CommandSpec spec;

    /** Exits with 0, with 1 if a measurement failed, or with 2 if the arguments are wrong. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        CommandLine line = new CommandLine(new Bench());
        line.getCommandSpec()
                .addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Show this help.")
                        .build());
        line.registerConverter(Size.class, Size::parse);
        line.registerConverter(Duration.class, BenchOptions::duration);
        line.setParameterExceptionHandler((failure, arguments) -> fail(failure.getCommandLine(), failure, 2));
        line.setExecutionExceptionHandler((failure, failed, parsed) -> {
            if (failure instanceof UsageException) {
                return fail(failed, failure, 2);
            }
            if (failure instanceof BenchException) {
                return fail(failed, failure, 1);
            }
            throw failure;
        });
        return line;
    }

    private static int fail(CommandLine line, Exception failure, int status) {
        line.getErr().println("bench: " + failure.getMessage());
        return status;
    }

    @Override
    public Integer call() throws IOException {
        if (options.isRedraw()) {
            drawCharts();
            return 0;
        }
        List<Scenario> scenarios = options.scenarios();
        List<String> peers = options.peers();
        List<Path> checkouts = options.checkouts();
        int repeat = options.repeat(scenarios.get(0).defaultRepeat());
        Duration window = options.window(scenarios.get(0).defaultWindow());
        JvmOptions centerOptions = options.centerOptions(project);

        checkouts.forEach(Bench::build);
        Ports.requireFree();
        Map<String, String> environment = Environment.of(project, centerOptions, options.peerOptions());
        environment.put("windows", "%d of %d s".formatted(repeat, window.toSeconds()));

        Path output = options.output();
        Consumer<String> progress = this::log;
        BenchContext context = new BenchContext(
                project,
                checkouts.isEmpty() ? List.of(project) : checkouts,
                output,
                new Http(),
                progress,
                options.sizes(),
                peers,
                repeat,
                window,
                centerOptions,
                options.peerOptions(),
                options.workers());
        List<ReportSection> sections = new ArrayList<>();
        for (Scenario scenario : scenarios) {
            progress.accept(scenario.name() + ": " + scenario.title());
            sections.add(scenario.run(context.withRepeat(options.repeat(scenario.defaultRepeat()))));
            // After each scenario, so that an interrupted run leaves a report
            Files.writeString(
                    Files.createDirectories(output).resolve("results.md"), MarkdownReport.of(environment, sections));
        }
        progress.accept(MarkdownReport.of(environment, sections));
        progress.accept("wrote " + output.resolve("results.md"));
        drawCharts();
        boolean complete = sections.stream()
                .flatMap(section -> section.rows().stream())
                .noneMatch(row -> row.measurements().values().isEmpty());
        return complete ? 0 : 1;
    }

    private void drawCharts() throws IOException {
        Path results = options.output().resolve("results.md");
        if (!Files.exists(results)) {
            throw new UsageException("%s does not exist; name its folder with --output".formatted(results));
        }
        String report = Files.readString(results);
        for (Chart chart : Chart.ALL) {
            Optional<String> svg = chart.draw(report);
            if (svg.isPresent()) {
                log("wrote " + Files.writeString(results.resolveSibling(chart.scenario() + ".svg"), svg.get()));
            }
        }
    }

    /** Builds the center of a checkout, and shows the output. */
    private static void build(Path checkout) {
        try {
            Process build = new ProcessBuilder(checkout.resolve("bin/build").toString())
                    .inheritIO()
                    .start();
            if (build.waitFor() != 0) {
                throw new BenchException("%s cannot be built".formatted(checkout));
            }
        } catch (IOException e) {
            throw new BenchException("%s cannot be built: %s".formatted(checkout, e.getMessage()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", e);
        }
    }

    private void log(String line) {
        PrintWriter out = spec == null
                ? new PrintWriter(System.out, true, StandardCharsets.UTF_8)
                : spec.commandLine().getOut();
        out.printf("%s %s%n", LocalTime.now(ZoneId.systemDefault()).format(TIME), line);
        out.flush();
    }
}
