package dev.dispatch.testing;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Extracts the queries from Grafana dashboards and alert rules. */
public final class PrometheusQueries {
    private static final Pattern SELECTOR = Pattern.compile("\\b(up\\b|dispatch_\\w+)(\\{[^}]*})?");
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");

    private PrometheusQueries() {}

    /** The queries of all panels and variables, with these values for the variables. */
    public static List<String> ofDashboard(Path file, Map<String, String> values) {
        Manifest dashboard = Manifest.in(file).get(0);
        // label_values is a function of Grafana. Its replacement returns data if the label has a value
        Stream<String> variables = dashboard.each("templating.list").stream()
                .filter(variable -> variable.text("type").equals("query"))
                .map(variable -> variable.text("query")
                        .replaceAll("label_values\\((.+), (\\w+)\\)", "$1 unless on ($2) vector(0)"));
        return Stream.concat(variables, dashboard.content().findValuesAsString("expr").stream())
                .map(query -> VARIABLE.matcher(query)
                        .replaceAll(name -> Objects.requireNonNull(values.get(name.group(1)), name.group())))
                .toList();
    }

    /** The metrics that the rules for centers select. A whole rule returns no data while all is well. */
    public static List<String> ofCenterRules(Path file) {
        return selectors(file, "centers").toList();
    }

    /** The same for the rules for all instances, without the metric by which those rules leave centers out. */
    public static List<String> ofWorkerRules(Path file) {
        return selectors(file, "workers")
                .filter(selector -> !selector.equals("dispatch_center"))
                .toList();
    }

    private static Stream<String> selectors(Path file, String group) {
        return Manifest.in(file).get(0).each("groups").stream()
                .filter(each -> each.text("name").equals(group))
                .flatMap(each -> each.content().findValuesAsString("expr").stream())
                .flatMap(rule -> SELECTOR.matcher(rule).results())
                .map(MatchResult::group)
                .distinct();
    }
}
