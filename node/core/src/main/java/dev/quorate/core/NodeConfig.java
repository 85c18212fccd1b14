package dev.quorate.core;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.hints.HintConfig;
import dev.quorate.core.link.LinkConfig;
import dev.quorate.core.membership.MembershipConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.ScanRates;
import dev.quorate.core.transfer.TransferConfig;
import java.time.Duration;
import java.util.List;

/**
 * The configuration of a node, already checked.
 *
 * @param clusterNumber unique among clusters that replicate to each other; part of every dot
 * @param genesis the ring that this node has before it has read its disk: the first one of the cluster, or the one that
 *     it received when it joined
 * @param hashSeed 16 bytes, the same on every node
 * @param ringPatience how long a starting node asks the voters whether the ring has changed; zero to ask none
 * @param buckets of the configuration; once the ring has buckets, only their dictionaries count
 * @param clusterKey authenticates context tokens, the same on every node
 */
public record NodeConfig(
        NodeId self,
        int clusterNumber,
        RingState genesis,
        Bytes hashSeed,
        Bytes clusterKey,
        List<Bucket> buckets,
        ReplicationConfig replication,
        MembershipConfig membership,
        AntiEntropyConfig antiEntropy,
        HintConfig handoff,
        TransferConfig transfer,
        LinkConfig links,
        Duration ringPatience,
        LifecycleConfig lifecycle,
        ScanRates scanRates) {
    public NodeConfig {
        Check.argument(hashSeed.length() == 16, "the hash seed has %d bytes, not 16", hashSeed.length());
        Check.argument(
                clusterKey.length() >= 16, "the cluster key has %d bytes; it needs at least 16", clusterKey.length());
        for (Bucket bucket : buckets) {
            Check.argument(
                    bucket.n() <= genesis.table().width(),
                    "bucket '%s' needs %d replicas, but the slot table has %d owners per slot",
                    bucket.name(),
                    bucket.n(),
                    genesis.table().width());
        }
    }

    /** With the default rates of scans and sweeps. */
    public NodeConfig(
            NodeId self,
            int clusterNumber,
            RingState genesis,
            Bytes hashSeed,
            Bytes clusterKey,
            List<Bucket> buckets,
            ReplicationConfig replication,
            MembershipConfig membership,
            AntiEntropyConfig antiEntropy,
            HintConfig handoff,
            TransferConfig transfer,
            LinkConfig links,
            Duration ringPatience,
            LifecycleConfig lifecycle) {
        this(
                self,
                clusterNumber,
                genesis,
                hashSeed,
                clusterKey,
                buckets,
                replication,
                membership,
                antiEntropy,
                handoff,
                transfer,
                links,
                ringPatience,
                lifecycle,
                ScanRates.DEFAULTS);
    }
}
