package dev.quorate.server.app;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.ClusterLink;
import dev.quorate.core.ring.Index;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.server.grpc.Comeback;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs changes of nodes and indexes, and the beginning and the end of transfers, but not each transfer. */
final class RingLog {
    private static final Logger LOG = LoggerFactory.getLogger(RingLog.class);

    private final NodeId self;
    private boolean watchesFoundingFile;

    /** @param fileHasOneReplica whether the node was started from a founding file whose ring has one replica */
    RingLog(NodeId self, boolean fileHasOneReplica) {
        this.self = self;
        this.watchesFoundingFile = fileHasOneReplica;
    }

    void started(RingState ring) {
        NodeEntry entry = ring.node(self);
        LOG.info(
                "{} is {} in ring {}: owns {} of {} slots; {} nodes, voters {}, {} transfers pending",
                self,
                entry == null ? "unknown" : entry.status(),
                ring.version(),
                ring.table().slotsOf(self),
                ring.table().slots(),
                ring.active().size(),
                ring.voters(),
                ring.moves().size());
        warnOnceOfOutgrownFile(ring);
    }

    /** On an empty disk, the node cannot tell such a file from that of a new cluster. So the operator has to know beforehand. */
    private void warnOnceOfOutgrownFile(RingState ring) {
        if (watchesFoundingFile && ring.servingWidth() > 1) {
            watchesFoundingFile = false;
            LOG.warn(
                    "the cluster has {} replicas, and the bootstrap file of {} has one: never start it from this file with an empty storage.dir, because it could report keys as absent. After the loss of its disk, start it with 'join'",
                    ring.servingWidth(),
                    self);
        }
    }

    /** Once the ring has buckets, those of the file no longer count. An operator who has edited them has to learn that. */
    void compareBuckets(RingState ring, List<Bucket> configured) {
        BucketCatalog catalog = ring.buckets().or(configured);
        for (Bucket bucket : configured) {
            if (!catalog.wasUsed(bucket.id())) {
                LOG.warn(
                        "bucket {} of the configuration does not exist, since the ring holds the buckets: run 'kvctl bucket create {} --id {}'",
                        bucket.name(),
                        bucket.name(),
                        bucket.id());
            } else if (!catalog.buckets().contains(bucket.withDictionary(Bytes.EMPTY))) {
                LOG.info(
                        "bucket {} differs from the configuration; the ring counts (see 'kvctl bucket ls'). Leave the file as it is: all bootstrap files need the same",
                        bucket.name());
            }
        }
    }

    static List<String> indexChanges(BucketCatalog before, BucketCatalog now) {
        Map<String, Index> former = indexesOf(before);
        List<String> changes = new ArrayList<>();
        indexesOf(now).forEach((name, index) -> {
            Index was = former.remove(name);
            if (was == null || !was.definition().equals(index.definition())) {
                changes.add(name + " was created, with the partition fields " + index.partition()
                        + " and the sort fields " + index.sort());
            } else if (was.id() != index.id()) {
                changes.add(name + " is being rebuilt, and answers no query until it is ready");
            }
            if (index.isReady() && (was == null || was.id() != index.id() || !was.isReady())) {
                changes.add(name + " is ready; its build has skipped " + index.skippedKeys() + " keys");
            }
        });
        former.keySet().forEach(name -> changes.add(name + " was dropped"));
        return changes;
    }

    /** By the words that name them in the log. */
    private static Map<String, Index> indexesOf(BucketCatalog catalog) {
        Map<String, Index> all = new TreeMap<>();
        for (Bucket bucket : catalog.buckets()) {
            bucket.indexes()
                    .all()
                    .forEach(index -> all.put("index " + index.name() + " of bucket " + bucket.name(), index));
        }
        return all;
    }

    void changed(RingState before, RingState now) {
        for (NodeEntry entry : now.nodes().values()) {
            NodeEntry former = before.node(entry.id());
            if (former == null) {
                LOG.info(
                        "ring {}: new node {}, {}, at {}",
                        now.version(),
                        entry.id(),
                        entry.status(),
                        entry.peerAddress());
            } else if (former.status() != entry.status() && entry.status() == NodeStatus.REMOVED) {
                LOG.warn(
                        "ring {}: {} is REMOVED, was {}; other nodes replace it",
                        now.version(),
                        entry.id(),
                        former.status());
            } else if (entry.isVacant() && !former.isVacant()) {
                LOG.warn(
                        "ring {}: {} is vacant: the cluster has given up its disk. Its keys lack a replica until its machine, or a new one, starts",
                        now.version(),
                        entry.id());
            } else if (former.status() != entry.status()) {
                LOG.info("ring {}: {} is {}, was {}", now.version(), entry.id(), entry.status(), former.status());
            } else if (!former.uuid().equals(entry.uuid())) {
                LOG.info("ring {}: {} has a new disk, at {}", now.version(), entry.id(), entry.peerAddress());
            } else if (!former.addresses().equals(entry.addresses())) {
                LOG.info(
                        "ring {}: {} has the address {}, before {}",
                        now.version(),
                        entry.id(),
                        entry.peerAddress(),
                        former.peerAddress());
            }
        }
        if (now.version().generation() != before.version().generation()) {
            LOG.warn("ring {}: an operator recovered the cluster; the voters are {}", now.version(), now.voters());
        }
        if (now.table().log2Slots() != before.table().log2Slots()) {
            LOG.info("ring {}: {} slots", now.version(), now.table().slots());
        }
        if (now.level() != before.level()) {
            LOG.info("ring {}: the cluster was upgraded to level {}", now.version(), now.level());
        }
        List<String> changedUsers = now.users().differencesTo(before.users());
        if (now.users().source().isLinkedCluster() && !changedUsers.isEmpty()) {
            LOG.info(
                    "ring {}: the users {} changed, while following cluster {}",
                    now.version(),
                    changedUsers,
                    now.users().source().clusterId());
        }
        if (!now.links().equals(before.links())) {
            LOG.info(
                    "ring {}: the links are {}",
                    now.version(),
                    now.links().stream().map(ClusterLink::name).toList());
        }
        if (now.growth().sinceEpoch() != before.growth().sinceEpoch()) {
            LOG.info(
                    "ring {}: {}; slots have {} owners",
                    now.version(),
                    switch (now.growth().phase()) {
                        case COPYING -> "the replicas are being raised";
                        case SWITCHING -> "reads use the added replicas";
                        case IDLE -> "raising the replicas has ended";
                    },
                    now.table().width());
        }
        indexChanges(before.buckets(), now.buckets()).forEach(change -> LOG.info("ring {}: {}", now.version(), change));
        warnOnceOfOutgrownFile(now);
        int left = now.moves().size();
        int were = before.moves().size();
        if (left > were) {
            LOG.info("ring {}: {} transfers pending", now.version(), left);
        } else if (left == 0 && were > 0) {
            LOG.info(
                    "ring {}: all transfers are complete; {} owns {} slots",
                    now.version(),
                    self,
                    now.table().slotsOf(self));
        }
        NodeEntry own = now.node(self);
        NodeEntry former = before.node(self);
        boolean gone = own != null
                && !own.status().isActive()
                && former != null
                && former.status().isActive();
        if (gone && Comeback.afterRemoval(now, self) != Comeback.NONE) {
            LOG.warn(
                    "{} was replaced. Unless it joins again by itself, stop it; to use it again, start it with 'join' and an empty storage.dir",
                    self);
        } else if (gone) {
            LOG.warn(
                    "{} is no longer a member of the cluster: stop it; to use it again, start it with 'join' and an empty storage.dir",
                    self);
        }
    }
}
