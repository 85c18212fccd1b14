package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.check.SnapshotTimes;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A few keys in each bucket of a {@link SnapshotWorkload}. If the buckets have a separator, the keys of each form a group that clients also query. */
final class RestorableGroups {
    static final String PREFIX = "kept-";

    private static final int KEYS = 4;

    /** Above the numbers of the other workloads' clients. */
    private static final int CLIENT = 22;

    private record KeptGroup(Bucket bucket, List<RestorableKey> keys) {
        Bytes name() {
            return Bytes.utf8("group").concat(bucket.separator());
        }
    }

    private final Stage stage;
    private final SimRandom random;
    private final ClientChannel channel;
    private final List<KeptGroup> groups = new ArrayList<>();

    private RestorableGroups(Stage stage) {
        this.stage = stage;
        this.random = stage.world().random("restorable groups", 0);
        this.channel = new ClientChannel(stage.fleet(), CLIENT);
    }

    static RestorableGroups empty(Stage stage) {
        RestorableGroups all = new RestorableGroups(stage);
        for (Bucket bucket : stage.fleet().first().settings().buckets()) {
            if (bucket.name().startsWith(PREFIX)) {
                KeptGroup group = new KeptGroup(bucket, new ArrayList<>());
                for (int number = 0; number < KEYS; number++) {
                    group.keys.add(all.key(bucket, group.name().utf8() + "k" + number));
                }
                all.groups.add(group);
            }
        }
        return all;
    }

    private RestorableKey key(Bucket bucket, String name) {
        return switch (bucket.type()) {
            case SIBLINGS -> new RestorableSiblings(stage, random, bucket, name);
            case LINEARIZABLE -> new QueriedRegister(stage, random, channel, bucket, name);
            case LATEST, COUNTER, SET -> new MergingClients(stage, random, channel, bucket, name);
        };
    }

    RestorableGroups restored(Stage later, SnapshotTimes times) {
        RestorableGroups all = new RestorableGroups(later);
        for (KeptGroup group : groups) {
            all.groups.add(new KeptGroup(
                    group.bucket,
                    group.keys.stream()
                            .map(key -> key.restored(later, all.random, all.channel, times))
                            .toList()));
        }
        return all;
    }

    void step() {
        KeptGroup group = random.pick(groups);
        RestorableKey key = random.pick(group.keys);
        // Only the histories of the merging types span linked clusters.
        key.act(
                key instanceof MergingClients && random.chance(0.3)
                        ? random.pick(stage.fleet().clusters())
                        : stage.fleet().first());
        if (random.chance(0.15)) {
            query(group);
        }
    }

    private void query(KeptGroup group) {
        if (group.bucket.isGrouped()) {
            new QueryingClient(stage, random, group.bucket, group.name(), List.copyOf(group.keys))
                    .query(stage.fleet().first());
        }
    }

    void queryAll() {
        groups.forEach(this::query);
    }

    void forEachKey(Consumer<RestorableKey> action) {
        groups.forEach(group -> group.keys.forEach(action));
    }
}
