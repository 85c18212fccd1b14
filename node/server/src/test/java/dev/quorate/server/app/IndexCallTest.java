package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.LocalNodes.outlast;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.BucketSettings;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.CreateIndexRequest;
import dev.quorate.proto.admin.v1.DropIndexRequest;
import dev.quorate.proto.admin.v1.FieldType;
import dev.quorate.proto.admin.v1.GetHotKeysRequest;
import dev.quorate.proto.admin.v1.GetHotKeysResponse;
import dev.quorate.proto.admin.v1.Index;
import dev.quorate.proto.admin.v1.ListBucketsRequest;
import dev.quorate.proto.admin.v1.MonitoringServiceGrpc;
import dev.quorate.proto.admin.v1.RebuildIndexRequest;
import dev.quorate.proto.admin.v1.UpdateBucketRequest;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryIndexResponse;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.testing.Patience;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** The calls of indexes at one node. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class IndexCallTest extends SingleNodeFixture {
    static final Index BY_CITY = Index.newBuilder()
            .setName("by-city")
            .addPartition(Index.Field.newBuilder().setPath("/city").setType(FieldType.FIELD_TYPE_TEXT))
            .addSort(Index.Field.newBuilder().setPath("/age").setType(FieldType.FIELD_TYPE_NUMBER))
            .build();

    private static final int IN_FLIGHT = 50;

    private BucketServiceGrpc.BucketServiceBlockingStub buckets;

    @BeforeAll
    void createUsers() {
        ClusterServiceGrpc.newBlockingStub(nodes.admin(1)).upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
        buckets = BucketServiceGrpc.newBlockingStub(nodes.admin(1));
        create(linearizable("users").addIndexes(BY_CITY));
        for (int age = 30; age < 35; age++) {
            write("users", "u" + age, user("Oslo", age));
        }
        write("users", "moved", user("Oslo", 32));
        write("users", "moved", user("Bergen", 32));
    }

    static Bucket.Builder linearizable(String name) {
        return Bucket.newBuilder().setName(name).setType(BucketType.BUCKET_TYPE_LINEARIZABLE);
    }

    static String user(String city, int age) {
        return "{\"city\": \"" + city + "\", \"age\": " + age + "}";
    }

    static QueryIndexRequest.Builder query(String bucket, String city) {
        return QueryIndexRequest.newBuilder()
                .setBucket(bucket)
                .setIndex("by-city")
                .addEqual(utf8(city));
    }

    static List<String> keysOf(KvServiceGrpc.KvServiceBlockingStub kv, QueryIndexRequest.Builder request) {
        List<String> keys = new ArrayList<>();
        do {
            QueryIndexResponse page =
                    outlast(() -> kv.withDeadlineAfter(Patience.LIMIT).queryIndex(request.build()));
            page.getEntriesList().forEach(entry -> keys.add(entry.getKey().toStringUtf8()));
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return keys;
    }

    static List<Index> indexesOf(BucketServiceGrpc.BucketServiceBlockingStub buckets, String name) {
        return buckets.listBuckets(ListBucketsRequest.getDefaultInstance()).getBucketsList().stream()
                .filter(bucket -> bucket.getName().equals(name))
                .flatMap(bucket -> bucket.getIndexesList().stream())
                .toList();
    }

    private Bucket create(Bucket.Builder bucket) {
        return buckets.createBucket(
                        CreateBucketRequest.newBuilder().setBucket(bucket).build())
                .getBucket();
    }

    private Index createIndex(String bucket, Index.Builder index) {
        return buckets.createIndex(CreateIndexRequest.newBuilder()
                        .setBucket(bucket)
                        .setIndex(index)
                        .build())
                .getIndex();
    }

    private void write(String bucket, String key, String value) {
        outlast(() -> kv.withDeadlineAfter(Patience.LIMIT)
                .put(put(key, value).setBucket(bucket).build()));
    }

    private static void assertRefused(Runnable call, Status.Code code, String reason, String words) {
        StatusRuntimeException refused = refusal(call);
        assertThat(refused).hasMessageContaining(words);
        assertThat(refused.getStatus().getCode()).isEqualTo(code);
        assertThat(reason(refused)).isEqualTo(reason);
    }

    private GetHotKeysResponse hot() {
        return MonitoringServiceGrpc.newBlockingStub(nodes.admin(1)).getHotKeys(GetHotKeysRequest.getDefaultInstance());
    }

    @Test
    void eachFieldOfARequestReachesTheQuery() {
        assertThat(keysOf(kv, query("users", "Oslo").setLimit(2))).containsExactly("u30", "u31", "u32", "u33", "u34");
        QueryIndexRequest range =
                query("users", "Oslo").setStart(utf8("31")).setEnd(utf8("33")).build();
        assertThat(keysOf(kv, range.toBuilder())).containsExactly("u31", "u32");
        assertThat(keysOf(
                        nodes.kvInSingleFrames(1),
                        range.toBuilder()
                                .setStartExclusive(true)
                                .setEndInclusive(true)
                                .setReverse(true)))
                .containsExactly("u33", "u32");
        assertThat(keysOf(
                        kv,
                        query("users", "Oslo")
                                .setAfter(QueryIndexRequest.Position.newBuilder()
                                        .setKey(utf8("u33"))
                                        .setValue(utf8(user("Oslo", 33))))))
                .containsExactly("u34");
        assertThat(kv.queryIndex(range.toBuilder().setCountOnly(true).build()).getCount())
                .isEqualTo(2);
        assertThat(kv.queryIndex(query("users", "Bergen").build())
                        .getEntries(0)
                        .getSiblings(0)
                        .getValue())
                .isEqualTo(utf8(user("Bergen", 32)));
        assertThat(kv.queryIndex(query("users", "Bergen").setKeysOnly(true).build())
                        .getEntries(0)
                        .getSiblingsList())
                .allMatch(sibling -> sibling.getValue().isEmpty());
        assertRefused(
                () -> kv.queryIndex(query("users", "Oslo").setPrefix(utf8("3")).build()),
                Status.Code.INVALID_ARGUMENT,
                "REQUEST_INVALID",
                "a field of text or bytes");
    }

    @Test
    void aPipelineTakesShortPages() throws InterruptedException {
        Pipeline pipeline = new Pipeline();
        assertThat(pipeline.next().getGreeting().getQueries()).isTrue();

        assertThat(outcome(pipeline, query("users", "Oslo").setLimit(2)).getQueryIndex())
                .isEqualTo(kv.queryIndex(query("users", "Oslo").setLimit(2).build()));
        assertThat(outcome(pipeline, query("users", "Oslo").setLimit(129))
                        .getError()
                        .getMessage())
                .contains("not 129; call QueryIndex for a longer page");
        assertThat(outcome(pipeline, query("users", "Oslo").setLimit(1).setCountOnly(true))
                        .getError()
                        .getMessage())
                .contains("call QueryIndex to count");
        pipeline.requests.onCompleted();
    }

    private static PipelineResponse.Outcome outcome(Pipeline pipeline, QueryIndexRequest.Builder query)
            throws InterruptedException {
        pipeline.requests.onNext(PipelineRequest.newBuilder()
                .addOperations(PipelineRequest.Operation.newBuilder().setId(1).setQueryIndex(query))
                .build());
        PipelineResponse response = pipeline.next();
        while (response.getOutcomesCount() == 0) {
            response = pipeline.next();
        }
        return response.getOutcomes(0);
    }

    @Test
    void badInputNamesTheNextStepAndChangesNothing() {
        List<Index> before = indexesOf(buckets, "users");

        assertRefused(
                () -> kv.queryIndex(query("users", "Oslo").setIndex("by-town").build()),
                Status.Code.NOT_FOUND,
                "INDEX_NOT_FOUND",
                "has no index by-town. It has these indexes: by-city.");
        assertRefused(
                () -> buckets.dropIndex(DropIndexRequest.newBuilder()
                        .setBucket("users")
                        .setName("by-town")
                        .build()),
                Status.Code.NOT_FOUND,
                "INDEX_NOT_FOUND",
                "kvctl index ls --bucket users");
        assertRefused(
                () -> createIndex("nobody", BY_CITY.toBuilder()),
                Status.Code.NOT_FOUND,
                "BUCKET_NOT_FOUND",
                "kvctl bucket ls");
        assertRefused(
                () -> createIndex("careful", BY_CITY.toBuilder()),
                Status.Code.FAILED_PRECONDITION,
                "WRONG_BUCKET_TYPE",
                "kvctl bucket copy");
        assertRefused(
                () -> create(Bucket.newBuilder().setName("plain").addIndexes(BY_CITY)),
                Status.Code.FAILED_PRECONDITION,
                "WRONG_BUCKET_TYPE",
                "the type linearizable");
        assertRefused(
                () -> createIndex("users", BY_CITY.toBuilder().clearSort()),
                Status.Code.FAILED_PRECONDITION,
                "CHANGE_REFUSED",
                "with other fields");
        Map.of(
                        "needs a partition field or a sort field",
                                Index.newBuilder().setName("empty"),
                        "is not 1 to 64 of", BY_CITY.toBuilder().setName("by city"),
                        "is no JSON Pointer",
                                BY_CITY.toBuilder()
                                        .addSort(Index.Field.newBuilder().setPath("name")),
                        "does not know",
                                BY_CITY.toBuilder()
                                        .addSort(Index.Field.newBuilder()
                                                .setPath("/name")
                                                .setTypeValue(9)))
                .forEach((words, index) -> assertRefused(
                        () -> createIndex("users", index), Status.Code.INVALID_ARGUMENT, "REQUEST_INVALID", words));

        assertThat(indexesOf(buckets, "users")).isEqualTo(before);
    }

    @Test
    void aNewBucketTakesOnlyTheDefinitionAndKeepsItThroughAChange() {
        Index listed = BY_CITY.toBuilder()
                .setId(7)
                .setSkippedKeys(9)
                .setBuiltPercent(40)
                .build();

        Index created = create(linearizable("twin").addIndexes(listed)).getIndexes(0);
        buckets.updateBucket(UpdateBucketRequest.newBuilder()
                .setName("twin")
                .setSettings(BucketSettings.newBuilder().setLocal(true))
                .build());

        assertThat(created.getId()).isNotIn(0, 7);
        assertThat(indexesOf(buckets, "twin"))
                .containsExactly(BY_CITY.toBuilder()
                        .setId(created.getId())
                        .setReady(true)
                        .setBuiltPercent(100)
                        .build());
    }

    @Test
    void noCallReachesOrListsAnInternalBucket() {
        String internal = "index-" + indexesOf(buckets, "users").get(0).getId();

        assertThat(reason(refusal(() ->
                        kv.scan(ScanRequest.newBuilder().setBucket(internal).build()))))
                .isEqualTo("BUCKET_NOT_FOUND");
        assertThat(refusal(() -> kv.put(put("a/b", "v").setBucket(internal).build()))
                        .getMessage())
                .containsOnlyOnce("index-");
        assertThat(buckets.listBuckets(ListBucketsRequest.getDefaultInstance()).toString())
                .doesNotContain("index-");
        ScanRequest.Builder all = ScanRequest.newBuilder().setAllBuckets(true).setKnowsGroups(true);
        List<String> scanned = new ArrayList<>();
        do {
            ScanResponse page = outlast(() -> kv.scan(all.build()));
            page.getEntriesList().forEach(entry -> scanned.add(entry.getBucket()));
            all.setPageToken(page.getNextPageToken());
        } while (!all.getPageToken().isEmpty());
        assertThat(scanned).contains("users").allMatch(bucket -> bucket.matches("[a-z]+"));
    }

    @Test
    @Tag("full")
    void anIndexIsBuiltRebuiltOnceAndDropped() {
        create(linearizable("shops"));
        write("shops", "s1", user("Oslo", 3));
        write("shops", "s2", "{\"town\": \"Oslo\"}");

        int id = createIndex("shops", BY_CITY.toBuilder()).getId();
        awaitNodes().until(() -> indexesOf(buckets, "shops").get(0).getReady());
        assertThat(indexesOf(buckets, "shops").get(0).getSkippedKeys()).isOne();
        assertThat(keysOf(kv, query("shops", "Oslo"))).containsExactly("s1");

        RebuildIndexRequest rebuild = RebuildIndexRequest.newBuilder()
                .setBucket("shops")
                .setName("by-city")
                .setId(id)
                .build();
        int nextId = buckets.rebuildIndex(rebuild).getIndex().getId();
        assertThat(nextId).isNotEqualTo(id);
        assertThat(buckets.rebuildIndex(rebuild).getIndex().getId()).isEqualTo(nextId);
        awaitNodes().until(() -> indexesOf(buckets, "shops").get(0).getReady());
        assertThat(keysOf(kv, query("shops", "Oslo"))).containsExactly("s1");

        buckets.dropIndex(DropIndexRequest.newBuilder()
                .setBucket("shops")
                .setName("by-city")
                .build());
        assertThat(reason(refusal(() -> kv.queryIndex(query("shops", "Oslo").build()))))
                .isEqualTo("INDEX_NOT_FOUND");
    }

    @Test
    void aBusyPartitionIsNamedByItsIndexAndOneOfItsKeys() {
        create(linearizable("busy").addIndexes(BY_CITY));
        write("busy", "ann", user("Oslo", 1));
        write("busy", "ann", user("Oslo", 2));
        kv.queryIndex(query("busy", "Oslo").build());

        assertThat(hot().getGroupsList())
                .filteredOn(group -> group.getBucket().equals("busy"))
                .singleElement()
                .satisfies(group -> {
                    assertThat(group.getIndex()).isEqualTo("by-city");
                    assertThat(group.getExampleKey()).isEqualTo(utf8("ann"));
                    assertThat(group.getOwnersList()).containsExactly("n1");
                    assertThat(List.of(group.getWrites(), group.getQueries())).containsExactly(2L, 1L);
                });
    }

    /** It comes last, since its writes make the samples of busy partitions inexact. */
    @Test
    @Order(Integer.MAX_VALUE)
    @Tag("full")
    void aLargePartitionIsNamedByItsIndexAndOneOfItsKeys() {
        create(linearizable("large").addIndexes(BY_CITY));
        for (int first = 0; first < 1000; first += IN_FLIGHT) {
            MultiWriteRequest.Builder writes = MultiWriteRequest.newBuilder();
            for (int key = first; key < first + IN_FLIGHT; key++) {
                writes.addWritesBuilder()
                        .setPut(put("k" + key, user("Oslo", key)).setBucket("large"));
            }
            kv.withDeadlineAfter(Patience.LIMIT)
                    .multiWrite(writes.build())
                    .forEachRemaining(outcome ->
                            assertThat(outcome.hasError()).as("%s", outcome).isFalse());
        }

        assertThat(hot().getLargeGroupsList()).singleElement().satisfies(group -> {
            assertThat(group.getBucket()).isEqualTo("large");
            assertThat(group.getIndex()).isEqualTo("by-city");
            assertThat(group.getExampleKey().toStringUtf8()).matches("k\\d+");
            assertThat(group.getRecords()).isEqualTo(1000);
        });
    }
}
