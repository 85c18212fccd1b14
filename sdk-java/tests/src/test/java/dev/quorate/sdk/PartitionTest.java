package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.sdk.QuorateException.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionTest {
    private static final WriteOptions WRITING = WriteOptions.DEFAULT;

    private FakeCluster cluster;
    private QuorateClient client;
    private Partition<String> room;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(1);
        cluster.buckets.put("messages", 2);
        cluster.grouped.add("messages");
        client = cluster.client();
        room = client.bucket("messages", Codec.utf8()).partition("dev");
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        cluster.close();
    }

    private void fill(int keys) {
        IntStream.range(0, keys)
                .mapToObj(number -> room.putAsync(SortKey.of(number), "v" + number, WRITING))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static List<String> sortKeys(Stream<PartitionEntry<String>> entries) {
        return entries.map(entry -> entry.sortKey().toString()).toList();
    }

    private static Reason reasonOf(CompletableFuture<?> call) {
        return ((QuorateException) call.handle((answer, failure) -> failure).join()).reason();
    }

    @Test
    void putsThatWaitForTheSeparatorKeepTheirOrderAndTheirValues() {
        cluster.buckets.put("later", 3);
        cluster.grouped.add("later");
        cluster.changeRing();
        Partition<byte[]> fresh = client.bucket("later").partition("dev");
        byte[] reused = new byte[1];
        CompletableFuture<?>[] puts = new CompletableFuture<?>[100];
        for (int i = 0; i < puts.length; i++) {
            reused[0] = (byte) i;
            puts[i] = fresh.putAsync(SortKey.of(i % 50), reused, WRITING);
        }
        CompletableFuture.allOf(puts).join();

        assertThat(fresh.query())
                .hasSize(50)
                .allSatisfy(entry -> assertThat(entry.value())
                        .containsExactly((byte) (entry.sortKey().number() + 50)));
    }

    private Bucket<String> bucketOfAClientWithoutRing(CompletableFuture<?> ringArrives) {
        client.close();
        cluster.nodes.forEach(node -> node.tellsTopologyAfter = ringArrives);
        client = cluster.client();
        return client.bucket("messages", Codec.utf8());
    }

    @Test
    void aPutThroughAnotherHandleDoesNotOvertakeThoseThatHaveWaitedForTheRing() {
        CompletableFuture<Boolean> ringArrives = new CompletableFuture<>();
        Bucket<String> messages = bucketOfAClientWithoutRing(ringArrives);
        SortKey key = SortKey.of(1);
        // The callback runs when the ring is known, and the first put has not yet heard of it.
        CompletableFuture<?> second = messages.partition("dev")
                .keyAsync(key)
                .thenCompose(found -> messages.partition("dev").putAsync(key, "second", WRITING));
        CompletableFuture<?> first = messages.partition("dev").putAsync(key, "first", WRITING);
        ringArrives.complete(true);
        CompletableFuture.allOf(first, second).join();

        assertThat(messages.partition("dev").get(1).value()).isEqualTo("second");
    }

    @Test
    void aBlockingPutDoesNotOvertakeOneThatHasWaitedForTheRing() throws Exception {
        CompletableFuture<Boolean> ringArrives = new CompletableFuture<>();
        Partition<String> fresh = bucketOfAClientWithoutRing(ringArrives).partition("dev");
        Thread second = new Thread(() -> fresh.put(1, "second"));
        CompletableFuture<?> secondWaits = fresh.keyAsync(SortKey.of(1)).thenRun(() -> {
            second.start();
            while (second.isAlive() && second.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
        });
        CompletableFuture<?> first = fresh.putAsync(SortKey.of(1), "first", WRITING);
        ringArrives.complete(true);
        CompletableFuture.allOf(first, secondWaits).join();
        second.join();

        assertThat(fresh.get(1).value()).isEqualTo("second");
    }

    @Test
    void theValuesOfPutsThatWaitForTheSeparatorCountAgainstTheBoundOfBytes() {
        CompletableFuture<Boolean> ringArrives = new CompletableFuture<>();
        client.close();
        cluster.nodes.forEach(node -> node.tellsTopologyAfter = ringArrives);
        client = cluster.builder().maxInFlightBytes(10_000).build();
        Partition<byte[]> fresh = client.bucket("messages").partition("dev");

        CompletableFuture<?> first = fresh.putAsync(SortKey.of(1), new byte[9_000], WRITING);
        CompletableFuture<?> second = fresh.putAsync(SortKey.of(2), new byte[9_000], WRITING);
        assertThat(second).isDone();
        assertThat(reasonOf(second)).isEqualTo(Reason.OVERLOADED);
        ringArrives.complete(true);
        first.join();
        assertThat(client.counters().refusedInFlight()).isEqualTo(1);
    }

    @Test
    void callsInTheLineBehindASearchCountAgainstTheBoundOfCalls() {
        CompletableFuture<Boolean> ringArrives = new CompletableFuture<>();
        client.close();
        cluster.nodes.forEach(node -> node.tellsTopologyAfter = ringArrives);
        client = cluster.builder().maxInFlight(3).build();
        Partition<byte[]> fresh = client.bucket("messages").partition("dev");
        // The callback runs when the separator is known, and before the line has moved on.
        CompletableFuture<List<CompletableFuture<byte[]>>> behind = fresh.keyAsync(SortKey.of(0))
                .thenApply(key -> IntStream.range(0, 5)
                        .mapToObj(number -> fresh.keyAsync(SortKey.of(number)))
                        .toList());
        CompletableFuture<?> second = fresh.keyAsync(SortKey.of(0));
        ringArrives.complete(true);
        second.join();

        assertThat(behind.join().subList(0, 2)).allSatisfy(CompletableFuture::join);
        assertThat(behind.join().subList(2, 5)).allMatch(call -> reasonOf(call) == Reason.OVERLOADED);
        assertThat(client.counters().refusedInFlight()).isEqualTo(3);
    }

    @Test
    void aSearchThatFailsGivesItsRoomBack() {
        client.close();
        client = cluster.builder().maxInFlight(1).build();
        for (int i = 0; i < 2; i++) {
            assertThat(reasonOf(client.bucket("missing").partition("dev").keyAsync(SortKey.of(1))))
                    .isEqualTo(Reason.BUCKET_NOT_FOUND);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCountAddsUpItsPagesWhetherTheNodeCountsOrLists(boolean counts) {
        FakeNode node = cluster.nodes.get(0);
        node.counts = counts;
        fill(7);
        PartitionOptions smallPages = PartitionOptions.DEFAULT.withPageSize(3);

        assertThat(room.count(smallPages)).isEqualTo(7);
        assertThat(room.countAsync(smallPages.withStart(SortKey.of(2))).join()).isEqualTo(5);
        assertThat(node.queries).hasSize(5).allMatch(request -> request.getCountOnly() && request.getKeysOnly());
    }

    @Test
    void aCountEndsAtItsLimit() {
        FakeNode node = cluster.nodes.get(0);
        fill(3);

        assertThat(room.count(PartitionOptions.DEFAULT.withLimit(2))).isEqualTo(2);
        assertThat(node.queries).singleElement().matches(request -> !request.getCountOnly());

        node.countedPerKey = 600;
        PartitionOptions many = PartitionOptions.DEFAULT.withPageSize(1).withLimit(1001);
        assertThat(room.count(many)).isEqualTo(1001);
        assertThat(room.countAsync(many).join()).isEqualTo(1001);
        assertThat(node.queries).hasSize(1 + 2 + 2);
    }

    @Test
    void callsWithFuturesCountAndDeleteOverSeveralPages() {
        fill(150);
        room.put("note", "text");

        assertThat(room.countAsync(PartitionOptions.DEFAULT.withPageSize(60)).join())
                .isEqualTo(151);
        assertThat(room.deleteBeforeAsync(SortKey.of("5"), WRITING).join()).isZero();
        assertThat(room.deleteBeforeAsync(SortKey.of(70), WRITING).join()).isEqualTo(70);
        assertThat(room.trimAsync(82, WRITING).join()).isZero();
        assertThat(room.trimAsync(3, WRITING).join()).isEqualTo(78);
        assertThat(sortKeys(room.queryAsync(PartitionOptions.DEFAULT.withLimit(9)).join().stream()))
                .containsExactly("148", "149", "note");
        assertThat(room.clearAsync(WRITING).join()).isEqualTo(3);
    }

    @Test
    void clearingWithAFutureReadsAKeyAgainWhoseEntryLacksSiblings() {
        cluster.plainWrites = false;
        for (int i = 0; i < 3; i++) {
            room.put(SortKey.of(1), Versioned.of("sibling " + i, Context.EMPTY), WRITING);
        }
        assertThat(room.get(1).siblings()).hasSize(3);
        cluster.nodes.forEach(node -> node.siblingsPerAnswer = 1);

        assertThat(room.clearAsync(WRITING).join()).isEqualTo(1);
        assertThat(room.count()).isZero();
    }

    @Test
    void aFutureFailsWithTheCauseItself() {
        assertThat(reasonOf(room.pageAsync(PartitionOptions.DEFAULT, "damaged!")))
                .isEqualTo(Reason.REQUEST_INVALID);
        assertThat(reasonOf(room.clearAsync(WRITING.withIfCurrent(true)))).isEqualTo(Reason.REQUEST_INVALID);
        assertThat(reasonOf(client.bucket("default").partition("dev").clearAsync(WRITING)))
                .isEqualTo(Reason.WRONG_BUCKET_TYPE);
    }

    @Test
    void aLoopAfterOneThatWasLeftBeginsAnew() {
        fill(2);
        PartitionQuery<String> query = room.query();

        assertThat(query.iterator().next().value()).isEqualTo("v0");
        assertThat(sortKeys(query.stream())).containsExactly("0", "1");
    }

    @Test
    void whatWouldWidenADeleteIsRefused() {
        fill(2);

        assertThatThrownBy(() -> room.deleteBefore("")).hasMessageContaining("is empty");
        assertThatThrownBy(() -> room.deleteBefore(-1)).hasMessageContaining("from 0");
        assertThatThrownBy(() -> room.trim(0)).hasMessageContaining("use clear");
        assertThat(room.deleteBefore("5")).isZero();
        assertThat(room.count()).isEqualTo(2);
    }
}
