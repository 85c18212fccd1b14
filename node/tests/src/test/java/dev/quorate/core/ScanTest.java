package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientScan.Detail;
import dev.quorate.core.operation.ClientScan.ScanAnswer;
import dev.quorate.core.operation.ClientScan.ScannedKey;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.RingEdit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScanTest {
    private final LifecycleWorld world = new LifecycleWorld();
    private final ManualCluster cluster = world.cluster;

    private List<String> fill(String bucket, String prefix, int keys) {
        List<String> names =
                IntStream.range(0, keys).mapToObj(number -> prefix + number).toList();
        names.forEach(key -> ClientCalls.wrote(
                cluster,
                world.a,
                new ClientWrite(
                        bucket,
                        Bytes.utf8(key),
                        Bytes.utf8("of " + key),
                        Bytes.EMPTY,
                        Consistency.DEFAULT,
                        OptionalInt.empty(),
                        OptionalInt.empty(),
                        false,
                        false,
                        Bytes.EMPTY,
                        1,
                        Mode.STRICT)));
        return names;
    }

    private static ClientScan scan(String bucket, String prefix, Detail detail, int pageSize, Bytes token) {
        return new ClientScan(
                bucket,
                Bytes.utf8(prefix),
                detail,
                KeyHash.LOWEST,
                KeyHash.HIGHEST,
                pageSize,
                token,
                Consistency.DEFAULT,
                OptionalInt.empty());
    }

    private Result<ScanAnswer> ask(NodeId node, ClientScan scan) {
        CompletableFuture<Result<ScanAnswer>> done =
                cluster.node(node).core().router().scan(scan, null).toCompletableFuture();
        for (int step = 0; step < 300 && !done.isDone(); step++) {
            cluster.pass(Duration.ofMillis(10));
        }
        assertThat(done).isCompleted();
        return done.join();
    }

    private ScanAnswer page(NodeId node, ClientScan scan) {
        return ask(node, scan).match(answer -> answer, failure -> {
            throw new AssertionError(failure);
        });
    }

    private Failure refusal(ClientScan scan) {
        return ask(world.a, scan).match(answer -> null, failure -> failure);
    }

    /** From two nodes in turn. */
    private List<ScannedKey> all(String bucket, String prefix, Detail detail, int pageSize, Runnable betweenPages) {
        List<ScannedKey> keys = new ArrayList<>();
        Bytes token = Bytes.EMPTY;
        int pages = 0;
        do {
            ScanAnswer page = page(pages++ % 2 == 0 ? world.a : world.d, scan(bucket, prefix, detail, pageSize, token));
            assertThat(page.keys().size()).isLessThanOrEqualTo(pageSize);
            keys.addAll(page.keys());
            token = page.nextPageToken();
            betweenPages.run();
        } while (!token.isEmpty());
        return keys;
    }

    private List<String> names(String bucket, String prefix, int pageSize, Runnable betweenPages) {
        return all(bucket, prefix, Detail.KEY, pageSize, betweenPages).stream()
                .map(key -> key.key().utf8())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1000})
    void givesEachKeyOnceThoughEachOwnerMissedSome(int pageSize) {
        List<String> keys = new ArrayList<>();
        for (NodeId away : List.of(world.b, world.c, world.d)) {
            world.without(away, () -> keys.addAll(fill("", "without " + away + " ", 30)));
        }
        cluster.node(world.b).storage.pagesOf(3);

        assertThat(names("", "", pageSize, () -> {})).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    @Tag("full")
    void isSlowWhileQueuesAreHalfFullUnlessThatLastsOrTimeIsShort() {
        // With 32 slots a page takes two steps, and each is held.
        world.change(RingEdit::split);
        world.change(RingEdit::split);
        fill("", "k", 600);
        assertThat(millisOfAPage(null)).isLessThan(100);

        cluster.nodes().forEach(node -> node.storage.load = 50);
        assertThat(millisOfAPage(null)).isGreaterThanOrEqualTo(200);
        assertThat(millisOfAPage(Duration.ofMillis(40))).isLessThan(40);
        for (int millis = 0; millis < 10_000; ) {
            millis += millisOfAPage(null);
        }
        assertThat(millisOfAPage(null)).as("after ten seconds").isLessThan(100);

        cluster.pass(Duration.ofSeconds(20));
        assertThat(millisOfAPage(null)).as("after a rest").isGreaterThanOrEqualTo(200);
    }

    @Test
    void ofFewRecordsIsHardlySlowerWhileQueuesAreHalfFull() {
        fill("", "k", 20);
        cluster.nodes().forEach(node -> node.storage.load = 50);

        assertThat(millisOfAPage(null)).isLessThan(100);
    }

    private int millisOfAPage(@Nullable Duration timeout) {
        CompletableFuture<Result<ScanAnswer>> page = cluster.node(world.a)
                .core()
                .router()
                .scan(scan("", "", Detail.KEY, 1000, Bytes.EMPTY), timeout)
                .toCompletableFuture();
        int millis = 0;
        do {
            cluster.pass(Duration.ofMillis(5));
            millis += 5;
        } while (!page.isDone());
        assertThat(page).isCompletedWithValueMatching(Result.Answered.class::isInstance);
        return millis;
    }

    @Test
    @Tag("full")
    void manyScansAreAnsweredWhileQueuesAreHalfFull() {
        fill("", "k", 600);
        millisOfAPage(null);
        cluster.nodes().forEach(node -> node.storage.load = 50);

        List<CompletableFuture<Result<ScanAnswer>>> pages = IntStream.range(0, 100)
                .mapToObj(each -> cluster.node(world.a)
                        .core()
                        .router()
                        .scan(scan("", "", Detail.KEY, 1000, Bytes.EMPTY), Duration.ofSeconds(1))
                        .toCompletableFuture())
                .toList();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(pages)
                .allSatisfy(page -> assertThat(page).isCompletedWithValueMatching(Result.Answered.class::isInstance));
    }

    @Test
    void continuesAfterSlotsWereSplit() {
        List<String> keys = fill("", "k", 60);

        assertThat(names("", "", 20, () -> world.change(RingEdit::split))).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void choosesByBucketAndPrefixAndAsksTheOwnersOfANarrowBucket() {
        world.changeBuckets(catalog -> catalog.with(LifecycleWorld.bucket("narrow", 9, 1, 0)));
        List<String> carts = fill("", "cart/", 20);
        fill("", "user/", 20);
        List<String> narrow = fill("narrow", "cart/n", 20);

        assertThat(names("", "cart/", 1000, () -> {})).containsExactlyInAnyOrderElementsOf(carts);
        assertThat(names(null, "cart/", 1000, () -> {}))
                .hasSize(40)
                .containsAll(carts)
                .containsAll(narrow);
    }

    @Test
    void leavesOutWhatHasEndedThoughAnOwnerMissedThat() {
        Bytes context = world.put("v", null);
        world.without(world.b, () -> world.delete(context));
        ClientCalls.wrote(cluster, world.a, world.request("brief", "v", Bytes.EMPTY, Duration.ofSeconds(1), null));
        cluster.pass(Duration.ofSeconds(2));
        cluster.node(world.c).disconnect();

        assertThat(names("", "", 1000, () -> {})).isEmpty();
    }

    @Test
    void theContextOfOneSiblingCoversNoOther() {
        Bytes nothing = ClientCalls.answer(world.get(world.a, 2, null)).contextToken();
        ClientCalls.wrote(cluster, world.a, world.request("k", "first", nothing, null, null));
        ClientCalls.wrote(cluster, world.a, world.request("k", "latest", nothing, null, null));
        assertThat(all("", "", Detail.ALL_VALUES, 10, () -> {}).get(0).siblings())
                .hasSize(2);

        ScannedKey one = all("", "", Detail.LATEST_VALUE, 10, () -> {}).get(0);
        world.delete(one.contextToken());
        assertThat(one.partial()).isTrue();
        assertThat(world.values()).containsExactly("first");
    }

    @Test
    void refusesTheTokenOfAnotherScanOrOfAFormerBucket() {
        fill(LifecycleWorld.SESSIONS, "k", 5);
        Bytes token = page(world.a, scan(LifecycleWorld.SESSIONS, "", Detail.KEY, 1, Bytes.EMPTY))
                .nextPageToken();

        assertThat(refusal(scan(LifecycleWorld.SESSIONS, "k", Detail.KEY, 1, token))
                        .details())
                .containsEntry("field", "page_token");
        assertThat(refusal(scan(LifecycleWorld.SESSIONS, "", Detail.KEY, 1, Bytes.utf8("junk")))
                        .details())
                .containsEntry("field", "page_token");
        world.changeBuckets(
                catalog -> catalog.without(3).with(LifecycleWorld.bucket(LifecycleWorld.SESSIONS, 4, 3, 0)));
        assertThat(refusal(scan(LifecycleWorld.SESSIONS, "", Detail.KEY, 1, token))
                        .details())
                .containsEntry("field", "page_token");
    }

    @Test
    void failsInsteadOfSkippingASlotWithTooFewOwners() {
        cluster.isolate(world.a.number());

        assertThat(refusal(scan("", "", Detail.KEY, 10, Bytes.EMPTY)).kind())
                .isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
    }

    @Test
    @Tag("full")
    void endsThoughTheQueuesOfTheOwnersStayFull() {
        List<String> keys = fill("", "k", 600);
        cluster.nodes().forEach(node -> node.storage.load = 100);

        assertThat(names("", "", 1000, () -> {})).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void isRefusedIfItsTurnWouldComeAfterItsTimeout() {
        fill("", "k", 600);
        cluster.nodes().forEach(node -> node.storage.load = 50);

        List<CompletableFuture<Result<ScanAnswer>>> pages = IntStream.range(0, 100)
                .mapToObj(each -> cluster.node(world.a)
                        .core()
                        .router()
                        .scan(scan("", "", Detail.KEY, 1000, Bytes.EMPTY), Duration.ofMillis(20))
                        .toCompletableFuture())
                .toList();
        cluster.pass(Duration.ofMillis(40));

        assertThat(pages)
                .allMatch(CompletableFuture::isDone)
                .anyMatch(page ->
                        page.join().match(answer -> false, failure -> failure.kind() == Failure.Kind.OVERLOADED));
    }
}
