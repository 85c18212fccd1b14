package dev.quorate.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.integration.cluster.BucketStub;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.load.Repetitions;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.sdk.QuorateClient;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Five nodes with the default settings are cut into two groups, and clients on both sides write the same keys. For each key, one side has a majority of its
 * owners, and the other has one owner or none. That side must refuse what removes values that it cannot know, and must accept all other writes.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class CutOffWritesIT {
    private static final List<Integer> THREE = List.of(1, 2, 3);
    private static final List<Integer> TWO = List.of(4, 5);
    private static final String OK = "OK";
    private static final String REFUSED = "NOT_ENOUGH_REPLICAS_ALIVE";

    /** Their calls go to different nodes of a side, so that owners and other nodes get them. */
    private static final int KEYS_OF_A_KIND = 2;

    /** The value, the item and the number with which every key begins. The majority writes it after the cut. */
    private static final String FIRST = "5";

    private interface Write {
        void make(BucketStub at, String key);
    }

    /** A write during the cut, its outcome, and what the key holds once the hints have arrived. */
    private record Case(String name, String bucket, Write write, String outcome, List<String> left) {}

    private record Key(Case of, String name, BucketStub majority, BucketStub minority) {}

    private final List<String> wrongOutcomes = new ArrayList<>();
    private final List<String> wrongValues = new ArrayList<>();
    private Cluster cluster;

    @Test
    void removalsTakeEffectOrAreRefusedAndOtherWritesGoOnAtBothSides(@TempDir Path folder) throws Exception {
        ClusterPlan plan = ClusterPlan.of(5, Trial.SEED)
                .withPeersProxied()
                .withSettings(Trial.PROMPT_HINTS)
                .inThisJvm();
        try (Cluster started = Cluster.start(folder, plan)) {
            cluster = started;
            Stream.of("latest", "set", "counter").forEach(type -> cluster.createBucket(type, "--type", type));
            List<Key> atTheMinority = keysFor(removals(REFUSED, List.of(FIRST)), "refused");
            atTheMinority.addAll(keysFor(availableWrites(), "available"));
            List<Key> atTheMajority = keysFor(removals(OK, List.of()), "removed");
            cut();

            for (Key key : atTheMinority) {
                writeFirstValue(key);
                awaitRefusedRead(key);
                make(key, key.minority);
            }
            for (Key key : atTheMajority) {
                writeFirstValue(key);
                make(key, key.majority);
            }
            healAndDeliverHints();

            atTheMinority.forEach(this::read);
            atTheMajority.forEach(this::read);
            assertThat(Stream.concat(wrongValues.stream(), wrongOutcomes.stream()))
                    .as(
                            "of %d keys, %d hold wrong values, and %d calls had the wrong outcome",
                            atTheMinority.size() + atTheMajority.size(), wrongValues.size(), wrongOutcomes.size())
                    .isEmpty();
        }
    }

    private static List<Case> removals(String outcome, List<String> left) {
        return List.of(
                new Case("delete", "default", BucketStub::delete, outcome, left),
                new Case("delete", "latest", BucketStub::delete, outcome, left),
                new Case("delete", "set", BucketStub::delete, outcome, left),
                new Case("removal", "set", (at, key) -> at.remove(key, FIRST), outcome, left),
                new Case("delete", "counter", BucketStub::delete, outcome, left),
                new Case(
                        "put",
                        "counter",
                        (at, key) -> at.put(key, "0"),
                        outcome,
                        left.isEmpty() ? List.of("0") : left));
    }

    /** All but the first go through fallbacks and hints. */
    private List<Case> availableWrites() {
        Write ifAbsent = (at, key) ->
                at.with(WriteOptions.newBuilder().setIfAbsent(true)).put(key, "7");
        Write deleteWhatWasRead = (at, key) -> {
            List<Integer> otherSide = TWO.contains(at.node().number()) ? THREE : TWO;
            BucketStub reader = new BucketStub(cluster.node(otherSide.get(0)), at.bucket());
            at.withContextOf(reader.get(key)).delete(key);
        };
        return List.of(
                new Case("put if absent", "default", ifAbsent, REFUSED, List.of(FIRST)),
                new Case("delete with a context", "default", deleteWhatWasRead, OK, List.of()),
                new Case("put", "default", (at, key) -> at.put(key, "7"), OK, List.of(FIRST, "7")),
                new Case("add", "set", (at, key) -> at.add(key, "7"), OK, List.of(FIRST, "7")),
                new Case("increment", "counter", (at, key) -> at.increment(key, 7), OK, List.of("12")));
    }

    /** For each case, keys of which n4 and n5 have no owner, one and two. */
    private List<Key> keysFor(List<Case> cases, String prefix) {
        List<Key> keys = new ArrayList<>();
        try (QuorateClient client = cluster.client()) {
            for (Case each : cases) {
                var bucket = client.bucket(each.bucket);
                bucket.get("any");
                Polls.sparingly("the client knows the ring")
                        .until(() -> !bucket.owners("any").isEmpty());
                for (int ownersAtTwo : List.of(0, 1, 2)) {
                    IntStream.range(0, 10_000)
                            .mapToObj(number -> prefix + " " + each.name + " " + number)
                            .filter(name -> countAtTwo(bucket.owners(name)) == ownersAtTwo)
                            .limit(KEYS_OF_A_KIND)
                            .forEach(name -> keys.add(new Key(
                                    each,
                                    name,
                                    stubAt(ownersAtTwo == 2 ? TWO : THREE, keys.size(), each),
                                    stubAt(ownersAtTwo == 2 ? THREE : TWO, keys.size(), each))));
                }
            }
        }
        assertThat(keys).hasSize(cases.size() * 3 * KEYS_OF_A_KIND);
        return keys;
    }

    private static long countAtTwo(List<String> owners) {
        return TWO.stream()
                .filter(node -> owners.stream().anyMatch(owner -> owner.startsWith("n" + node + " ")))
                .count();
    }

    private BucketStub stubAt(List<Integer> side, int turn, Case of) {
        return new BucketStub(cluster.node(side.get(turn % side.size())), of.bucket);
    }

    /** Once the nodes have noticed the cut, they send nothing across it, and so no outcome is unknown. */
    private void cut() {
        cluster.links().cut(THREE, TWO);
        for (ClusterNode node : cluster.nodes()) {
            List<Integer> otherSide = TWO.contains(node.number()) ? THREE : TWO;
            Polls.sparingly(node.id() + " misses the other side")
                    .until(() -> otherSide.stream()
                            .allMatch(
                                    peer -> node.unreachableBecause("n" + peer).isPresent()));
        }
    }

    /** Each event loop notices the cut by itself, and a node's status shows only one. A write that went into the cut would have an unknown outcome. */
    private static void awaitRefusedRead(Key key) {
        Polls.sparingly("the minority refuses to read " + key.name)
                .until(() -> REFUSED.equals(outcomeOf(() -> key.minority.getOnce(key.name))));
    }

    /** It is strict, so that a majority of the owners has it. */
    private static void writeFirstValue(Key key) {
        BucketStub strict = key.majority.with(once(key.name + " first").setMode(Mode.MODE_STRICT));
        Starvation.outlast(() -> switch (key.of.bucket) {
            case "set" -> strict.add(key.name, FIRST);
            case "counter" -> strict.increment(key.name, Long.parseLong(FIRST));
            default -> strict.put(key.name, FIRST);
        });
    }

    /** A node that gets such a write again applies it once. */
    private static WriteOptions.Builder once(String id) {
        return WriteOptions.newBuilder().setRequestId(ByteString.copyFromUtf8(id));
    }

    private void make(Key key, BucketStub at) {
        String outcome = Repetitions.until(
                key.name,
                () -> outcomeOf(() -> key.of.write.make(at.with(once(key.name)), key.name)),
                found -> found.equals(key.of.outcome) || !Starvation.explainsReason(found));
        if (!outcome.equals(key.of.outcome)) {
            wrongOutcomes.add("'%s' in %s at %s: %s"
                    .formatted(key.name, key.of.bucket, at.node().id(), outcome));
        }
    }

    private static String outcomeOf(Runnable call) {
        try {
            call.run();
            return OK;
        } catch (StatusRuntimeException failed) {
            return Starvation.reasonOf(failed);
        }
    }

    private void healAndDeliverHints() {
        cluster.links().heal();
        cluster.awaitReady();
        Polls.sparingly("all hints have arrived").until(() -> cluster.sum("hints") == 0);
    }

    private void read(Key key) {
        List<String> found = key.majority.valuesOfAllOwners(key.name);
        if (!found.equals(key.of.left)) {
            wrongValues.add("'%s' in %s holds %s".formatted(key.name, key.of.bucket, found));
        }
    }
}
