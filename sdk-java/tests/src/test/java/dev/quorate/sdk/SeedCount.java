package dev.quorate.sdk;

/** Scales a number of seeds by {@code -Dseeds.factor}, as the tests of the node do. */
public final class SeedCount {
    private static final double FACTOR = Double.parseDouble(System.getProperty("seeds.factor", "1"));

    private SeedCount() {}

    public static int scaled(int seeds) {
        return (int) Math.ceil(seeds * FACTOR);
    }
}
