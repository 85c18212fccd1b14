package dev.quorate.benchmarks.features;

/**
 * A closed loop of writes in {@code bench transactions}.
 *
 * @param size the keys of a transaction; 1 stands for a plain put
 * @param newKeys whether each write takes keys that were never written, for which no node has kept a term
 * @param distant whether the links between the nodes are delayed
 */
record TransactionLoad(int size, int inFlight, boolean newKeys, boolean distant) {
    TransactionLoad asPuts() {
        return new TransactionLoad(1, inFlight, newKeys, distant);
    }

    String name() {
        String write = size == 1
                ? "put" + (newKeys ? " of a new key" : "")
                : "transaction of " + size + (newKeys ? " new keys" : " keys");
        return (distant ? "distant " : "") + write;
    }
}
