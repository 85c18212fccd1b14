package dev.quorate.sdk.transport;

import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.sdk.routing.BucketType;
import dev.quorate.sdk.routing.KeySlots;
import dev.quorate.sdk.routing.Ring;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the topology message. */
final class TopologyCodec {
    private TopologyCodec() {}

    /** Throws IllegalArgumentException for a table that contradicts itself. */
    static Ring toRing(Topology topology) {
        List<Ring.Member> members = topology.getNodesList().stream()
                .map(node -> new Ring.Member(node.getId(), node.getClientAddress(), node.getDatacenter()))
                .toList();
        Map<String, Ring.BucketPlacement> buckets = new HashMap<>();
        for (Topology.Bucket bucket : topology.getBucketsList()) {
            // A cluster with fewer hosts than the bucket wants replicas has rows as wide as it can.
            int owners = Math.min(bucket.getN(), topology.getRowWidth());
            int separator = bucket.getSeparator().isEmpty()
                    ? KeySlots.NO_SEPARATOR
                    : Byte.toUnsignedInt(bucket.getSeparator().byteAt(0));
            buckets.put(bucket.getName(), new Ring.BucketPlacement(bucket.getId(), owners, typeOf(bucket), separator));
        }
        return new Ring(
                topology.getClusterId(),
                topology.getEpoch(),
                topology.getLog2Slots(),
                new KeySlots(topology.getHashSeed().toByteArray()),
                members,
                topology.getOwnersList().stream().mapToInt(Integer::intValue).toArray(),
                topology.getRowWidth(),
                buckets,
                topology.getLevel());
    }

    private static BucketType typeOf(Topology.Bucket bucket) {
        return switch (bucket.getType()) {
            case BUCKET_TYPE_UNSPECIFIED, BUCKET_TYPE_SIBLINGS -> BucketType.SIBLINGS;
            case BUCKET_TYPE_LATEST -> BucketType.LATEST;
            case BUCKET_TYPE_LINEARIZABLE -> BucketType.LINEARIZABLE;
            case BUCKET_TYPE_COUNTER -> BucketType.COUNTER;
            case BUCKET_TYPE_SET -> BucketType.SET;
            case UNRECOGNIZED -> BucketType.UNKNOWN;
        };
    }
}
