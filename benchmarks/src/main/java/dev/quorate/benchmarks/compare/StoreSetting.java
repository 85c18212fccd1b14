package dev.quorate.benchmarks.compare;

/** How a store runs in a comparison, and what it promises then. */
enum StoreSetting {
    QUORATE(
            "N=3, R=W=2",
            "synced on 2 of 3",
            "Two of three nodes sync a write before its answer, and a read asks two. Concurrent writes may become siblings."
                    + " Any one node may fail, without a failover."),
    QUORATE_R1(
            "N=3, R=1, W=2",
            "synced on 2 of 3",
            "The same nodes and writes. A read asks one node, and may miss a write that the other two have acknowledged."),
    VALKEY(
            "WAITAOF after each SET",
            "synced on 2 of 3",
            "The primary and one of two replicas sync a write before its answer. A read asks the primary alone, and may see a write that no replica has."
                    + " Failover needs Sentinel or Cluster, which do not run here, and can lose acknowledged writes. All data must fit in memory."),
    VALKEY_BATCHED(
            "WAITAOF after each batch",
            "synced on 2 of 3",
            "The same nodes and promises. The program gathers its waiting operations into pipelines."),
    ETCD(
            "linearizable reads",
            "synced on 2 of 3",
            "Two of three nodes sync a write before its answer. Reads and writes are linearizable, which is more than Quorate's default bucket promises."
                    + " After a failure of the leader, they wait for an election."),
    CASSANDRA(
            "QUORUM",
            "answers before the sync",
            "Two of three nodes have a write in memory before its answer, and a read asks two. Logs are synced every 10 s, so a power failure can lose"
                    + " acknowledged writes. Of concurrent writes, the latest timestamp wins.");

    final String summary;
    final String durability;
    final String promise;

    StoreSetting(String summary, String durability, String promise) {
        this.summary = summary;
        this.durability = durability;
        this.promise = promise;
    }

    boolean runsOnJvm() {
        return this == QUORATE || this == QUORATE_R1 || this == CASSANDRA;
    }

    /** For minutes after a load, Cassandra's compilers would take the cores from the next store. It does not take a pause of all nodes for a failure. */
    boolean pausedBetweenTurns() {
        return this == CASSANDRA;
    }
}
