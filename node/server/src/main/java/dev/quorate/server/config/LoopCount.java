package dev.quorate.server.config;

import java.util.function.Consumer;

/** The number of event loops of a node. */
public final class LoopCount {
    /** The setting {@code auto}. */
    public static final int AUTO = 0;

    /** With more, the log's thread and LMDB's one writer are the limit. */
    public static final int MOST = 15;

    /** With fewer slots, the loops of a node would have very unequal shares of its keys. */
    private static final int LEAST_SLOTS = 1024;

    /** Of the 256 MiB that the launcher adds, the JVM reports this much. */
    private static final long HEAP_PER_LOOP = 234L << 20;

    /** So that 768 MiB give one loop, and 1 GiB two. */
    private static final long HEAP_BESIDE_LOOPS = 320L << 20;

    private LoopCount() {}

    /**
     * @param slots of the ring with which this node began
     * @param log receives the decision, unless it is the plain one for a small machine
     */
    public static int of(int setting, int slots, Consumer<String> log) {
        Runtime runtime = Runtime.getRuntime();
        return of(setting, slots, runtime.availableProcessors(), runtime.maxMemory(), log);
    }

    static int of(int setting, int slots, int cores, long heapBytes, Consumer<String> log) {
        int wanted = setting == AUTO ? Math.max(1, Math.min(MOST, cores - 1)) : setting;
        int bySlots = setting == AUTO && slots < LEAST_SLOTS ? 1 : slots;
        long byHeap = setting == AUTO ? Math.max(1, (heapBytes - HEAP_BESIDE_LOOPS) / HEAP_PER_LOOP) : wanted;
        int loops = (int) Math.min(wanted, Math.min(bySlots, byHeap));
        if (loops < wanted) {
            String cause = bySlots == loops
                    ? "the ring began with only " + slots + " slots"
                    : "each further one needs 256 MiB more heap (KVNODE_HEAP)";
            log.accept("event loops: " + loops + ", not " + wanted + ", since " + cause);
        } else if (setting == AUTO && cores > MOST + 1) {
            log.accept("event loops: " + loops + ". To use all " + cores
                    + " cores, run several nodes on this machine, with the same 'host'");
        } else if (loops > 1) {
            log.accept("event loops: " + loops);
        }
        return loops;
    }
}
