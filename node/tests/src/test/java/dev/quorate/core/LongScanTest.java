package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.gc.Collector.CollectionStatus;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.storage.Table;
import dev.quorate.simulation.world.TestStorage;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys that cannot be collected pile up beyond what one scan can pass. A scan lasts three seconds here, in which it meets about sixty keys. */
class LongScanTest {
    private static final int KEYS = 600;

    private LifecycleWorld world;

    @Test
    void afterARestartTheBacklogShowsAndRecentKeysDoNotWaitForTheScanThroughIt() {
        LifecycleConfig times = times(Duration.ofSeconds(8));
        world = new LifecycleWorld("short", times, LifecycleWorld.bucket("short", 3, 3, 1));
        world.change(edit -> edit.paused(true));
        for (String key : keysOfTheFirstOwner(
                world.replica(world.a).keyspace().bucket("default").id())) {
            ClientCalls.wrote(world.cluster, world.a, ManualCluster.delete(key));
            world.cluster.pass(Duration.ofMillis(100));
        }
        world.cluster.restartWith(times);
        world.put("v", null);
        slowScansDown();
        world.cluster.pass(Duration.ofSeconds(15));

        assertThat(status().overdueSeconds()).isGreaterThan(60);
        assertThat(status().behind()).isFalse();
        assertThat(holds(world.hash())).isFalse();
    }

    @Test
    @Tag("full")
    void keysThatAMemberObjectsToDoNotHoldUpYoungerOnes() {
        world = new LifecycleWorld("careless", times(Duration.ofHours(1)), LifecycleWorld.bucket("careless", 3, 3, 0));
        for (String key : keysOfTheFirstOwner(3)) {
            Bytes context = ClientCalls.answer(ClientCalls.write(
                            world.cluster, world.a, world.request(key, "v", Bytes.EMPTY, null, Mode.STRICT)))
                    .contextToken();
            world.without(
                    world.c,
                    () -> ClientCalls.wrote(
                            world.cluster, world.a, world.request(key, null, context, null, Mode.STRICT)));
            world.cluster.pass(Duration.ofMillis(20));
        }
        slowScansDown();
        world.askFirstQuestion();
        world.delete(world.put("v", null));
        for (int run = 0; run < 20 && holds(world.hash()); run++) {
            world.collect();
        }

        assertThat(holds(world.hash())).isFalse();
        assertThat(storage().content(Table.DATA)).hasSize(KEYS);
        assertThat(status().overdueSeconds()).isGreaterThan(30);
    }

    @Test
    void aScanThatIsTooSlowForOnePortionIsBehind() {
        LifecycleConfig times = times(Duration.ofHours(1)).withChunkKeys(KEYS);
        world = new LifecycleWorld("default", times);
        slowScansDown();
        for (String key : keysOfTheFirstOwner(world.key().bucketId())) {
            ClientCalls.wrote(world.cluster, world.a, ManualCluster.delete(key));
            world.cluster.pass(Duration.ofMillis(10));
        }
        world.collect();
        world.collect();

        assertThat(storage().content(Table.DATA).size()).isBetween(1, KEYS - 1);
        assertThat(status().behind()).isTrue();
    }

    private static LifecycleConfig times(Duration takeOver) {
        Duration second = Duration.ofSeconds(1);
        Duration ripening = Duration.ofSeconds(2);
        return new LifecycleConfig(ripening, takeOver, second, second, Duration.ofDays(1), ripening).withChunkKeys(2);
    }

    /** They have the owners of the world's key. */
    private List<String> keysOfTheFirstOwner(int bucketId) {
        LocalReplica replica = world.replica(world.a);
        List<NodeId> owners = List.of(world.a, world.b, world.c);
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "old" + number)
                .filter(name -> {
                    Key key = new Key(bucketId, Bytes.utf8(name));
                    return replica.ownership()
                            .owners(key, replica.keyspace().hash(key))
                            .equals(owners);
                })
                .limit(KEYS)
                .toList();
    }

    /** Each page waits for busy storage. */
    private void slowScansDown() {
        storage().load = 60;
        storage().pagesOf(1);
    }

    private boolean holds(KeyHash hash) {
        return storage().content(Table.DATA).containsKey(hash.toBytes());
    }

    private TestStorage storage() {
        return world.cluster.node(world.a).storage;
    }

    private CollectionStatus status() {
        return world.cluster.node(world.a).core().shard().collector().status();
    }
}
