package dev.quorate.server.grpc.monitoring;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import dev.quorate.core.Shard;
import dev.quorate.core.coordination.Coordinator.Placement;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.monitoring.Busiest;
import dev.quorate.core.monitoring.KeySampler;
import dev.quorate.core.monitoring.KeySampler.Sample;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.proto.admin.v1.GetHotKeysResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The busiest keys and slots among the operations that clients send to one loop of this node. Confined to the event loop. */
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
    private long windowBegunNanos;

    public HotKeys(Shard shard) {
        this.shard = shard;
        this.node = shard.replica().node();
        this.sampler = new KeySampler(node.random());
    }

    public void start() {
        beginWindow();
    }

    private void beginWindow() {
        windowBegunNanos = node.clock().nanos();
        node.loop().after(KeySampler.WINDOW, () -> {
            sampler.endWindow();
            beginWindow();
        });
    }

    public void note(String bucket, Bytes key, boolean write) {
        sampler.note(bucket, key, write);
    }

    public List<Sample> samples() {
        return sampler.samples();
    }

    /** @param ofLoops the {@link #samples} of each loop */
    public GetHotKeysResponse report(List<List<Sample>> ofLoops) {
        Map<NamedKey, Placement> places = new HashMap<>();
        List<Sample> samples = new ArrayList<>();
        for (Sample sample : ofLoops.stream().flatMap(List::stream).toList()) {
            // Else the node has refused the operation, or the bucket was dropped since.
            if (shard.placement(sample.bucket(), sample.key()) instanceof Result.Answered<Placement> placed) {
                places.put(NamedKey.of(sample), placed.answer());
                samples.add(sample);
            }
        }
        GetHotKeysResponse.Builder report = GetHotKeysResponse.newBuilder()
                .setPeriod(Durations.fromNanos(
                        sampler.endedTime().toNanos() + node.clock().nanos() - windowBegunNanos))
                .setOperations(samples.stream().mapToLong(Sample::operations).sum());
        for (Busiest<NamedKey> key : Busiest.of(samples, NamedKey::of, LISTED)) {
            Placement place = Objects.requireNonNull(places.get(key.subject()));
            report.addKeys(entry(key, place.slot(), place.owners())
                    .setBucket(key.subject().bucket)
                    .setKey(ByteString.copyFrom(key.subject().key.unsafeArray())));
        }
        for (Busiest<Integer> slot : Busiest.of(
                samples,
                sample ->
                        Objects.requireNonNull(places.get(NamedKey.of(sample))).slot(),
                LISTED)) {
            report.addSlots(entry(slot, slot.subject(), node.table().owners(slot.subject())));
        }
        return report.build();
    }

    private static GetHotKeysResponse.Entry.Builder entry(Busiest<?> counted, int slot, List<NodeId> owners) {
        return GetHotKeysResponse.Entry.newBuilder()
                .setSlot(slot)
                .addAllOwners(owners.stream().map(NodeId::toString).toList())
                .setGets(counted.gets())
                .setWrites(counted.writes());
    }
}
