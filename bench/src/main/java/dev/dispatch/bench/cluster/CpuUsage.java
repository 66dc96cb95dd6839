package dev.dispatch.bench.cluster;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The clock and the processor time of a cluster up to now, in seconds.
 *
 * @param instances the time of each JVM without its compilers
 */
public record CpuUsage(double seconds, List<Double> instances, double compilers, double database) {

    public static CpuUsage of(Cluster cluster, double database) {
        List<Double> instances = new ArrayList<>();
        double compilers = 0;
        for (Node node : cluster.nodes()) {
            double compiling = node.compilers().usage().running();
            instances.add(node.cpuSeconds() - compiling);
            compilers += compiling;
        }
        return new CpuUsage(System.nanoTime() / 1e9, instances, compilers, database);
    }

    public DoubleSummaryStatistics jvms() {
        return instances.stream().mapToDouble(Double::doubleValue).summaryStatistics();
    }

    /** The usage in an average second. */
    public CpuUsage coresSince(CpuUsage before) {
        double time = seconds - before.seconds;
        List<Double> cores = IntStream.range(0, instances.size())
                .mapToObj(node -> (instances.get(node) - before.instances.get(node)) / time)
                .toList();
        return new CpuUsage(1, cores, (compilers - before.compilers) / time, (database - before.database) / time);
    }
}
