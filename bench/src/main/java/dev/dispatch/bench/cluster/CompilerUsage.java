package dev.dispatch.bench.cluster;

/**
 * The time of the threads of JIT compilers, in seconds.
 *
 * @param running on a core
 * @param waiting for a core
 */
public record CompilerUsage(double running, double waiting) {

    static final CompilerUsage NONE = new CompilerUsage(0, 0);

    CompilerUsage plus(CompilerUsage other) {
        return new CompilerUsage(running + other.running, waiting + other.waiting);
    }

    CompilerUsage perSecondSince(CompilerUsage before, double seconds) {
        return new CompilerUsage((running - before.running) / seconds, (waiting - before.waiting) / seconds);
    }
}
