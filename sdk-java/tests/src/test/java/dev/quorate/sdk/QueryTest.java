package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.inBackground;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.QuorateException.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class QueryTest {
    private static final List<String> KEYS =
            IntStream.range(0, 10).mapToObj(i -> "chat/" + i).toList();
    private static final QueryOptions SMALL_PAGES = QueryOptions.DEFAULT.withPageSize(3);

    private FakeCluster cluster;
    private QuorateClient client;
    private Bucket<String> bucket;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(3);
        cluster.buckets.put("messages", 2);
        cluster.grouped.add("messages");
        client = cluster.client();
        bucket = client.bucket("messages", Codec.utf8());
        bucket.multiPut(KEYS.stream().collect(Collectors.toMap(key -> key, key -> "value of " + key)));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        cluster.close();
    }

    private static List<String> keys(Iterable<? extends ScanEntry<?>> entries) {
        List<String> keys = new ArrayList<>();
        entries.forEach(entry -> keys.add(entry.key()));
        return keys;
    }

    private List<QueryRequest> requests() {
        return cluster.nodes.stream().flatMap(node -> node.queries.stream()).toList();
    }

    @Test
    void givesSinglePagesWithoutBlocking() {
        Query<String> query = bucket.query("chat/");

        assertThat(keys(query.nextPageAsync(4, null).join())).isEqualTo(KEYS.subList(0, 4));
        assertThat(query.isComplete()).isFalse();
        assertThat(keys(query.nextPageAsync(100, null).join())).isEqualTo(KEYS.subList(4, 10));
        assertThat(query.isComplete()).isTrue();
        assertThat(query.nextPageAsync(100, null).join()).isEmpty();
        assertThat(requests()).extracting(QueryRequest::getLimit).containsExactlyInAnyOrder(4, 100);
    }

    @Test
    void anotherLoopContinuesAfterABreakAndIsEmptyWithOneWarningAfterTheEnd() {
        Logger log = (Logger) LoggerFactory.getLogger(QuorateClient.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try {
            Query<String> query = bucket.query("chat/", SMALL_PAGES);
            assertThat(query.iterator().next().key()).isEqualTo("chat/0");
            assertThat(keys(query)).isEqualTo(KEYS.subList(1, KEYS.size()));
            Scan<String> scan = bucket.scan();
            assertThat(keys(scan)).hasSameSizeAs(KEYS);
            assertThat(lines.list).noneMatch(line -> line.getMessage().contains("has ended"));

            assertThat(List.of(keys(query), keys(query), keys(scan))).allMatch(List::isEmpty);
            assertThat(lines.list)
                    .extracting(line -> line.getMessage().split(",", -1)[0])
                    .containsOnlyOnce("this query has ended", "this scan has ended");
        } finally {
            log.detachAppender(lines);
        }
    }

    @Test
    void readsAPageOnlyWhenItIsNeededAndNoMoreKeysThanTheLimitLeaves() {
        Iterator<ScanEntry<String>> entries =
                bucket.query("chat/", SMALL_PAGES.withLimit(4)).iterator();
        assertThat(requests()).isEmpty();
        IntStream.range(0, 3)
                .forEach(i -> assertThat(entries.next().versioned().value()).isEqualTo("value of chat/" + i));
        assertThat(requests()).hasSize(1);

        assertThat(entries.next().key()).isEqualTo("chat/3");
        assertThat(entries.hasNext()).isFalse();
        assertThat(requests()).extracting(QueryRequest::getLimit).containsExactlyInAnyOrder(3, 1);
    }

    @Test
    void goesOnAfterEmptyPagesWithAndWithoutBlocking() {
        bucket.multiDelete(KEYS.subList(1, 9));
        QueryOptions backwards = SMALL_PAGES.withReverse(true).withLimit(5);

        assertThat(keys(bucket.query("chat/", backwards))).containsExactly("chat/9", "chat/0");
        assertThat(keys(bucket.queryAsync("chat/", backwards).join())).containsExactly("chat/9", "chat/0");
    }

    @Test
    void sendsItsOptions() {
        QueryOptions options = QueryOptions.DEFAULT
                .withStart("chat/2")
                .withEnd("chat/x")
                .withAfter("chat/8")
                .withKeysOnly(true)
                .withConsistency(Consistency.LOCAL_QUORUM)
                .withR(1);

        assertThat(bucket.query("chat/", options).stream().toList())
                .singleElement()
                .satisfies(entry -> assertThatThrownBy(entry::versioned).hasMessageContaining("keysOnly"));
        assertThat(requests()).singleElement().satisfies(request -> {
            assertThat(List.of(request.getStart(), request.getEnd(), request.getAfter()))
                    .map(ByteString::toStringUtf8)
                    .containsExactly("chat/2", "chat/x", "chat/8");
            assertThat(request.getKeysOnly()).isTrue();
            assertThat(request.getOptions().getR()).isEqualTo(1);
            assertThat(request.getOptions().getConsistency().name()).isEqualTo("CONSISTENCY_LOCAL_QUORUM");
        });
    }

    @Test
    void keysAndQueriesGoToTheOwnerOfTheGroupOnceABucketIsCreatedAgainWithASeparator() {
        cluster.bucketReplicas = 1;
        Bucket<String> later = client.bucket("later", Codec.utf8());
        cluster.buckets.put("later", 3);
        later.put("chat/1", "v");
        cluster.buckets.put("later", 4);
        cluster.grouped.add("later");
        cluster.changeRing();

        cluster.time.passes().untilAsserted(() -> {
            for (int group = 0; group < 10; group++) {
                FakeNode owner = cluster.owner("later", group + "/");
                assertThat(later.get(group + "/any/key").report().coordinator()).isEqualTo(owner.id);
                int before = owner.queries.size();
                assertThat(keys(later.query(group + "/any"))).isEmpty();
                assertThat(owner.queries).hasSize(before + 1);
            }
        });
    }

    @Test
    void theFirstQueryOfABucketThatTheClientDoesNotKnowGoesToTheOwner() {
        cluster.bucketReplicas = 1;
        for (int id = 3; id < 9; id++) {
            String name = "new" + id;
            cluster.grouped.add(name);
            cluster.buckets.put(name, id);
            cluster.epoch++;

            assertThat(keys(client.bucket(name).query("chat/"))).isEmpty();
            assertThat(cluster.owner(name, "chat/").queries)
                    .anyMatch(request -> request.getBucket().equals(name));
        }
    }

    @Test
    void deletingARangeRemovesTheSiblingsThatPlainDeletesLeave() {
        cluster.plainWrites = false;
        try (QuorateClient other = cluster.client()) {
            other.bucket("messages", Codec.utf8()).multiPut(Map.of("chat/3", "another", "chat/4", "another"));
        }

        assertThat(bucket.multiDelete(List.of("chat/2", "chat/3")).values()).allMatch(Outcome::isOk);
        assertThat(keys(bucket.query("chat/"))).contains("chat/3").doesNotContain("chat/2");
        assertThat(bucket.deleteRange("chat/", SMALL_PAGES.withKeysOnly(true).withLimit(7)))
                .isEqualTo(7);
        assertThat(keys(bucket.query("chat/"))).containsExactly("chat/8", "chat/9");
        assertThat(requests()).noneMatch(QueryRequest::getKeysOnly);
    }

    @Test
    void deletingARangeReadsAKeyAgainWhoseEntryLacksSiblings() {
        cluster.plainWrites = false;
        for (int i = 0; i < 3; i++) {
            bucket.put("chat/0", Versioned.of("sibling " + i, Context.EMPTY));
        }
        assertThat(bucket.get("chat/0").siblings()).hasSize(4);
        cluster.nodes.forEach(node -> node.siblingsPerAnswer = 1);

        assertThat(bucket.deleteRange("chat/")).isEqualTo(10);
        assertThat(keys(bucket.query("chat/"))).isEmpty();
    }

    @Test
    void deletingARangeRefusesAConditionAndDeletesNothing() {
        WriteOptions conditional = WriteOptions.DEFAULT.withIfCurrent(true);

        assertThatThrownBy(() -> bucket.deleteRange(Bucket.utf8("chat/"), SMALL_PAGES, conditional))
                .hasMessageContaining("omit ifAbsent and ifCurrent");
        assertThat(keys(bucket.query("chat/"))).isEqualTo(KEYS);
    }

    @Test
    void asksAnotherOwnerForAPageThatOneRefusesOrDoesNotAnswer() {
        AtomicInteger pages = new AtomicInteger();
        cluster.nodes.forEach(node ->
                node.reaction = request -> switch (request.kind().equals("query") ? pages.incrementAndGet() : 0) {
                    case 2 -> FakeNode.refuse(Code.UNAVAILABLE, "QUORUM_NOT_MET");
                    case 4 -> new Reaction.Silence();
                    default -> new Reaction.Serve();
                });
        try (QuorateClient impatient = cluster.client(cluster.builder().attemptTimeout(Duration.ofMillis(50)))) {
            Bucket<byte[]> messages = impatient.bucket("messages");
            messages.get("chat/0");
            cluster.nodes.forEach(new ClientProbe(impatient)::awaitGreeting);
            CompletableFuture<List<String>> found = inBackground(() -> keys(messages.query("chat/", SMALL_PAGES)));
            await().until(() -> pages.get() == 4);
            cluster.time.assertHappensAfter(
                    Duration.ofMillis(50), () -> impatient.counters().retries() == 2);

            assertThat(found.join()).isEqualTo(KEYS);
        }
    }

    @Test
    void isHedgedAtAnotherOwnerAsSoonAsItsNodeIsLate() {
        AtomicInteger pages = new AtomicInteger();
        try (QuorateClient patient =
                cluster.builder().attemptTimeout(Duration.ofSeconds(30)).build()) {
            Bucket<byte[]> messages = patient.bucket("messages");
            messages.get("chat/0");
            cluster.nodes.forEach(new ClientProbe(patient)::awaitPong);
            cluster.nodes.forEach(FakeNode::withholdPongs);
            cluster.nodes.forEach(node -> node.reaction =
                    request -> pages.incrementAndGet() > 1 ? new Reaction.Serve() : new Reaction.Silence());

            CompletableFuture<List<String>> found = inBackground(() -> keys(messages.query("chat/")));
            await().until(() -> pages.get() == 1);

            // The next ping leaves after 100 ms.
            cluster.time.assertHappensAfter(
                    Duration.ofMillis(125), () -> patient.counters().retries() == 1);

            assertThat(found.join()).isEqualTo(KEYS);
        }
    }

    @Test
    void keepsItsPositionWhenAPageFails() {
        AtomicInteger pages = new AtomicInteger();
        cluster.nodes.forEach(node -> node.reaction = request ->
                pages.incrementAndGet() == 2 ? FakeNode.refuse(Code.INTERNAL, "INTERNAL") : new Reaction.Serve());
        Query<String> query = bucket.query("chat/", SMALL_PAGES.withLimit(7));
        List<String> found = new ArrayList<>();

        assertThatThrownBy(() -> query.forEach(entry -> found.add(entry.key()))).hasMessageContaining("INTERNAL");
        query.forEach(entry -> found.add(entry.key()));

        assertThat(found).isEqualTo(KEYS.subList(0, 7));
    }

    @Test
    void theListenerHearsEachPageAsAGetOfThePrefix() {
        List<RequestListener.Request> heard = new CopyOnWriteArrayList<>();
        RequestListener listener = new RequestListener() {
            @Override
            public void completed(Request request, Duration latency, int attempts, @Nullable QuorateException failure) {
                heard.add(request);
            }
        };
        try (QuorateClient observed = cluster.builder().listener(listener).build()) {
            assertThat(keys(observed.bucket("messages").query("chat/", SMALL_PAGES)))
                    .isEqualTo(KEYS);
        }
        assertThat(heard)
                .hasSize(4)
                .containsOnly(new RequestListener.Request(RequestListener.Operation.GET, "messages", "chat/"));
    }

    @Test
    void aMergedBucketGivesItsViews() {
        MergedBucket<Map<String, String>> maps = client.bucket("messages", MergedType.map());
        maps.update("maps/1", old -> Map.of("city", "Oslo"));

        assertThat(maps.query("maps/", QueryOptions.DEFAULT))
                .containsExactly(Map.entry("maps/1", Map.of("city", "Oslo")));
    }

    @Test
    void aScanOfABucketWithASeparatorResumesAfterEveryKey() {
        IntStream.range(0, 10).forEach(i -> bucket.put(i % 3 + "/" + i, "v"));
        List<String> all = keys(bucket.scan());
        Scan<String> scan = bucket.scan();
        Iterator<ScanEntry<String>> entries = scan.iterator();
        for (int given = 1; given <= all.size(); given++) {
            entries.next();
            assertThat(keys(bucket.scan(ScanOptions.DEFAULT.withResumeAfter(scan.token()))))
                    .isEqualTo(all.subList(given, all.size()));
        }
        assertThat(cluster.nodes.stream().flatMap(node -> node.scans.stream()))
                .isNotEmpty()
                .allMatch(request -> request.getKnowsGroups());
    }

    @Test
    void aCallThatIsUnknownOnTheWayIsNotRepeated() {
        cluster.nodes.forEach(node -> node.knowsQueries = false);
        assertThatThrownBy(() -> keys(bucket.query("chat/")))
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(Reason.NOT_BUILT))
                .hasMessageContaining("does not know this call");
    }

    @Test
    void wrongOptionsAreRefusedByNameAndNothingIsSent() {
        assertThatThrownBy(() -> SMALL_PAGES.withLimit(0)).hasMessage("limit is 0, below 1");
        assertThatThrownBy(() -> SMALL_PAGES.withEnd("")).hasMessageStartingWith("end is empty");
        assertThatThrownBy(() -> SMALL_PAGES.withPageSize(0)).hasMessage("pageSize is 0, not 1 to 1000");
        assertThatThrownBy(() -> bucket.queryAsync("chat/", SMALL_PAGES)).hasMessageContaining("use withLimit");
        assertThatThrownBy(() -> keys(bucket.query("chat/", SMALL_PAGES.withEnd(new byte[70_000]))))
                .hasMessageContaining("the end has 70000 bytes");
        assertThat(requests()).isEmpty();
    }
}
