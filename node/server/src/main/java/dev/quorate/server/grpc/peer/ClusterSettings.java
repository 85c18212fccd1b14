package dev.quorate.server.grpc.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.RingCodec;
import dev.quorate.core.ring.RingState;
import dev.quorate.proto.peer.v1.BucketSettings;
import dev.quorate.proto.peer.v1.JoinResponse;
import dev.quorate.proto.peer.v1.ReplicationSettings;
import dev.quorate.server.grpc.ProtoValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The settings that all members have in common. A founding node has them from its configuration; a node that joins receives them from a member.
 *
 * @param node the member's own id
 * @param ring at the time when the node became a member; its disk may have a later one
 */
public record ClusterSettings(
        NodeId node,
        RingState ring,
        String clusterId,
        int clusterNumber,
        String clusterName,
        Bytes hashSeed,
        Bytes clusterKey,
        List<Bucket> buckets,
        ReplicationConfig replication) {
    public ClusterSettings {
        buckets = List.copyOf(buckets);
    }

    /** For another member of the same cluster. */
    public ClusterSettings of(NodeId other, RingState now) {
        return new ClusterSettings(
                other, now, clusterId, clusterNumber, clusterName, hashSeed, clusterKey, buckets, replication);
    }

    /** For the disk. */
    public byte[] encode() {
        return message().toByteArray();
    }

    /**
     * For bytes that any release has stored. A ring below the oldest level is raised.
     *
     * @throws IllegalArgumentException if these are not the bytes of {@link #encode}
     */
    public static ClusterSettings decode(byte[] stored) {
        JoinResponse message = parse(stored);
        return of(message, RingCodec.decodeStored(ProtoValues.copyOf(message.getRing())));
    }

    /** The level that the ring in these bytes names, before {@link #decode} raises it. */
    public static int levelIn(byte[] stored) {
        return RingCodec.levelIn(ProtoValues.copyOf(parse(stored).getRing()));
    }

    private static JoinResponse parse(byte[] bytes) {
        try {
            return JoinResponse.parseFrom(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException(malformed.getMessage(), malformed);
        }
    }

    public JoinResponse message() {
        JoinResponse.Builder message = JoinResponse.newBuilder()
                .setNode(node.number())
                .setRing(ProtoValues.wrap(RingCodec.encode(ring)))
                .setClusterId(clusterId)
                .setClusterNumber(clusterNumber)
                .setClusterName(clusterName)
                .setHashSeed(ProtoValues.wrap(hashSeed))
                .setClusterKey(ProtoValues.wrap(clusterKey))
                .setReplication(ReplicationSettings.newBuilder()
                        .setTimeoutMillis(replication.defaultTimeout().toMillis())
                        .setMaxTimeoutMillis(replication.maxTimeout().toMillis())
                        .setHedgeAfterMillis(replication.hedgeAfter().toMillis())
                        .setHedgeBudget(replication.hedgeBudget())
                        .setCompareProbability(replication.compareProbability())
                        .setRepairsPerSecond(replication.repairsPerSecond())
                        .setStandInAfterMillis(replication.standInAfter().toMillis())
                        .setHintBytesPerOwner(replication.hintBytesPerOwner())
                        .setMaxRecordBytes(replication.maxRecordBytes())
                        .setMaxSiblings(replication.maxSiblings()));
        for (Bucket bucket : buckets) {
            message.addBuckets(BucketSettings.newBuilder()
                    .setName(bucket.name())
                    .setId(bucket.id())
                    .setN(bucket.n())
                    .setR(bucket.r())
                    .setW(bucket.w())
                    .setBlindWrites(written(bucket.blindWrites()))
                    .setReadMode(written(bucket.readMode()))
                    .setWriteMode(written(bucket.writeMode()))
                    .setReadRepair(written(bucket.readRepair()))
                    .setDictionary(ProtoValues.wrap(bucket.dictionary())));
        }
        return message.build();
    }

    /**
     * For a message of another node.
     *
     * @throws IllegalArgumentException if the message is not one that members send, or its ring is below the oldest level
     */
    public static ClusterSettings of(JoinResponse message) {
        return of(message, RingCodec.decode(ProtoValues.copyOf(message.getRing())));
    }

    private static ClusterSettings of(JoinResponse message, RingState ring) {
        List<Bucket> buckets = new ArrayList<>();
        for (BucketSettings bucket : message.getBucketsList()) {
            buckets.add(new Bucket(
                    bucket.getName(),
                    bucket.getId(),
                    bucket.getN(),
                    bucket.getR(),
                    bucket.getW(),
                    read(bucket.getBlindWrites(), Bucket.BlindWrites.class),
                    read(bucket.getReadMode(), Mode.class),
                    read(bucket.getWriteMode(), Mode.class),
                    read(bucket.getReadRepair(), Bucket.Repair.class),
                    ProtoValues.copyOf(bucket.getDictionary())));
        }
        ReplicationSettings replication = message.getReplication();
        return new ClusterSettings(
                new NodeId(message.getNode()),
                ring,
                message.getClusterId(),
                message.getClusterNumber(),
                message.getClusterName(),
                ProtoValues.copyOf(message.getHashSeed()),
                ProtoValues.copyOf(message.getClusterKey()),
                buckets,
                new ReplicationConfig(
                        Duration.ofMillis(replication.getTimeoutMillis()),
                        Duration.ofMillis(replication.getMaxTimeoutMillis()),
                        Duration.ofMillis(replication.getHedgeAfterMillis()),
                        replication.getHedgeBudget(),
                        replication.getCompareProbability(),
                        replication.getRepairsPerSecond(),
                        Duration.ofMillis(replication.getStandInAfterMillis()),
                        replication.getHintBytesPerOwner(),
                        replication.getMaxRecordBytes(),
                        replication.getMaxSiblings()));
    }

    /** As the configuration writes it. */
    public static String written(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static <E extends Enum<E>> E read(String written, Class<E> type) {
        return Enum.valueOf(type, written.toUpperCase(Locale.ROOT).replace('-', '_'));
    }
}
