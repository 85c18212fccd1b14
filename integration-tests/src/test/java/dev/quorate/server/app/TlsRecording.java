package dev.quorate.server.app;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Founds a cluster with TLS, a user and two event loops in this process, and serves a few operations, while the tests record their class archive. Most of their
 * nodes are of this kind, and load many classes that {@link ArchiveRecording} does not.
 */
final class TlsRecording {
    private static final int LOOPS = 2;
    private static final int OPERATIONS = 200;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private TlsRecording() {}

    /** @param arguments an empty folder, which the caller removes */
    public static void main(String[] arguments) {
        try {
            record(Path.of(arguments[0]));
        } catch (Exception failed) {
            failed.printStackTrace();
            System.exit(Kvnode.EXIT_FAILURE);
        }
        System.exit(Kvnode.EXIT_OK);
    }

    private static void record(Path folder) throws Exception {
        long endNanos = System.nanoTime() + LIMIT.toNanos();
        BooleanSupplier inTime = () -> System.nanoTime() - endNanos < 0;
        try (ScratchCluster cluster = new ScratchCluster(folder, LOOPS, (what, cause) -> cause.printStackTrace())) {
            cluster.found(inTime);
            int served = 0;
            while (served < OPERATIONS && inTime.getAsBoolean()) {
                served += cluster.exchange();
            }
        }
    }
}
