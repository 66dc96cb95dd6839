package dev.dispatch.bench;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The list of scenarios. */
final class Scenarios {

    /** Stands for a scenario for each {@link Shape}. */
    static final String WORKERS = "workers";

    /** Stands for a {@link MessagesScenario} with the shapes of the options. */
    static final String MESSAGES = "messages";

    /** In the order in which they run. */
    static final List<Scenario> ALL = List.of(
            new StartScenario(), new SteadyScenario(), new FailoverScenario(), new BatchScenario(), new LiveScenario());

    /** Those that run only if they are named. */
    private static final List<Scenario> SPECIAL = Stream.concat(
                    Stream.of(new FootprintScenario(), new OperationsScenario()), ScaleScenario.all().stream())
            .toList();

    private Scenarios() {}

    /**
     * The scenario with a name.
     *
     * @throws UsageException if there is none; the message lists the known names
     */
    static Scenario named(String name) {
        List<Scenario> known = Stream.concat(ALL.stream(), SPECIAL.stream()).toList();
        return known.stream()
                .filter(scenario -> scenario.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new UsageException("unknown scenario '%s'; known are %s, %s, %s"
                        .formatted(
                                name,
                                WORKERS,
                                MESSAGES,
                                known.stream().map(Scenario::name).collect(Collectors.joining(", ")))));
    }
}
