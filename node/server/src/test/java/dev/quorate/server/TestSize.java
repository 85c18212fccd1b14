package dev.quorate.server;

/** Sizes that follow {@code -Dseeds.factor}, as the numbers of seeds do. */
public final class TestSize {
    private static final boolean FULL =
            Double.parseDouble(System.getProperty("seeds.factor", "1")) >= 1 || Long.getLong("seed") != null;

    private TestSize() {}

    /** A run with all seeds has the full size, and so has the replay of one seed. */
    public static <T> T of(T quick, T full) {
        return FULL ? full : quick;
    }
}
