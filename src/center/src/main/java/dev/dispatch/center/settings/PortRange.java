package dev.dispatch.center.settings;

import dev.dispatch.settings.InvalidSettingsException;
import org.jspecify.annotations.Nullable;

/** A range of at most 100 ports, both ends included. */
public record PortRange(int first, int last) {
    private static final int MAX_SIZE = 100;

    public PortRange {
        if (first < 1 || last > 65535 || last < first || last - first >= MAX_SIZE) {
            throw refusal();
        }
    }

    /** Parses {@code 4900-4920}, or {@code 4900} for a single port. Blank text is null. */
    public static @Nullable PortRange valueOf(String text) {
        if (text.isBlank()) {
            return null;
        }
        if (!text.strip().matches("\\d{1,5}(-\\d{1,5})?")) {
            throw refusal();
        }
        String[] ends = text.strip().split("-", 2);
        return new PortRange(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]));
    }

    private static IllegalArgumentException refusal() {
        return new InvalidSettingsException.Rule("must be at most 100 ports, such as 4900-4920");
    }

    public boolean contains(int port) {
        return first <= port && port <= last;
    }

    @Override
    public String toString() {
        return first + "-" + last;
    }
}
