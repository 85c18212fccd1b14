package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.kv.v1.PipelineRequest;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which pages of a query travel in the stream. */
class QueryTransportTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = cluster.nodes.get(0);
    private QuorateClient client;

    private Bucket<String> connect(Transport transport, boolean offered) {
        node.streamsQueries = offered;
        cluster.buckets.put("messages", 2);
        cluster.grouped.add("messages");
        client = cluster.client(cluster.builder().transport(transport));
        Bucket<String> bucket = client.bucket("messages", Codec.utf8());
        bucket.put("chat/1", "hello");
        return bucket;
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({
        "PIPELINE, true, 128, true",
        "PIPELINE, true, 129, false",
        "PIPELINE, false, 1, false",
        "UNARY, true, 1, false"
    })
    void theStreamCarriesAShortPageIfTheNodeOffersIt(Transport transport, boolean offered, int keys, boolean streamed) {
        Bucket<String> bucket = connect(transport, offered);

        assertThat(bucket.query("chat/", QueryOptions.DEFAULT.withPageSize(keys)))
                .map(ScanEntry::key)
                .containsExactly("chat/1");
        assertThat(node.operations.stream().anyMatch(PipelineRequest.Operation::hasQuery))
                .isEqualTo(streamed);
        assertThat(node.queries.isEmpty()).isEqualTo(streamed);
    }

    @Test
    void aCountIsAUnaryCall() {
        Bucket<String> bucket = connect(Transport.PIPELINE, true);

        assertThat(bucket.partition("chat").count(PartitionOptions.DEFAULT.withPageSize(5)))
                .isOne();
        assertThat(node.operations).noneMatch(PipelineRequest.Operation::hasQuery);
    }
}
