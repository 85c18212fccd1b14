package dev.quorate.server.grpc.monitoring;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import dev.quorate.core.Shard;
import dev.quorate.core.coordination.Coordinator.Placement;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.monitoring.Busiest;
import dev.quorate.core.monitoring.KeySampler;
import dev.quorate.core.monitoring.KeySampler.Sample;
import dev.quorate.core.monitoring.KeySampler.Use;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.proto.admin.v1.GetHotKeysResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The busiest keys, groups and slots among the operations that clients send to one loop of this node. Confined to the event loop. */
public final class HotKeys {
    private static final int LISTED = 100;

    private record NamedKey(String bucket, Bytes key) {
        static NamedKey of(Sample sample) {
            return new NamedKey(sample.bucket().isEmpty() ? Bucket.DEFAULT_NAME : sample.bucket(), sample.key());
        }
    }

    private final Shard shard;
    private final NodeContext node;
    private final KeySampler sampler;
    private final KeySampler ofIndexes;
    private long windowBegunNanos;

    public HotKeys(Shard shard) {
        this.shard = shard;
        this.node = shard.replica().node();
        this.sampler = new KeySampler(node.random());
        this.ofIndexes = new KeySampler(node.random());
    }

    public void start() {
        HotPartitions.sample(shard, ofIndexes);
        beginWindow();
    }

    private void beginWindow() {
        windowBegunNanos = node.clock().nanos();
        node.loop().after(KeySampler.WINDOW, () -> {
            sampler.endWindow();
            ofIndexes.endWindow();
            beginWindow();
        });
    }

    public void note(String bucket, Bytes key, boolean write) {
        sampler.note(bucket, key, write ? Use.WRITE : Use.GET);
    }

    /** For each page. */
    public void noteQuery(String bucket, Bytes prefix) {
        sampler.note(bucket, prefix, Use.QUERY);
    }

    /** @param ofIndexes as {@link HotPartitions} takes them */
    public record LoopSamples(List<Sample> ofKeys, List<Sample> ofIndexes) {}

    public LoopSamples samples() {
        return new LoopSamples(sampler.samples(), ofIndexes.samples());
    }

    /** @param ofLoops the {@link #samples} of each loop */
    public GetHotKeysResponse.Builder report(List<LoopSamples> ofLoops) {
        Map<NamedKey, Placement> places = new HashMap<>();
        List<Sample> samples = new ArrayList<>();
        List<Sample> ofGroups = new ArrayList<>();
        for (Sample sample :
                ofLoops.stream().flatMap(loop -> loop.ofKeys.stream()).toList()) {
            // Else the node has refused the operation, or the bucket was dropped since.
            if (shard.placement(sample.bucket(), sample.key()) instanceof Result.Answered<Placement> placed) {
                places.put(NamedKey.of(sample), placed.answer());
                samples.add(sample);
                Sample ofGroup = ofGroup(sample);
                if (ofGroup != null) {
                    places.put(NamedKey.of(ofGroup), placed.answer());
                    ofGroups.add(ofGroup);
                }
            }
        }
        GetHotKeysResponse.Builder report = GetHotKeysResponse.newBuilder()
                .setPeriod(Durations.fromNanos(
                        sampler.endedTime().toNanos() + node.clock().nanos() - windowBegunNanos))
                .setOperations(samples.stream().mapToLong(Sample::operations).sum());
        List<Sample> ofKeys =
                samples.stream().filter(sample -> sample.use() != Use.QUERY).toList();
        Busiest.of(ofKeys, NamedKey::of, LISTED).forEach(key -> report.addKeys(entry(key, places)));
        Busiest.of(ofGroups, NamedKey::of, LISTED).forEach(group -> report.addGroups(entry(group, places)));
        for (Busiest<Integer> slot : Busiest.of(
                samples,
                sample ->
                        Objects.requireNonNull(places.get(NamedKey.of(sample))).slot(),
                LISTED)) {
            report.addSlots(entry(slot, slot.subject(), node.table().owners(slot.subject())));
        }
        HotPartitions.report(
                ofLoops.stream().flatMap(loop -> loop.ofIndexes.stream()).toList(), LISTED, shard.replica(), report);
        return report;
    }

    /** A sample of the same operations, with the partition key and the separator as its key; null in a bucket without a separator. */
    private @Nullable Sample ofGroup(Sample sample) {
        Bucket bucket = shard.replica().keyspace().bucket(sample.bucket());
        GroupedKey key =
                bucket == null ? null : GroupedKey.split(new Key(bucket.id(), sample.key()), bucket.separator());
        return key == null ? null : new Sample(sample.bucket(), key.group().bytes(), sample.use(), sample.operations());
    }

    private static GetHotKeysResponse.Entry.Builder entry(Busiest<NamedKey> counted, Map<NamedKey, Placement> places) {
        Placement place = Objects.requireNonNull(places.get(counted.subject()));
        return entry(counted, place.slot(), place.owners())
                .setBucket(counted.subject().bucket)
                .setKey(ByteString.copyFrom(counted.subject().key.unsafeArray()));
    }

    static GetHotKeysResponse.Entry.Builder entry(Busiest<?> counted, int slot, List<NodeId> owners) {
        return GetHotKeysResponse.Entry.newBuilder()
                .setSlot(slot)
                .addAllOwners(owners.stream().map(NodeId::toString).toList())
                .setGets(counted.gets())
                .setWrites(counted.writes())
                .setQueries(counted.queries());
    }
}
