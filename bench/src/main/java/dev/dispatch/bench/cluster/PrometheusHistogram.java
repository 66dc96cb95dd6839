package dev.dispatch.bench.cluster;

import java.util.Map;
import java.util.NavigableMap;

/**
 * A histogram in the format of Prometheus.
 *
 * @param cumulative number of values up to each upper bound; the last bound is infinite
 */
public record PrometheusHistogram(NavigableMap<Double, Double> cumulative) {

    /**
     * The maximum: the hint if it lies in the highest bucket that has values, otherwise the upper bound of that bucket.
     * NaN if the histogram is empty.
     *
     * @param hint a known maximum, possibly of another period
     */
    public double max(double hint) {
        double lower = 0;
        double max = Double.NaN;
        double below = 0;
        double previous = 0;
        for (Map.Entry<Double, Double> bucket : cumulative.entrySet()) {
            if (bucket.getValue() > below) {
                max = bucket.getKey();
                lower = previous;
            }
            below = bucket.getValue();
            previous = bucket.getKey();
        }
        return hint > lower && hint < max ? hint : max;
    }

    /** A quantile such as 0.99, interpolated as Prometheus does. NaN if the histogram is empty. */
    public double quantile(double share) {
        double rank = share * cumulative.getOrDefault(Double.POSITIVE_INFINITY, 0.0);
        double lower = 0;
        double below = 0;
        for (Map.Entry<Double, Double> bucket : cumulative.entrySet()) {
            if (rank > 0 && bucket.getValue() >= rank) {
                double upper = bucket.getKey().isInfinite() ? lower : bucket.getKey();
                return lower + (upper - lower) * (rank - below) / (bucket.getValue() - below);
            }
            lower = bucket.getKey();
            below = bucket.getValue();
        }
        return Double.NaN;
    }
}
