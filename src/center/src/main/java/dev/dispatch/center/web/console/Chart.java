package dev.dispatch.center.web.console;

import dev.dispatch.center.history.Sample;
import dev.dispatch.center.history.Timeline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;

/**
 * A line chart of one metric over time, drawn in {@link #WIDTH} by {@link #HEIGHT} units.
 *
 * @param top the value at the upper edge; the lower edge is 0
 * @param summary the text alternative
 * @param lines the line of the cluster if there are several centers, then one for each center; none as long as there are no samples
 */
record Chart(String id, String title, TimeAxis axis, String top, String summary, List<Line> lines) {
    private static final int WIDTH = 360;
    private static final int HEIGHT = 100;
    private static final List<String> DASHES =
            List.of("none", "6 2", "2 2", "8 2 2 2", "4 4", "10 3", "1 3", "6 2 2 2 2 2");

    private static final Metric HEROES = new Metric("heroes", "Heroes", "", 0, Sample::heroes, Double::sum);
    private static final List<Metric> METRICS = List.of(
            HEROES,
            new Metric("turns", "Turns per second", "", 1, Sample::turnsPerSecond, Double::sum),
            new Metric("falls", "Falls per minute", "", 1, sample -> sample.fallsPerSecond() * 60, Double::sum),
            new Metric("lateness", "Maximum lateness", " ms", 0, Sample::lateMillis, Double::max));

    /**
     * A line of a chart.
     *
     * @param name of the city, or of the cluster
     * @param cssClass sets the colour
     * @param dash the dash pattern, which tells lines apart without colour
     * @param path SVG path data
     */
    record Line(String name, String cssClass, String dash, String path, String now) {}

    /** @param total combines the values of centers */
    private record Metric(
            String id,
            String title,
            String unit,
            int decimals,
            ToDoubleFunction<Sample> value,
            DoubleBinaryOperator total) {
        String format(double value) {
            int shown = value < 10 ? decimals : 0;
            return Double.isNaN(value) ? "–" : String.format(Locale.ENGLISH, "%,." + shown + "f%s", value, unit);
        }
    }

    static List<Chart> all(Timeline timeline) {
        TimeAxis axis = TimeAxis.of(timeline);
        return METRICS.stream().map(metric -> of(metric, axis, timeline)).toList();
    }

    private static Chart of(Metric metric, TimeAxis axis, Timeline timeline) {
        Map<String, double[]> values = new LinkedHashMap<>();
        boolean several = timeline.samples().size() > 1;
        if (several) {
            List<Sample> all =
                    timeline.samples().values().stream().flatMap(List::stream).toList();
            values.put("All centers", metric.equals(HEROES) ? allHeroes(axis, timeline) : values(metric, axis, all));
        }
        timeline.samples().forEach((city, samples) -> values.put(city, values(metric, axis, samples)));
        double top = roundUp(values.values().stream()
                .flatMapToDouble(Arrays::stream)
                .filter(value -> !Double.isNaN(value))
                .max()
                .orElse(0));
        List<Line> lines = new ArrayList<>();
        values.forEach((name, points) -> lines.add(new Line(
                name,
                several && lines.isEmpty() ? "cluster" : TemplateFunctions.cityClass(name),
                DASHES.get(lines.size() % DASHES.size()),
                path(points, top),
                metric.format(points[points.length - 1]))));
        String latest = lines.isEmpty()
                ? "no data yet"
                : lines.get(0).name() + ": now " + lines.get(0).now();
        return new Chart(
                "chart-" + metric.id,
                metric.title,
                axis,
                metric.format(top),
                metric.title + " over the last " + axis.length() + ", " + latest,
                lines);
    }

    /** Not the sum of the centers' samples, which misses the heroes that are moving. */
    private static double[] allHeroes(TimeAxis axis, Timeline timeline) {
        return LongStream.range(axis.firstWindow(), axis.firstWindow() + axis.windows())
                .mapToDouble(window -> {
                    Long heroes = timeline.heroes().get(window);
                    return heroes == null ? Double.NaN : heroes.doubleValue();
                })
                .toArray();
    }

    /** The value of each window; NaN where there is no sample. */
    private static double[] values(Metric metric, TimeAxis axis, List<Sample> samples) {
        double[] values = new double[axis.windows()];
        Arrays.fill(values, Double.NaN);
        for (Sample sample : samples) {
            int place = axis.indexOf(sample);
            double value = metric.value.applyAsDouble(sample);
            if (!Double.isNaN(value)) {
                values[place] = Double.isNaN(values[place]) ? value : metric.total.applyAsDouble(values[place], value);
            }
        }
        return values;
    }

    /** SVG path data with a gap at each NaN: rounded and relative, which keeps pushes small. */
    static String path(double[] values, double top) {
        StringBuilder path = new StringBuilder();
        boolean drawing = false;
        int lastX = 0;
        int lastY = 0;
        for (int slot = 0; slot < values.length; slot++) {
            if (Double.isNaN(values[slot])) {
                drawing = false;
                continue;
            }
            int x = slot * WIDTH / (values.length - 1);
            int y = (int) Math.round(HEIGHT * (1 - values[slot] / top));
            if (drawing) {
                path.append('l').append(x - lastX).append(' ').append(y - lastY);
            } else {
                // h0: round line caps make a dot of a single point
                path.append('M').append(x).append(' ').append(y).append("h0");
            }
            drawing = true;
            lastX = x;
            lastY = y;
        }
        return path.toString();
    }

    /** Rounds up to 1, 2 or 5 times a power of ten, at least 1, so that the scale seldom changes. */
    static double roundUp(double value) {
        double power = 1;
        while (power * 10 < value) {
            power *= 10;
        }
        for (int step : new int[] {1, 2, 5}) {
            if (step * power >= value) {
                return step * power;
            }
        }
        return 10 * power;
    }
}
