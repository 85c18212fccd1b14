package dev.quorate.integration.storage;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Replicas;
import dev.quorate.integration.load.Starvation;
import dev.quorate.proto.admin.v1.GetNodeStatusResponse;
import dev.quorate.proto.admin.v1.InspectKeyResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.WriteOptions;
import dev.quorate.testing.Patience;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A disk with silent errors: bits of stored records change while their node is down. */
@ExtendWith(NodeLogs.class)
final class BitFlipIT {
    private static final int KEYS = 60;
    private static final int DAMAGED = 12;

    @TempDir
    private Path folder;

    @Test
    void aDamagedRecordIsNeverReturnedAndIsReplacedFromOtherOwners() throws Exception {
        try (Cluster cluster = Cluster.start(folder, ClusterPlan.of(3, 61).inThisJvm());
                QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            for (int i = 0; i < KEYS; i++) {
                int number = i;
                Starvation.outlast(() -> bucket.put("key" + number, value(number), WriteOptions.DEFAULT.withW(3)));
            }
            ClusterNode node = cluster.node(2);
            sparingly("everything is in LMDB").until(() -> {
                GetNodeStatusResponse status = node.status();
                return status.getCheckpointLsn() == status.getAppendedLsn();
            });
            assertThat(node.stop()).isZero();
            int flipped = 0;
            for (Path file : RecordFiles.of(node.folder().resolve("data"))) {
                byte[] content = Files.readAllBytes(file);
                for (int i = 0; i < DAMAGED; i++) {
                    flipped += flipABitOfEachCopy(content, value(i), new Random(i));
                }
                Files.write(file, content);
            }
            assertThat(flipped).isGreaterThanOrEqualTo(DAMAGED);
            node.start();
            cluster.awaitReady();

            for (int i = 0; i < KEYS; i++) {
                InspectKeyResponse.Replica replica = replica(cluster, "key" + i);
                if (i < DAMAGED) {
                    assertThat(replica.getError())
                            .as("key%d at %s", i, node.id())
                            .isNotEmpty();
                    assertThat(replica.getSiblingsCount()).isZero();
                }
                assertThat(valuesAt(node, "key" + i)).as("key%d", i).containsExactly(value(i));
            }
            // A read that finds a damaged record replaces it from the other owners.
            Replicas.awaitEqual(
                    cluster.node(1),
                    IntStream.range(0, KEYS).mapToObj(i -> "key" + i).toList(),
                    Patience.LIMIT);
            assertThat(node.alive()).isTrue();
        }
    }

    private static String value(int i) {
        Random random = new Random(i);
        StringBuilder text = new StringBuilder("value of key" + i + " ");
        for (int letter = 0; letter < 80; letter++) {
            text.append((char) ('a' + random.nextInt(26)));
        }
        return text.toString();
    }

    /** Returns the number of copies, since files also hold replaced records. */
    private static int flipABitOfEachCopy(byte[] content, String value, Random random) {
        byte[] wanted = value.getBytes(StandardCharsets.UTF_8);
        int found = 0;
        for (int at = 0; at + wanted.length <= content.length; at++) {
            if (content[at] == wanted[0]
                    && java.util.Arrays.equals(content, at, at + wanted.length, wanted, 0, wanted.length)) {
                content[at + random.nextInt(wanted.length)] ^= (byte) (1 << random.nextInt(8));
                found++;
            }
        }
        return found;
    }

    private static InspectKeyResponse.Replica replica(Cluster cluster, String key) {
        return Replicas.inspect(cluster.node(1), key).getReplicasList().stream()
                .filter(each -> each.getNode().equals("n2"))
                .findFirst()
                .orElseThrow();
    }

    /** Reads one replica, at the damaged node. */
    private static List<String> valuesAt(ClusterNode node, String key) {
        return Starvation.outlast(() -> node.askClientPort(channel -> KvServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Patience.LIMIT)
                .get(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setOptions(ReadOptions.newBuilder().setR(1))
                        .build())
                .getSiblingsList()
                .stream()
                .map(sibling -> sibling.getValue().toStringUtf8())
                .toList()));
    }
}
