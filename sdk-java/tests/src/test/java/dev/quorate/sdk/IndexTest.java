package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.QuorateException.Reason;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The fake index finds the keys that begin with its first operand. */
class IndexTest {
    private static final List<String> KEYS =
            IntStream.range(0, 7).mapToObj(i -> "Oslo" + i).toList();
    private static final List<Operand> OSLO = List.of(Operand.of("Oslo"));
    private static final IndexOptions THREE = IndexOptions.DEFAULT.withLimit(3);

    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = cluster.nodes.get(0);
    private QuorateClient client;

    private Index<String> connect(int level) {
        cluster.level = level;
        node.streamsQueries = true;
        client = cluster.client();
        Bucket<String> bucket = client.bucket("default", Codec.utf8());
        KEYS.forEach(key -> bucket.put(key, "value of " + key));
        return bucket.index("by-city");
    }

    @AfterEach
    void close() throws IOException {
        if (client != null) {
            client.close();
        }
        cluster.close();
    }

    private static void failsWith(Reason reason, String text, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(QuorateException.class, failure -> {
                    assertThat(failure.reason()).isEqualTo(reason);
                    assertThat(failure.retryable()).isFalse();
                })
                .hasMessageContaining(text);
    }

    @Test
    void numbersAreSentWithAllTheirDigits() {
        assertThat(Stream.of(
                        Operand.of(Long.MIN_VALUE),
                        Operand.of(BigInteger.TWO.pow(70)),
                        Operand.of(new BigDecimal("0.10000000000000000000001")),
                        Operand.of(0.1),
                        Operand.of(0.1f),
                        Operand.of(false)))
                .map(Operand::toString)
                .containsExactly(
                        "-9223372036854775808",
                        "1180591620717411303424",
                        "0.10000000000000000000001",
                        "0.1",
                        "0.1",
                        "false");
        failsWith(Reason.REQUEST_INVALID, "NaN", () -> Operand.of(Double.NaN));
        failsWith(Reason.REQUEST_INVALID, "-Infinity", () -> Operand.of(Float.NEGATIVE_INFINITY));
    }

    @Test
    void eachPageRepeatsTheRangeAndItsTokenReplacesThePosition() {
        Index<String> index = connect(12);
        ScanEntry<String> first = index.query("Oslo").iterator().next();
        node.indexQueries.clear();
        IndexOptions options = IndexOptions.DEFAULT
                .withStart("")
                .withEnd(40)
                .withEndInclusive(true)
                .withAfter(first)
                .withPageSize(3)
                .withLimit(5);

        IndexQuery<String> query = index.query(List.of(Operand.of("Oslo"), Operand.of(true)), options);

        assertThat(query.stream().map(ScanEntry::key).toList()).isEqualTo(KEYS.subList(1, 6));
        QueryIndexRequest.Builder expected = QueryIndexRequest.newBuilder()
                .setBucket("default")
                .setIndex("by-city")
                .addEqual(ByteString.copyFromUtf8("Oslo"))
                .addEqual(ByteString.copyFromUtf8("true"))
                .setStart(ByteString.EMPTY)
                .setEnd(ByteString.copyFromUtf8("40"))
                .setEndInclusive(true)
                .setLimit(3)
                .setAfter(QueryIndexRequest.Position.newBuilder()
                        .setKey(ByteString.copyFromUtf8("Oslo0"))
                        .setValue(ByteString.copyFromUtf8("value of Oslo0")));
        assertThat(node.indexQueries)
                .containsExactly(
                        expected.build(),
                        expected.setLimit(2)
                                .setPageToken(ByteString.copyFromUtf8("Oslo3"))
                                .build());
        assertThat(query.iterator().next().value()).isEqualTo("value of Oslo1");
    }

    @Test
    void aCursorLeadsToTheNextPageAndTheLastHasNone() {
        Index<String> index = connect(12);

        IndexPage<String> first = index.page("Oslo", THREE.withPageSize(2), null);
        IndexPage<String> second = index.pageAsync(OSLO, THREE, first.cursor()).join();
        IndexPage<String> last = index.page("Oslo", THREE, second.cursor());

        assertThat(Stream.of(first, second, last).flatMap(page -> page.entries().stream()))
                .map(ScanEntry::key)
                .isEqualTo(KEYS);
        assertThat(first.toMap()).containsOnlyKeys("entries", "cursor");
        assertThat(last.toMap()).containsOnlyKeys("entries");
        failsWith(Reason.REQUEST_INVALID, "cursor is damaged", () -> index.page("Oslo", THREE, "no cursor!"));
        failsWith(Reason.REQUEST_INVALID, "1001", () -> index.page("Oslo", THREE.withLimit(1001), null));
    }

    @Test
    void aCountAddsUpItsPagesWhichAreUnaryCalls() {
        Index<String> index = connect(12);

        assertThat(index.count("Oslo", IndexOptions.DEFAULT.withPageSize(3))).isEqualTo(7);
        assertThat(node.indexQueries).hasSize(3).allMatch(QueryIndexRequest::getCountOnly);
        assertThat(node.operations).noneMatch(PipelineRequest.Operation::hasQueryIndex);
        assertThat(index.countAsync(OSLO, THREE).join()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {128, 129})
    void theStreamCarriesAShortPage(int keys) {
        assertThat(connect(12).queryAsync(OSLO, THREE.withLimit(keys)).join()).hasSameSizeAs(KEYS);
        assertThat(node.operations.stream().anyMatch(PipelineRequest.Operation::hasQueryIndex))
                .isEqualTo(keys == 128);
    }

    @Test
    void aRefusedPageIsAskedForAgain() {
        Index<String> index = connect(12);
        AtomicInteger pages = new AtomicInteger();
        node.reaction = request -> pages.incrementAndGet() == 2
                ? FakeNode.refuse(Code.UNAVAILABLE, "QUORUM_NOT_MET")
                : new Reaction.Serve();

        assertThat(index.query("Oslo", IndexOptions.DEFAULT.withPageSize(4)).stream())
                .map(ScanEntry::key)
                .isEqualTo(KEYS);
        assertThat(pages).hasValue(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"INDEX_NOT_FOUND", "INDEX_NOT_READY"})
    void anIndexThatCannotAnswerIsNotAskedAgain(Reason reason) {
        Index<String> index = connect(12);
        node.reaction = request -> FakeNode.refuse(Code.FAILED_PRECONDITION, reason.name());

        failsWith(reason, "", () -> index.page("Oslo", THREE, null));
        assertThat(node.indexQueries).hasSize(1);
    }

    @Test
    void nothingIsSentBelowTheLevelOfIndexesOrBeyondTheSizeOfARequest() {
        Index<String> index = connect(11);

        failsWith(Reason.NOT_BUILT, "kvctl cluster upgrade", () -> index.count("Oslo"));
        cluster.level = 12;
        cluster.epoch++;
        failsWith(Reason.VALUE_TOO_LARGE, "nothing was sent", () -> index.count("x".repeat(5 << 20)));
        assertThat(node.indexQueries).isEmpty();
        assertThat(index.count("Oslo")).isEqualTo(7);
    }
}
