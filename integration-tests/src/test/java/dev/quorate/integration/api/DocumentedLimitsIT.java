package dev.quorate.integration.api;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static dev.quorate.integration.process.Complaints.assertComplains;
import static dev.quorate.integration.process.Complaints.wireReason;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.google.protobuf.ByteString;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.KvServiceGrpc.KvServiceBlockingStub;
import dev.quorate.proto.kv.v1.MultiGetRequest;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.TransactGetRequest;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.testing.Patience;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Requests at the limits of docs/reference/limits.md and one beyond, by plain gRPC, since the SDKs would split or refuse them. The numbers are the manual's. */
@ExtendWith(NodeLogs.class)
final class DocumentedLimitsIT {
    private static final int RECORD_BYTES = 10 << 10;
    private static final int MESSAGE_BYTES = 4 << 20;
    private static final int PAGE_BYTES = 1 << 20;
    private static final String DEFAULT_SIZES = "{dir: %s, reserve: 16MiB, reservePercent: 0}";

    @TempDir
    private static Path folder;

    private static Cluster cluster;
    private static ManagedChannel channel;

    @BeforeAll
    static void start() throws IOException {
        cluster = Cluster.start(
                folder,
                ClusterPlan.of(3, Trial.SEED)
                        .inThisJvm()
                        .withSettings("replication: {maxTimeout: 5m}\n")
                        .withStorage(Path.of("data"), DEFAULT_SIZES));
        channel = channelTo(cluster);
        cluster.createBucket("registers", "--type=linearizable");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void noNodeHasMetADefect() {
        for (ClusterNode node : cluster.nodes()) {
            assertThat(node.logText()).as("log of %s", node.id()).doesNotContain("ERROR", "\tat ");
        }
    }

    @Test
    void aKeyHoldsAllItsSiblingsAtTheLargestSize() throws Exception {
        cluster.createBucket("siblings", "--blind-writes=sibling");
        ByteString key = padded(0, 2048);
        for (int sibling = 0; sibling < 32; sibling++) {
            kv().put(put("siblings", key, padded(sibling, RECORD_BYTES - 2048)).build());
        }

        assertThat(wireReason(
                        () -> kv().put(put("siblings", key, text("one more")).build())))
                .isEqualTo("TOO_MANY_SIBLINGS");
        assertThat(get(kv(), "siblings", key).getSiblingsCount()).isEqualTo(32);
    }

    @Test
    void siblingsOfTheLargestSettingFillOneAnswer(@TempDir Path own) throws Exception {
        ClusterPlan plan = ClusterPlan.of(1, Trial.SEED)
                .inThisJvm()
                .withSettings("replication: {maxRecord: 1MiB}\n")
                .withStorage(Path.of("data"), DEFAULT_SIZES);
        try (Cluster large = Cluster.start(own, plan)) {
            large.createBucket("siblings", "--blind-writes=sibling");
            KvServiceBlockingStub kv = kv(channelTo(large));
            ByteString key = text("k");
            assertThat(wireReason(() ->
                            kv.put(put("siblings", key, padded(0, 1 << 20)).build())))
                    .isEqualTo("VALUE_TOO_LARGE");
            for (int sibling = 0; sibling < 3; sibling++) {
                kv.put(put("siblings", key, padded(sibling, (1 << 20) - 1)).build());
            }

            assertThat(wireReason(() -> kv.put(
                            put("siblings", key, padded(3, (1 << 20) - 1)).build())))
                    .isEqualTo("TOO_MANY_SIBLINGS");
            assertThat(get(kv, "siblings", key).getSiblingsCount()).isEqualTo(3);
        }
    }

    @Test
    void aSetHoldsAllItsItemsWithAllItsBytes() throws Exception {
        cluster.createBucket("sets", "--type=set");
        List<ByteString> items = IntStream.range(0, 1000)
                .mapToObj(item -> padded(item, ((320 << 10) + item) / 1000))
                .toList();
        kv().updateSet(add("full", items).build());

        assertThat(get(kv(), "sets", text("full")).getSiblingsCount()).isEqualTo(1000);
        assertThat(wireReason(
                        () -> kv().updateSet(add("full", List.of(text("x"))).build())))
                .isEqualTo("TOO_MANY_SIBLINGS");
        UpdateSetRequest longer = add("full", List.of(items.get(0).concat(text("x"))))
                .addRemove(items.get(0))
                .build();
        assertThat(wireReason(() -> kv().updateSet(longer))).isEqualTo("TOO_MANY_SIBLINGS");

        kv().updateSet(add("one", List.of(padded(0, RECORD_BYTES - 3))).build());
        assertThat(wireReason(() -> kv().updateSet(
                                add("one", List.of(padded(0, RECORD_BYTES - 2))).build())))
                .isEqualTo("VALUE_TOO_LARGE");
    }

    /** Concurrent writes can make such keys. */
    @Test
    void keysBeyondTheseLimitsAreRestoredAndCopiedWhole() {
        cluster.createBucket("crowds", "--type=set");
        cluster.createBucket("rivals", "--blind-writes=sibling");
        cluster.createBucket("crowds-copied", "--type=set");
        cluster.createBucket("rivals-copied");
        WriteOptions oversize = WriteOptions.newBuilder().setAllowOversize(true).build();
        for (int part = 0; part < 3; part++) {
            List<ByteString> items = IntStream.range(800 * part, 800 * part + 800)
                    .mapToObj(item -> padded(item, 400))
                    .toList();
            kv().updateSet(add("k", items)
                    .setBucket("crowds")
                    .setOptions(oversize)
                    .build());
        }
        for (int sibling = 0; sibling < 70; sibling++) {
            kv().put(put("rivals", text("k"), padded(sibling, 10_000))
                    .setOptions(oversize)
                    .build());
        }

        Map.of("crowds", 2400, "rivals", 70).forEach((bucket, values) -> {
            String backup = folder.resolve(bucket).toString();
            assertSucceeds("backup", "create", backup, "--bucket", bucket);
            assertSucceeds("backup", "restore", backup, "--bucket", bucket, "--as", bucket + "-restored");
            assertSucceeds("bucket", "copy", bucket, bucket + "-copied");
            for (String target : List.of(bucket + "-restored", bucket + "-copied")) {
                assertThat(get(kv(), target, text("k")).getSiblingsCount()).isEqualTo(values);
            }
        });
    }

    private static void assertSucceeds(String... arguments) {
        var ended = cluster.kvctl(arguments);
        assertThat(ended.exitCode()).as(ended.said()).isZero();
    }

    @Test
    void anIncrementReachesBothEndsOfSixtyFourBits() throws Exception {
        for (long end : new long[] {Long.MAX_VALUE, Long.MIN_VALUE}) {
            IncrementRequest.Builder increment =
                    IncrementRequest.newBuilder().setBucket("registers").setKey(text("to " + end));

            assertThat(kv().increment(increment.setAmount(end).build()).getValue())
                    .isEqualTo(end);
            assertThat(wireReason(() ->
                            kv().increment(increment.setAmount(Long.signum(end)).build())))
                    .isEqualTo("REQUEST_INVALID");
        }
    }

    @Test
    void aValueLivesForTenYears() throws Exception {
        long seconds = TimeUnit.DAYS.toSeconds(3650);
        for (String bucket : List.of("default", "registers")) {
            PutRequest.Builder put = put(bucket, text("lasting"), text("v"));
            put.getOptionsBuilder().getExpireAfterBuilder().setSeconds(seconds);
            kv().put(put.build());

            GetResponse read = get(kv(), bucket, text("lasting"));
            assertThat(read.getSiblings(0).getExpireTime().getSeconds()
                            - Instant.now().getEpochSecond())
                    .isCloseTo(seconds, within(TimeUnit.HOURS.toSeconds(1)));
            put.getOptionsBuilder().getExpireAfterBuilder().setSeconds(seconds + 1);
            assertThat(wireReason(() -> kv().put(put.build()))).isEqualTo("REQUEST_INVALID");
        }
    }

    @Test
    void aCallCarriesTheLongestRequestIdAndMuchMetadata() throws Exception {
        Metadata baggage = new Metadata();
        // gRPC's own headers count too.
        baggage.put(Metadata.Key.of("baggage", Metadata.ASCII_STRING_MARSHALLER), "b".repeat((8 << 10) - 600));
        PutRequest.Builder put = put("default", text("named"), text("v"));
        put.getOptionsBuilder().setRequestId(padded(0, 64));

        kv().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(baggage))
                .put(put.build());

        put.getOptionsBuilder().setRequestId(padded(0, 65));
        assertThat(wireReason(() -> kv().put(put.build()))).isEqualTo("REQUEST_INVALID");
    }

    @Test
    void aThousandWritesFillAMessageAndComeBackInCallsAndPages() throws Exception {
        cluster.createBucket("pages", "--type=latest", "--separator=/");
        MultiWriteRequest.Builder writes = MultiWriteRequest.newBuilder();
        MultiGetRequest.Builder gets = MultiGetRequest.newBuilder().setBucket("pages");
        for (int number = 0; number < 1000; number++) {
            ByteString key = text("group/").concat(padded(number, 4));
            writes.addWritesBuilder().setPut(put("pages", key, padded(number, 4164)));
            gets.addKeys(key);
        }
        PutRequest.Builder last = writes.getWritesBuilder(999).getPutBuilder();
        last.setValue(padded(999, 4164 + MESSAGE_BYTES - writes.build().getSerializedSize()));
        assertThat(writes.build().getSerializedSize()).isEqualTo(MESSAGE_BYTES);

        assertThat(kv().multiWrite(writes.build())).toIterable().hasSize(1000).allMatch(outcome -> outcome.hasPut());
        assertThat(kv().multiGet(gets.build()))
                .toIterable()
                .hasSize(1000)
                .allMatch(outcome -> outcome.getResponse().getSiblingsCount() == 1);
        assertPages(scan("pages", false), 4);
        assertPages(query("pages", false), 4);
        assertPages(scan("pages", true), 1);
        assertPages(query("pages", true), 1);

        last.setValue(last.getValue().concat(text("x")));
        assertThatThrownBy(() -> kv().multiWrite(writes.build()).next()).hasMessageContaining("4194304");
        MultiWriteRequest tooMany = MultiWriteRequest.newBuilder()
                .addAllWrites(Collections.nCopies(
                        1001,
                        MultiWriteRequest.Write.newBuilder()
                                .setPut(put("pages", text("group/more"), text("v")))
                                .build()))
                .build();
        assertThatThrownBy(() -> kv().multiWrite(tooMany).next()).hasMessageContaining("1000");
        assertThatThrownBy(() ->
                        kv().multiGet(gets.addKeys(text("group/more")).build()).next())
                .hasMessageContaining("1000");
    }

    @Test
    void aTransactionHasAllItsKeysWithAllItsBytes() {
        TransactWriteRequest.Builder write = TransactWriteRequest.newBuilder();
        TransactGetRequest.Builder read = TransactGetRequest.newBuilder();
        for (int number = 0; number < 1024; number++) {
            ByteString key = padded(number, 256);
            write.addActionsBuilder().setBucket("registers").setKey(key).setPut(text("v"));
            read.addItemsBuilder().setBucket("registers").setKey(key);
        }

        assertThat(kv().transactWrite(write.build()).getResultsCount()).isEqualTo(1024);
        assertThat(kv().transactGet(read.build()).getResponsesList())
                .hasSize(1024)
                .allMatch(response -> response.getSiblingsCount() == 1);
    }

    @Test
    void aMessageOfAPipelineHasAllItsOperations() throws Exception {
        assertThat(outcomesOfOneMessage(1024).get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .hasSize(1024)
                .allMatch(PipelineResponse.Outcome::hasGet);
        assertThatThrownBy(() -> outcomesOfOneMessage(1025).get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .hasMessageContaining("1024");
    }

    @Test
    void aBucketHasTheLongestName() {
        String name = "Az09._-" + "n".repeat(57);
        cluster.createBucket(name);

        kv().put(put(name, text("k"), text("v")).build());
        assertComplains(cluster.kvctl("bucket", "create", name + "n"), 2, "1 to 64");
    }

    /** With the smallest commit log, which must hold the whole ring. */
    @Test
    void theMostBytesOfRightsOutlastARestartAndReachANewNode(@TempDir Path own) throws Exception {
        try (Cluster secured = Cluster.start(own, ClusterPlan.of(1, Trial.SEED).inThisJvm())) {
            int bucketBytes = 64;
            int users = (1536 << 10) / (64 * (bucketBytes + 256));
            for (int user = 0; user < users; user++) {
                secured.administer(addUser(user));
            }
            assertComplains(secured.kvctl(addUser(users)), 6, "at most 1572864 bytes");
            secured.administer("user", "token", "user0");

            secured.node(1).stop();
            secured.node(1).start();
            secured.awaitReady();
            ClusterNode newcomer = secured.join(1);

            sparingly("the new node has the users").until(() -> newcomer.users().contains("user" + (users - 1)));
            secured.administer("snapshot", "create", "rights");
        }
    }

    private static String[] addUser(int number) {
        Stream<String> rights = IntStream.range(0, 64)
                .mapToObj(right ->
                        "--read=" + "b".repeat(64) + "/" + padded(right, 256).toStringUtf8());
        return Stream.concat(Stream.of("user", "add", "user" + number), rights).toArray(String[]::new);
    }

    /** A page may end early, after 200 ms. */
    private static void assertPages(List<List<ScanResponse.Entry>> pages, int fewest) {
        assertThat(pages)
                .hasSizeGreaterThanOrEqualTo(fewest)
                .allSatisfy(page -> assertThat(page.stream()
                                .flatMap(entry -> entry.getSiblingsList().stream())
                                .mapToInt(sibling -> sibling.getValue().size())
                                .sum())
                        .isLessThanOrEqualTo(PAGE_BYTES + RECORD_BYTES));
        assertThat(pages.stream().flatMap(List::stream).map(ScanResponse.Entry::getKey))
                .hasSize(1000)
                .doesNotHaveDuplicates();
    }

    private static List<List<ScanResponse.Entry>> scan(String bucket, boolean keysOnly) {
        ScanRequest.Builder request = ScanRequest.newBuilder()
                .setBucket(bucket)
                .setKeysOnly(keysOnly)
                .setKnowsGroups(true)
                .setPageSize(1000);
        List<List<ScanResponse.Entry>> pages = new ArrayList<>();
        do {
            ScanResponse page = kv().scan(request.build());
            pages.add(page.getEntriesList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return pages;
    }

    private static List<List<ScanResponse.Entry>> query(String bucket, boolean keysOnly) {
        QueryRequest.Builder request = QueryRequest.newBuilder()
                .setBucket(bucket)
                .setPrefix(text("group/"))
                .setKeysOnly(keysOnly)
                .setLimit(1000);
        List<List<ScanResponse.Entry>> pages = new ArrayList<>();
        do {
            var page = kv().query(request.build());
            pages.add(page.getEntriesList());
            request.setAfter(page.getResumeAfter());
        } while (!request.getAfter().isEmpty());
        return pages;
    }

    private static CompletableFuture<List<PipelineResponse.Outcome>> outcomesOfOneMessage(int operations) {
        List<PipelineResponse.Outcome> outcomes = new ArrayList<>();
        CompletableFuture<List<PipelineResponse.Outcome>> ended = new CompletableFuture<>();
        StreamObserver<PipelineRequest> stream = KvServiceGrpc.newStub(channel).pipeline(new StreamObserver<>() {
            @Override
            public void onNext(PipelineResponse response) {
                outcomes.addAll(response.getOutcomesList());
            }

            @Override
            public void onError(Throwable failure) {
                ended.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                ended.complete(outcomes);
            }
        });
        PipelineRequest.Builder message = PipelineRequest.newBuilder();
        for (int id = 0; id < operations; id++) {
            message.addOperationsBuilder()
                    .setId(id)
                    .setGet(GetRequest.newBuilder().setKey(padded(id, 2048)))
                    .getTimeoutBuilder()
                    .setSeconds(Patience.LIMIT.toSeconds());
        }
        stream.onNext(message.build());
        stream.onCompleted();
        return ended;
    }

    /** The node's own, which the cluster closes. */
    private static ManagedChannel channelTo(Cluster target) {
        return target.node(1).askClientPort(shared -> shared);
    }

    private static KvServiceBlockingStub kv() {
        return kv(channel);
    }

    private static KvServiceBlockingStub kv(ManagedChannel to) {
        return KvServiceGrpc.newBlockingStub(to).withDeadlineAfter(Patience.LIMIT);
    }

    private static GetResponse get(KvServiceBlockingStub kv, String bucket, ByteString key) {
        return kv.get(GetRequest.newBuilder().setBucket(bucket).setKey(key).build());
    }

    private static PutRequest.Builder put(String bucket, ByteString key, ByteString value) {
        return PutRequest.newBuilder().setBucket(bucket).setKey(key).setValue(value);
    }

    private static UpdateSetRequest.Builder add(String key, List<ByteString> items) {
        return UpdateSetRequest.newBuilder().setBucket("sets").setKey(text(key)).addAllAdd(items);
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** The number with leading zeros. */
    private static ByteString padded(int number, int bytes) {
        String digits = Integer.toString(number);
        return text("0".repeat(bytes - digits.length()) + digits);
    }
}
