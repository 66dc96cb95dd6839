package dev.dispatch.bench.cluster;

import java.util.List;

/**
 * Where a process runs.
 *
 * @param launcher the words that run a command there
 */
public record Machine(String address, List<String> launcher) {
    public static final Machine LOOPBACK = new Machine("127.0.0.1", List.of());
}
