package dev.dispatch.center.superhero;

import java.util.random.RandomGenerator;

/**
 * The dice of one turn: the SplitMix64 generator (Steele, Lea, Flood 2014), seeded only by the hero and the turn's
 * number. So a turn that is repeated after a crash ends as it did before, and past turns can be computed again.
 *
 * <p>The bounded draws are implemented here because the defaults of {@link RandomGenerator} may differ between JDK
 * versions.
 */
public final class TurnRandom implements RandomGenerator {
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    private long state;

    TurnRandom(long seed, int turn) {
        state = mix(seed ^ turn);
    }

    /** The seed of a hero. The salt gives namesakes different seeds. */
    public static long seed(String name, long salt) {
        return mix(salt + GOLDEN_GAMMA) ^ ((long) name.hashCode() << Integer.SIZE);
    }

    @Override
    public long nextLong() {
        state += GOLDEN_GAMMA;
        return mix(state);
    }

    @Override
    public double nextDouble() {
        return (nextLong() >>> 11) * 0x1.0p-53;
    }

    @Override
    public int nextInt(int bound) {
        return (int) (((nextLong() >>> Integer.SIZE) * bound) >>> Integer.SIZE);
    }

    private static long mix(long bits) {
        long z = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
