package dev.dispatch.faults;

import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Draws the samples of a {@link Soak} over time, as SVG. Each resource has a scale of its own, which begins at 0. */
final class SoakChart {
    private static final int WIDTH = 850;
    private static final int LEFT = 70;
    private static final int RIGHT = WIDTH - 30;
    private static final int LINE = 22;
    private static final int PLOT = 60;
    private static final int TICKS = 5;

    /** Has a background, because the theme of the page can differ from that of the browser. */
    private static final String FRAME = """
            <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" viewBox="0 0 %1$d %2$d">
            <style>
            text { font: 13px sans-serif; fill: #1f2328 } rect { fill: #fff }
            path { fill: none; stroke: #8c959f } polyline { fill: none; stroke: #2f81f7; stroke-width: 1.5 }
            .title { font-weight: bold } .value { text-anchor: end } .time { text-anchor: middle }
            @media (prefers-color-scheme: dark) { text { fill: #e6edf3 } rect { fill: #0d1117 } }
            </style>
            <rect width="%1$d" height="%2$d" rx="6"/>
            %3$s</svg>
            """;

    private final Map<String, List<Sample>> resources = new LinkedHashMap<>();
    private final List<Duration> faults = new ArrayList<>();
    private Duration length = Duration.ofMinutes(TICKS);

    private record Sample(Duration time, long value) {}

    void addSample(String resource, Duration time, long value) {
        resources.computeIfAbsent(resource, name -> new ArrayList<>()).add(new Sample(time, value));
        length = time.compareTo(length) > 0 ? time : length;
    }

    void addFault(Duration time) {
        faults.add(time);
    }

    String draw(String title) {
        StringBuilder body = new StringBuilder(text("title", LEFT, LINE, title));
        int y = 2 * LINE;
        body.append(text("value", LEFT - 6, y, "faults"));
        for (Duration fault : faults) {
            body.append(format("<path d='M%d %dv-10'/>%n", x(fault), y));
        }
        for (var resource : resources.entrySet()) {
            y += LINE * 3 / 2 + PLOT;
            body.append(plot(resource.getKey(), resource.getValue(), y));
        }
        long step = Math.round(length.toSeconds() / 60.0 / TICKS);
        for (long minute = 0; x(Duration.ofMinutes(minute)) < RIGHT + 5; minute += step) {
            body.append(text("time", x(Duration.ofMinutes(minute)), y + LINE, minute + " min"));
        }
        return format(FRAME, WIDTH, y + LINE * 3 / 2, body);
    }

    private String plot(String name, List<Sample> samples, int bottom) {
        long max = samples.stream().mapToLong(Sample::value).reduce(1, Math::max);
        String points = samples.stream()
                .map(each -> format("%d,%.1f", x(each.time()), bottom - (double) PLOT * each.value() / max))
                .collect(joining(" "));
        return text("name", LEFT, bottom - PLOT - 8, name)
                + text("value", LEFT - 6, bottom - PLOT + 5, format("%,d", max))
                + text("value", LEFT - 6, bottom + 4, "0")
                + format("<path d='M%d %dV%dH%d'/>%n", LEFT, bottom - PLOT, bottom, RIGHT)
                + format("<polyline points='%s'/>%n", points);
    }

    private long x(Duration time) {
        return LEFT + (RIGHT - LEFT) * time.toMillis() / length.toMillis();
    }

    private static String text(String style, long x, int y, String text) {
        return format("<text class='%s' x='%d' y='%d'>%s</text>%n", style, x, y, text);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
