package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.sdk.FakeNode.Reaction;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which transactions travel in the stream, and that their outcomes do not depend on it. */
class TransactionTransportTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = cluster.nodes.get(0);
    private QuorateClient client;
    private Bucket<String> bucket;

    private void connect(Transport transport) {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        node.timeMillis = 1_800_000_000_000L;
        client = cluster.client(cluster.builder().transport(transport));
        bucket = client.bucket("default", Codec.utf8());
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"PIPELINE, true, 0", "PIPELINE, false, 2", "UNARY, true, 2"})
    void theStreamCarriesThemIfTheNodeOffersItAndTheClientPipelines(Transport transport, boolean offered, int unary) {
        node.streamsTransactions = offered;
        connect(transport);
        bucket.put("ann", "7");

        var results =
                client.transaction().delete(bucket, "a").delete(bucket, "b").commit();
        ItemValues values = client.transactGet(bucket.item("bob"), bucket.item("ann"));

        assertThat(results).map(ActionResult::version).containsExactly(1L, 2L);
        assertThat(values.get(bucket.item("ann")).value()).isEqualTo("7");
        assertThat(values.get(bucket.item("bob")).isPresent()).isFalse();
        assertThat(node.unaryTransactions).hasValue(unary);
    }

    @ParameterizedTest
    @CsvSource({"16, 1, 0", "17, 1, 1", "1, 65000, 0", "1, 65536, 1"})
    void aLargeOneIsAUnaryCall(int keys, int valueBytes, int unary) {
        connect(Transport.PIPELINE);
        Transaction transaction = client.transaction();
        for (int key = 0; key < keys; key++) {
            transaction = transaction.put(bucket, "k" + key, "v".repeat(valueBytes));
        }

        assertThat(transaction.commit()).hasSize(keys);
        assertThat(node.unaryTransactions).hasValue(unary);
    }

    @ParameterizedTest
    @EnumSource
    void anErrorKeepsItsDetails(Transport transport) {
        node.reaction = request -> new Reaction.Refuse(
                FakeNode.status(Code.FAILED_PRECONDITION, "PRECONDITION_FAILED", "absent", Map.of("action", "1")));
        connect(transport);

        QuorateException failure = failureOf(
                client.transaction().delete(bucket, "a").delete(bucket, "b").commitAsync());

        assertThat(failure.reason()).isEqualTo(QuorateException.Reason.PRECONDITION_FAILED);
        assertThat(failure.details()).containsEntry("action", "1");
        assertThat(failure.outcomeUnknown()).isFalse();
    }

    @Test
    void oneWhoseStreamBreaksIsRepeatedElsewhereWithItsRequestIdAndAStartTime() {
        FakeNode other = cluster.add("n2");
        other.timeMillis = 1_800_000_000_000L;
        AtomicBoolean broken = new AtomicBoolean();
        node.reaction = request -> broken.getAndSet(true) ? new Reaction.Serve() : new Reaction.ServeThenBreak();
        other.reaction = node.reaction;
        connect(Transport.PIPELINE);

        assertThat(client.transaction().delete(bucket, "a").commit()).hasSize(1);

        TransactWriteRequest first = node.commits.iterator().next();
        assertThat(first.getRequestId()).isNotEmpty();
        assertThat(first.hasStartTime()).isTrue();
        assertThat(other.commits)
                .hasSize(1)
                .allMatch(each -> each.hasStartTime() && each.getRequestId().equals(first.getRequestId()));
        assertThat(cluster.nodes).allMatch(each -> each.unaryTransactions.get() == 0);
    }
}
