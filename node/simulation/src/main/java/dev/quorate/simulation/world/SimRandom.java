package dev.quorate.simulation.world;

import dev.quorate.core.runtime.RandomSource;
import java.util.List;

/**
 * A seeded random stream (SplitMix64). Each direction of a connection, each disk and each node has its own, derived from name
 * and number. So removing a fault from a plan does not change the random numbers of anything else, which shrinking
 * requires.
 */
public final class SimRandom implements RandomSource {
    private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

    private long state;

    public SimRandom(long seed) {
        this.state = mix(seed);
    }

    /** The stream of {@code name} and {@code number} with this seed. */
    public static SimRandom fork(long seed, String name, long number) {
        return new SimRandom(mix(mix(seed) ^ mix(name.hashCode()) * 31) + mix(number + GOLDEN_GAMMA));
    }

    /** A good 64-bit hash of one number. */
    static long mix(long value) {
        long z = value;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    @Override
    public long nextLong() {
        state += GOLDEN_GAMMA;
        return mix(state);
    }

    @Override
    public int nextInt(int boundExclusive) {
        // The bias of a remainder is below 2^-30 for the small bounds used here.
        return (int) ((nextLong() >>> 1) % boundExclusive);
    }

    @Override
    public double nextDouble() {
        return (nextLong() >>> 11) * 0x1.0p-53;
    }

    /** True with this probability. */
    public boolean chance(double probability) {
        return nextDouble() < probability;
    }

    /** From {@code low} to {@code high}, both included. */
    public long between(long low, long high) {
        return low + Math.floorMod(nextLong(), high - low + 1);
    }

    /** Like {@link #between}, but each order of magnitude is equally likely. */
    public long betweenByMagnitude(long low, long high) {
        double exponent = Math.log(low) + nextDouble() * (Math.log(high) - Math.log(low));
        return Math.max(low, Math.min(high, Math.round(Math.exp(exponent))));
    }

    public <T> T pick(List<T> choices) {
        return choices.get(nextInt(choices.size()));
    }
}
