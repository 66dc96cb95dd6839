package dev.dispatch.center.process;

import java.awt.image.DataBuffer;
import java.awt.image.IndexColorModel;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

/** The 255 colours of an {@link Animation}. */
final class Palette {
    static final int TRANSPARENT = 255;

    private final int[] colours = new int[256];
    private final Map<Integer, Integer> nearest = new HashMap<>();

    /**
     * Adds the colour with the greatest total error until the palette is full, so large areas keep their exact colour.
     */
    Palette(int[]... images) {
        Map<Integer, Long> counts = new HashMap<>();
        Arrays.stream(images).flatMapToInt(Arrays::stream).forEach(rgb -> counts.merge(rgb, 1L, Long::sum));
        Map<Integer, Long> errors = new HashMap<>();
        counts.forEach((rgb, count) -> errors.put(rgb, count * distance(0, 0xffffff)));
        for (int index = 0; index < TRANSPARENT; index++) {
            int worst = errors.entrySet().stream()
                    .max(Map.Entry.comparingByValue())
                    .orElseThrow()
                    .getKey();
            colours[index] = worst;
            counts.forEach((rgb, count) -> errors.merge(rgb, count * distance(rgb, worst), Math::min));
        }
    }

    IndexColorModel model() {
        return new IndexColorModel(8, colours.length, colours, 0, false, TRANSPARENT, DataBuffer.TYPE_BYTE);
    }

    int indexOf(int rgb) {
        return nearest.computeIfAbsent(
                rgb,
                wanted -> IntStream.range(0, TRANSPARENT)
                        .boxed()
                        .min(Comparator.comparingInt(index -> distance(colours[index], wanted)))
                        .orElseThrow());
    }

    private static int distance(int one, int other) {
        int squares = 0;
        for (int shift = 0; shift < 24; shift += 8) {
            int difference = ((one >> shift) & 0xff) - ((other >> shift) & 0xff);
            squares += difference * difference;
        }
        return squares;
    }
}
