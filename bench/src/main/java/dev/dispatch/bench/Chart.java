package dev.dispatch.bench;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Draws the warm rows of a table as bars in SVG. The bars of a column have one linear scale, which begins at 0.
 *
 * @param scenario the name of the table, and of the file
 * @param group the label by which rows are grouped
 * @param label the label that names a row within its group
 */
record Chart(String scenario, String group, String label, List<Column> columns) {

    static final List<Chart> ALL = List.of(
            new Chart(
                    "own-pauses",
                    "workers",
                    "system",
                    List.of(Column.TURNS, Column.JVMS, Column.DATABASE, Column.LATE)),
            new Chart("growth", "workers", "instances", List.of(Column.TURNS, Column.BUSIEST)));

    private static final int WIDTH = 850;
    private static final int MARGIN = 16;
    private static final int LABEL_WIDTH = 180;
    private static final int VALUE_WIDTH = 66;
    private static final int LINE = 22;

    /** Has a background, because the theme of the page can differ from that of the browser. */
    private static final String STYLE = """
            <style>
            text { font: 13px sans-serif; fill: #1f2328 } .title { font-weight: bold }
            .page { fill: #fff } .own { fill: #2f81f7 } .peer { fill: #8c959f }
            @media (prefers-color-scheme: dark) { text { fill: #e6edf3 } .page { fill: #0d1117 } }
            </style>
            <rect class="page" width="100%" height="100%" rx="6"/>
            """;

    /** Empty if the {@link MarkdownReport} has no warm row of this scenario. */
    Optional<String> draw(String report) {
        List<Map<String, String>> rows = MarkdownReport.rows(report, scenario).stream()
                .filter(row -> !"cold".equals(row.get("phase")))
                .toList();
        return rows.isEmpty() ? Optional.empty() : Optional.of(svg(rows));
    }

    private String svg(List<Map<String, String>> rows) {
        Map<String, List<Map<String, String>>> groups = rows.stream()
                .collect(Collectors.groupingBy(row -> cell(row, group), LinkedHashMap::new, Collectors.toList()));
        int y = MARGIN + LINE / 2;
        StringBuilder body = new StringBuilder(text("label", MARGIN, y, label));
        for (Column column : columns) {
            body.append(text("label", left(column), y, column.title()));
        }
        for (var entry : groups.entrySet()) {
            y += LINE * 3 / 2;
            body.append(text("title", MARGIN, y, group + ": " + entry.getKey()));
            for (Map<String, String> row : entry.getValue()) {
                y += LINE;
                body.append(bars(row, rows, y));
            }
        }
        return "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%1$s\" height=\"%2$s\" viewBox=\"0 0 %1$s %2$s\">\n%3$s%4$s</svg>\n"
                .formatted(WIDTH, y + MARGIN, STYLE, body);
    }

    private String bars(Map<String, String> row, List<Map<String, String>> all, int y) {
        String warning = cell(row, "note").equals(WarmUp.NO_REST) ? ", not warm" : "";
        StringBuilder line = new StringBuilder(text("label", MARGIN, y, name(row, all) + warning));
        String style = Peer.named(row.getOrDefault("system", "dispatch")).isDispatch() ? "own" : "peer";
        for (Column column : columns) {
            double max =
                    all.stream().mapToDouble(each -> value(each, column)).max().orElseThrow();
            double length = max == 0 ? 0 : value(row, column) / max * (columnWidth() - VALUE_WIDTH);
            line.append(String.format(
                    Locale.ROOT,
                    "<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"15\"/>\n",
                    style,
                    left(column),
                    y - 12,
                    length));
            line.append(text("label", left(column) + (int) length + 5, y, cell(row, column.title())));
        }
        return line.toString();
    }

    /** Returns the label, plus the build if the group has duplicate labels. */
    private String name(Map<String, String> row, List<Map<String, String>> all) {
        long matches = all.stream()
                .filter(each -> cell(each, group).equals(cell(row, group)))
                .filter(each -> cell(each, label).equals(cell(row, label)))
                .count();
        return matches > 1 ? cell(row, label) + " " + cell(row, "build") : cell(row, label);
    }

    private int columnWidth() {
        return (WIDTH - LABEL_WIDTH) / columns.size();
    }

    private int left(Column column) {
        return LABEL_WIDTH + columns.indexOf(column) * columnWidth();
    }

    private static String cell(Map<String, String> row, String title) {
        return row.getOrDefault(title, MarkdownReport.MISSING);
    }

    private static double value(Map<String, String> row, Column column) {
        String cell = cell(row, column.title());
        return cell.equals(MarkdownReport.MISSING) ? 0 : Double.parseDouble(cell.replace(",", ""));
    }

    private static String text(String style, int x, int y, String text) {
        return "<text class=\"%s\" x=\"%s\" y=\"%s\">%s</text>\n"
                .formatted(style, x, y, text.replace("&", "&amp;").replace("<", "&lt;"));
    }
}
