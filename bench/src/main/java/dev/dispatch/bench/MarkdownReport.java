package dev.dispatch.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats the results as Markdown. */
final class MarkdownReport {
    static final String MISSING = "–";

    private MarkdownReport() {}

    static String of(Map<String, String> environment, List<ReportSection> sections) {
        List<String> lines = new ArrayList<>(List.of("# Benchmark of Dispatch", ""));
        environment.forEach((key, value) -> lines.add("- %s: %s".formatted(key, value)));
        lines.addAll(List.of("", "Each value is the median of its windows or runs."));
        sections.forEach(section -> lines.addAll(lines(section)));
        return String.join("\n", lines) + "\n";
    }

    /** Reads the table of a scenario from a report. Each row has its cells by the titles of their columns. */
    static List<Map<String, String>> rows(String report, String scenario) {
        List<List<String>> table = report.lines()
                .dropWhile(line -> !line.equals("## " + scenario))
                .dropWhile(line -> !line.startsWith("|"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> Stream.of(line.substring(1).split("\\|"))
                        .map(String::strip)
                        .toList())
                .toList();
        return table.stream()
                .skip(2)
                .map(cells -> IntStream.range(0, cells.size())
                        .boxed()
                        .collect(Collectors.toMap(table.get(0)::get, cells::get)))
                .toList();
    }

    private static List<String> lines(ReportSection section) {
        List<String> lines = new ArrayList<>(List.of("", "## " + section.scenario(), "", section.title(), ""));
        List<String> labels = section.rows().stream()
                .findFirst()
                .map(row -> List.copyOf(row.labels().keySet()))
                .orElse(List.of());
        boolean hasNotes = section.rows().stream().anyMatch(row -> !row.note().isEmpty());
        List<String> header = Stream.of(
                        labels.stream(),
                        section.columns().stream().map(Column::title),
                        hasNotes ? Stream.of("note") : Stream.<String>of())
                .flatMap(part -> part)
                .toList();
        List<List<String>> rows = section.rows().stream()
                .map(row -> cells(section, row, hasNotes))
                .toList();
        lines.addAll(table(header, labels.size(), rows));
        if (!section.notes().isEmpty()) {
            lines.add("");
            section.notes().forEach(note -> lines.add("- " + note));
        }
        return lines;
    }

    private static List<String> cells(ReportSection section, Row row, boolean withNote) {
        List<String> cells = new ArrayList<>(row.labels().values());
        Map<String, Double> measurements = row.measurements().values();
        for (Column column : section.columns()) {
            Double value = measurements.get(column.key());
            cells.add(value == null ? MISSING : column.format(value));
        }
        if (withNote) {
            cells.add(row.note().replace("|", "/").replaceAll("\\s+", " "));
        }
        return cells;
    }

    /** A table whose first columns are text and whose other columns are numbers. */
    private static List<String> table(List<String> header, int textColumns, List<List<String>> rows) {
        List<String> alignment = new ArrayList<>();
        for (int column = 0; column < header.size(); column++) {
            alignment.add(column < textColumns || header.get(column).equals("note") ? "---" : "---:");
        }
        return Stream.concat(Stream.of(header, alignment), rows.stream())
                .map(cells -> cells.stream().collect(Collectors.joining(" | ", "| ", " |")))
                .toList();
    }
}
