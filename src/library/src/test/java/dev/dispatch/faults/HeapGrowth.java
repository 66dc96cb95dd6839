package dev.dispatch.faults;

import static java.util.Comparator.comparingLong;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/** Finds the classes whose live objects grow during a {@link Soak}, by comparing class histograms. */
final class HeapGrowth {
    private static final int SHOWN_CLASSES = 15;
    private static final Pattern LINE = Pattern.compile("(?m)^ *\\d+: +(\\d+) +(\\d+) +(\\S+)");

    private final List<Map<String, Usage>> histograms = new ArrayList<>();

    private record Usage(long objects, long bytes) {
        static final Usage NONE = new Usage(0, 0);

        Usage plus(Usage other) {
            return new Usage(objects + other.objects, bytes + other.bytes);
        }
    }

    /** Runs in the instance. The JVM makes a full collection first. */
    static void writeHistogram(Path file) {
        try {
            Object histogram = ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
            Files.writeString(file, histogram.toString());
        } catch (JMException | IOException failure) {
            throw new IllegalStateException("Cannot write " + file, failure);
        }
    }

    /** Takes a histogram, and keeps its text in the folder. */
    void sample(Instance instance, Path folder) throws IOException {
        Path file = folder.resolve("histogram-%03d.txt".formatted(histograms.size()));
        instance.ask("histogram " + file);
        Map<String, Usage> histogram = new HashMap<>();
        Matcher line = LINE.matcher(Files.readString(file));
        while (line.find()) {
            Usage usage = new Usage(Long.parseLong(line.group(1)), Long.parseLong(line.group(2)));
            histogram.merge(line.group(3), usage, Usage::plus); // each class loader has a row
        }
        histograms.add(histogram);
    }

    /** Lists the classes that grow most from the second quarter to the last. In the first one, classes still load. */
    String table() {
        String header = """
                | class | objects: 1st quarter | 2nd | 3rd | 4th | bytes more in the 4th than in the 2nd |
                |---|---|---|---|---|---|
                """;
        return histograms.getLast().keySet().stream()
                .sorted(comparingLong(this::growth).reversed())
                .limit(SHOWN_CLASSES)
                .map(name -> "| `%s` | %d | %d | %d | %d | %d |"
                        .formatted(
                                name,
                                median(name, 1, Usage::objects),
                                median(name, 2, Usage::objects),
                                median(name, 3, Usage::objects),
                                median(name, 4, Usage::objects),
                                growth(name)))
                .collect(joining("\n", header, ""));
    }

    private long growth(String name) {
        return median(name, 4, Usage::bytes) - median(name, 2, Usage::bytes);
    }

    private long median(String name, int quarter, ToLongFunction<Usage> figure) {
        List<Long> samples = histograms.stream()
                .map(histogram -> figure.applyAsLong(histogram.getOrDefault(name, Usage.NONE)))
                .toList();
        return Gauge.median(samples, quarter);
    }
}
