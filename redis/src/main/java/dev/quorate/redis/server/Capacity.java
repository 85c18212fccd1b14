package dev.quorate.redis.server;

/**
 * The limits that all connections share.
 *
 * @param requestBytes of commands that are not answered yet, including those that are still being read
 * @param replyBytes of replies that are not sent yet
 * @param valueBytes of the values that running steps have read
 */
public record Capacity(int connections, long requestBytes, long replyBytes, long valueBytes) {
    private static final long MIB = 1 << 20;

    /** The full limits need a heap of 384 MiB. The smallest still hold any command or transaction that is no bulk call. */
    public static Capacity ofHeap(long heapBytes) {
        return new Capacity(
                (int) Math.min(10_000, heapBytes / (32 << 10)),
                Math.max(10 * MIB, Math.min(64 * MIB, heapBytes / 6)),
                Math.min(128 * MIB, heapBytes / 3),
                heapBytes / 6);
    }

    /** The memory of one bulk call. With the full limits, that is a transaction with a DEL for each key of the largest answer to KEYS. */
    long bulkBytes() {
        return requestBytes / 4 * 3;
    }
}
