package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.LocalNodes.outlast;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.Bytes;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.InspectKeyRequest;
import dev.quorate.proto.admin.v1.InspectKeyResponse;
import dev.quorate.proto.admin.v1.InspectServiceGrpc;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.server.system.IdentityException;
import dev.quorate.server.zstd.Carts;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose bucket has a dictionary: clients notice nothing, the disk does. */
class CompressedBucketTest {
    private static final String TOKEN = "sixteen-or-more-characters";
    private static final String FIRST = Carts.cart(-1).repeat(3);
    private static final String SECOND = Carts.cart(-2).repeat(3);

    @TempDir
    Path folder;

    @Test
    @Tag("full")
    void clientsSeeWhatTheyWroteFromEveryNode() throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 3, "joinToken: " + TOKEN + "\n" + bucket(dictionary(1)))) {
            for (int node = 1; node <= 3; node++) {
                awaitValues(nodes, node);
            }
            outlast(() -> nodes.kv(1).put(put(FIRST)));
            for (int node = 1; node <= 3; node++) {
                awaitValues(nodes, node, FIRST);
            }
            List<Sibling> both = outlast(() -> nodes.kv(2)
                            .put(put(SECOND).toBuilder()
                                    .setOptions(WriteOptions.newBuilder().setReturnSiblings(true))
                                    .build()))
                    .getSiblingsList();
            assertThat(texts(both)).containsExactlyInAnyOrder(FIRST, SECOND);
            InspectKeyResponse inspected = InspectServiceGrpc.newBlockingStub(nodes.admin(3))
                    .inspectKey(InspectKeyRequest.newBuilder().setKey(key()).build());
            assertThat(inspected.getReplicasList())
                    .hasSize(3)
                    .anySatisfy(replica ->
                            assertThat(texts(replica.getSiblingsList())).containsExactlyInAnyOrder(FIRST, SECOND));

            nodes.startJoining(4, TOKEN);
            awaitValues(nodes, 4, FIRST, SECOND);

            nodes.stop(3);
            assertThat(filesWith("\"sku\"", folder.resolve("n3/data"))).containsExactly("bucket-1.zdict");
            nodes.startNode(3);
            awaitValues(nodes, 3, FIRST, SECOND);
            assertThat(nodes.fatal).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void aBucketThatIsCreatedWithADictionaryIsReadAfterAJoinAndARestart() throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 1, "joinToken: " + TOKEN + "\n")) {
            ClusterServiceGrpc.newBlockingStub(nodes.admin(1))
                    .upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
            ByteString dictionary = ByteString.copyFrom(Carts.dictionary(1).unsafeArray());
            for (ByteString unusable : List.of(
                    ByteString.copyFromUtf8(FIRST),
                    dictionary.substring(0, 20),
                    dictionary.concat(ByteString.copyFrom(new byte[112 << 10])))) {
                assertThatThrownBy(() -> createCarts(nodes, unusable))
                        .hasMessageContainingAll("INVALID_ARGUMENT", "dictionary");
            }
            createCarts(nodes, dictionary);
            String value = FIRST + "end".repeat(100);
            nodes.kv(1).put(put(value).toBuilder().setBucket("carts").build());

            nodes.stop(1);
            assertThat(filesWith("end".repeat(100), folder.resolve("n1/data"))).isEmpty();
            nodes.startNode(1);
            nodes.startJoining(2, TOKEN);
            GetRequest get =
                    GetRequest.newBuilder().setBucket("carts").setKey(key()).build();
            for (int node : List.of(1, 2)) {
                awaitNodes()
                        .ignoreExceptions()
                        .untilAsserted(
                                () -> assertThat(texts(nodes.kv(node).get(get).getSiblingsList()))
                                        .containsExactly(value));
            }
            assertThat(nodes.fatal).isEmpty();
        }
    }

    private static void createCarts(LocalNodes nodes, ByteString dictionary) {
        BucketServiceGrpc.newBlockingStub(nodes.admin(1))
                .createBucket(CreateBucketRequest.newBuilder()
                        .setBucket(Bucket.newBuilder().setName("carts").setDictionary(dictionary))
                        .build());
    }

    @Test
    void aBucketBeginsToCompressWithTheValuesItHas() throws Exception {
        try (LocalNodes nodes =
                LocalNodes.start(folder, 1, "buckets: [{name: default, id: 1, blindWrites: sibling}]\n")) {
            nodes.kv(1).put(put(FIRST));
            nodes.stop(1);
            nodes.startWith(1, onlyNode(nodes) + bucket(dictionary(1)));
            awaitValues(nodes, 1, FIRST);
            nodes.kv(1).put(put(SECOND));
            awaitValues(nodes, 1, FIRST, SECOND);
        }
    }

    @Test
    @Tag("full")
    void aNodeKeepsTheDictionaryThatItsValuesNeed() throws Exception {
        Path first = dictionary(1);
        try (LocalNodes nodes = LocalNodes.start(folder, 1, bucket(first))) {
            nodes.kv(1).put(put(FIRST));
            nodes.stop(1);
            Path kept = folder.resolve("n1/data/bucket-1.zdict");
            assertThat(kept).hasSameBinaryContentAs(first);
            for (String other : List.of(bucket(dictionary(2)), "")) {
                assertThatThrownBy(() -> nodes.startWith(1, onlyNode(nodes) + other))
                        .isInstanceOf(IdentityException.class)
                        .hasMessageContaining("bucket 'default'")
                        .hasMessageContaining(kept.toString());
            }
            nodes.startWith(1, onlyNode(nodes) + bucket(kept));
            awaitValues(nodes, 1, FIRST);
        }
    }

    private static String onlyNode(LocalNodes nodes) {
        String yaml = nodes.yaml(1, "6c3f8a52-0000-4000-8000-00000000c0de", "000102030405060708090a0b0c0d0e0f");
        int buckets = yaml.indexOf("buckets:");
        return buckets < 0 ? yaml : yaml.substring(0, buckets);
    }

    private static String bucket(Path dictionary) {
        return "buckets:\n  - {name: default, id: 1, blindWrites: sibling, compression: {dictionary: '" + dictionary
                + "'}}\n";
    }

    private Path dictionary(long seed) throws IOException {
        Bytes dictionary = Carts.dictionary(seed);
        return Files.write(folder.resolve("carts" + seed + ".zdict"), dictionary.toByteArray());
    }

    private static List<String> filesWith(String text, Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> contains(file, text))
                    .map(file -> file.getFileName().toString())
                    .toList();
        }
    }

    private static boolean contains(Path file, String text) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).contains(text);
        } catch (IOException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    /** Nodes that begin answer no reads before they have compared themselves with each other. */
    private static void awaitValues(LocalNodes nodes, int node, String... values) {
        awaitNodes("values from n" + node)
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .untilAsserted(() -> assertThat(texts(nodes.kv(node)
                                .get(GetRequest.newBuilder().setKey(key()).build())
                                .getSiblingsList()))
                        .containsExactlyInAnyOrder(values));
    }

    private static List<String> texts(List<Sibling> siblings) {
        return siblings.stream()
                .map(sibling -> sibling.getValue().toStringUtf8())
                .toList();
    }

    private static ByteString key() {
        return ByteString.copyFromUtf8("k");
    }

    private static PutRequest put(String value) {
        return PutRequest.newBuilder()
                .setKey(key())
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }
}
