package dev.quorate.integration.sdk;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.testing.Patience;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** Where an SDK must send a key. It is computed without an SDK's code, so that it can judge all of them. */
record Owners(Topology topology) {
    static Owners askedOf(ClusterNode node) {
        return new Owners(node.askClientPort(channel -> TopologyServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)
                .getTopology(GetTopologyRequest.getDefaultInstance())
                .getTopology()));
    }

    /** The ids in the order of the key's row; none for an unknown bucket. */
    List<String> of(String bucket, ByteString key) {
        KeyHasher hasher = new KeyHasher(Bytes.owning(topology.getHashSeed().toByteArray()));
        int width = topology.getRowWidth();
        return topology.getBucketsList().stream()
                .filter(each -> each.getName().equals(bucket))
                .map(each -> hasher.hash(
                        new Key(each.getId(), Bytes.owning(key.toByteArray())),
                        Bytes.owning(each.getSeparator().toByteArray())))
                .map(hash -> width * hash.slot(topology.getLog2Slots()))
                .flatMap(row -> topology.getOwnersList().subList(row, row + width).stream())
                .map(place -> topology.getNodes(place).getId())
                .toList();
    }

    /** The owner for the first attempt of a linearizable call, while no owner is late. Empty for an unknown bucket. */
    String first(String bucket, ByteString key, ToIntFunction<String> shares) {
        List<String> row = of(bucket, key);
        int best = row.stream().mapToInt(shares).max().orElse(0);
        return row.stream()
                .filter(owner -> best == 0 || draw(key) * best < 100 * shares.applyAsInt(owner))
                .findFirst()
                .orElse("");
    }

    /** A key with the draw 0, which stays with its first owner as long as that node has any share. */
    String keyAt(String node, String bucket, String prefix) {
        return IntStream.range(0, 1_000_000)
                .mapToObj(number -> ByteString.copyFromUtf8(prefix + number))
                .filter(key -> draw(key) == 0 && of(bucket, key).indexOf(node) == 0)
                .findFirst()
                .orElseThrow(() -> new AssertionError(node + " is the first owner of no key of " + bucket))
                .toStringUtf8();
    }

    private static int draw(ByteString key) {
        long sum = 0;
        for (byte each : key.toByteArray()) {
            sum = (sum + Byte.toUnsignedInt(each)) * 40493 % 65521;
        }
        return (int) (sum * 100 / 65521);
    }
}
