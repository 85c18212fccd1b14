package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.ListBucketsRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.server.storage.LmdbFile;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only node of a cluster has no peer that could make up for a missing entry, so its own rebuild must restore every one. */
class DamagedOrderTest {
    private static final String BUCKET = "messages";
    private static final int USED_BYTES = 8 << 20;
    private static final List<String> KEYS =
            IntStream.range(10, 40).mapToObj(number -> "chat/message-" + number).toList();

    @TempDir
    Path folder;

    @Test
    @Tag("full")
    void aQueryFindsEveryKeyAfterTheTableWasDamaged() throws Exception {
        try (LocalNodes nodes = LocalNodes.withoutStarting(folder, 1, "")) {
            String yaml = nodes.yaml(1).replace("cluster: {", "cluster: {startLevel: latest, ");
            NodeProcess node = nodes.startWith(1, yaml);
            createBucket(nodes.channel(node.adminAddress()));
            ManagedChannel first = nodes.channel(node.clientAddress());
            for (String key : KEYS) {
                PutRequest put = PutRequest.newBuilder()
                        .setBucket(BUCKET)
                        .setKey(ByteString.copyFromUtf8(key))
                        .build();
                soon().until(() -> KvServiceGrpc.newBlockingStub(first).put(put) != null);
            }
            first.shutdownNow();
            nodes.stop(1);
            damageEveryCopy("message-25");

            ManagedChannel second = nodes.channel(nodes.startWith(1, yaml).clientAddress());

            assertThat(soon().until(() -> query(second), keys -> true)).isEqualTo(KEYS);
            assertThat(nodes.fatal).isEmpty();
        }
    }

    private static ConditionFactory soon() {
        return awaitNodes().pollInSameThread().ignoreException(StatusRuntimeException.class);
    }

    private static void createBucket(ManagedChannel admin) {
        BucketServiceGrpc.BucketServiceBlockingStub buckets = BucketServiceGrpc.newBlockingStub(admin);
        CreateBucketRequest create = CreateBucketRequest.newBuilder()
                .setBucket(Bucket.newBuilder().setName(BUCKET).setSeparator(ByteString.copyFromUtf8("/")))
                .build();
        soon().until(() -> buckets.listBuckets(ListBucketsRequest.getDefaultInstance()).getBucketsList().stream()
                        .anyMatch(bucket -> bucket.getName().equals(BUCKET))
                || buckets.createBucket(create) != null);
    }

    private static List<String> query(ManagedChannel channel) {
        List<String> keys = new ArrayList<>();
        QueryRequest.Builder request =
                QueryRequest.newBuilder().setBucket(BUCKET).setPrefix(ByteString.copyFromUtf8("chat/"));
        do {
            QueryResponse page = KvServiceGrpc.newBlockingStub(channel).query(request.build());
            page.getEntriesList().forEach(entry -> keys.add(entry.getKey().toStringUtf8()));
            request.setAfter(page.getResumeAfter());
        } while (!request.getAfter().isEmpty());
        return keys;
    }

    /** The records are in runs, so only the table order has that sort key in this file. Free pages may have it too. */
    private void damageEveryCopy(String sortKey) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(LmdbFile.in(folder.resolve("n1/data")).toFile(), "rw")) {
            byte[] used = new byte[(int) Math.min(USED_BYTES, file.length())];
            file.readFully(used);
            String text = new String(used, StandardCharsets.ISO_8859_1);
            assertThat(text.contains(sortKey)).as("the entry is in the file").isTrue();
            for (int at = text.indexOf(sortKey); at >= 0; at = text.indexOf(sortKey, at + 1)) {
                file.seek(at);
                file.write(0);
            }
        }
    }
}
