package dev.quorate.server.grpc.monitoring;

import dev.quorate.core.Shard;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.monitoring.Busiest;
import dev.quorate.core.monitoring.KeySampler;
import dev.quorate.core.monitoring.KeySampler.Sample;
import dev.quorate.core.monitoring.KeySampler.Use;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Index;
import dev.quorate.proto.admin.v1.GetHotKeysResponse;
import dev.quorate.server.grpc.ProtoValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The busiest partitions of indexes. A sample has the id of the index in place of a bucket's name. Its key is the partition with the separator, and then a
 * key that the partition lists, since the partition itself is only a hash.
 */
final class HotPartitions {
    private HotPartitions() {}

    /** From now on, the sampler gets the uses of partitions on that shard. */
    static void sample(Shard shard, KeySampler sampler) {
        shard.indexes().observeWith((place, listedKey, isQuery) -> {
            GroupedKey split = GroupedKey.split(place, Index.SEPARATOR);
            if (split != null) {
                Bytes partition = split.group().bytes();
                boolean fits = partition.length() + listedKey.length() <= Key.MAX_LENGTH;
                sampler.note(
                        Integer.toString(place.bucketId()),
                        fits ? partition.concat(listedKey) : partition,
                        isQuery ? Use.QUERY : Use.WRITE);
            }
        });
    }

    /** Adds them to the groups, and their queries to the operations. An entry is part of a write that counts already. */
    static void report(List<Sample> samples, int limit, LocalReplica local, GetHotKeysResponse.Builder report) {
        Map<Key, Bytes> examples = new HashMap<>();
        for (Sample sample : samples) {
            GroupedKey split = split(sample);
            examples.merge(split.group(), split.sortKey(), (one, other) -> other.isEmpty() ? one : other);
            report.setOperations(report.getOperations() + (sample.use() == Use.QUERY ? sample.operations() : 0));
        }
        for (Busiest<Key> counted : Busiest.of(samples, sample -> split(sample).group(), limit)) {
            Key partition = counted.subject();
            IndexName name = IndexName.of(partition.bucketId(), local.keyspace());
            if (name != null) {
                KeyHash hash = local.keyspace().hash(partition);
                report.addGroups(HotKeys.entry(
                                counted,
                                local.ownership().slot(hash),
                                local.ownership().owners(partition, hash))
                        .setBucket(name.bucket())
                        .setIndex(name.index())
                        .setKey(ProtoValues.wrap(partition.bytes()))
                        .setExampleKey(ProtoValues.wrap(examples.getOrDefault(partition, Bytes.EMPTY))));
            }
        }
    }

    private static GroupedKey split(Sample sample) {
        return Objects.requireNonNull(
                GroupedKey.split(new Key(Integer.parseInt(sample.bucket()), sample.key()), Index.SEPARATOR));
    }
}
