package dev.dispatch.bench;

import static dev.dispatch.bench.Row.labels;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReportTests {
    private final List<ReportSection> sections = List.of(new ReportSection(
            "steady",
            "The same work for all.",
            List.of(new Column("cores", "cores", 2), new Column("cpu", "CPU µs per turn", 1)),
            List.of(
                    row("dispatch", 1.2, 10),
                    row("pekko", 2, 50),
                    Row.failed(labels("heroes", "1m", "contestant", "scheduler"), "only 7 heroes created")),
            List.of("A note.")));

    private static Row row(String system, double cores, double cpu) {
        Measurements measurements = new Measurements().with("cores", cores).with("cpu", cpu);
        return Row.ofRuns(labels("heroes", "1m", "contestant", system), List.of(measurements));
    }

    @Test
    void markdownHasOneTablePerScenario() {
        assertThat(MarkdownReport.of(Map.of("JDK", "17"), sections))
                .contains(
                        "- JDK: 17",
                        "| heroes | contestant | cores | CPU µs per turn | note |",
                        "| --- | --- | ---: | ---: | --- |",
                        "| 1m | dispatch | 1.20 | 10.0 |  |",
                        "| 1m | scheduler | – | – | only 7 heroes created |",
                        "- A note.");
    }

    @Test
    void chartScalesBarsByTheValuesOfTheReport() {
        String report = MarkdownReport.of(Map.of(), sections);
        List<Column> columns = sections.get(0).columns();

        assertThat(new Chart("steady", "heroes", "contestant", columns)
                        .draw(report)
                        .orElseThrow())
                .containsSubsequence(
                        ">dispatch<",
                        "width=\"53.8\"",
                        ">10.0<",
                        ">pekko<",
                        "width=\"269.0\"",
                        ">50.0<",
                        ">scheduler<",
                        "width=\"0.0\"");
        assertThat(new Chart("other", "heroes", "contestant", columns).draw(report))
                .isEmpty();
    }

    @Test
    void chartTellsTwoBuildsOfASystemApart() {
        List<Column> columns = List.of(new Column("cores", "cores", 2));
        List<Row> rows = Stream.of("new", "old")
                .map(build -> Row.ofRuns(
                        labels("heroes", "1m", "contestant", "dispatch", "build", build),
                        List.of(new Measurements().with("cores", 1.0))))
                .toList();
        String report =
                MarkdownReport.of(Map.of(), List.of(new ReportSection("steady", "Text.", columns, rows, List.of())));

        assertThat(new Chart("steady", "heroes", "contestant", columns)
                        .draw(report)
                        .orElseThrow())
                .containsSubsequence(">dispatch new<", ">dispatch old<");
    }

    @Test
    void mediansIgnoreRunsWithoutValue() {
        Measurements medians = Measurements.medians(List.of(
                new Measurements().with("a", 1.0).with("b", 4.0),
                new Measurements().with("a", 9.0).with("b", Double.NaN),
                new Measurements().with("a", 2.0).with("b", 5.0)));

        assertThat(medians.values()).containsEntry("a", 2.0).containsEntry("b", 4.5);
    }
}
