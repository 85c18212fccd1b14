package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientScan.ScanAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerReply.PageScanned;
import dev.quorate.core.peer.PeerReply.RangeAnswer;
import dev.quorate.core.peer.PeerReply.Refusal;
import dev.quorate.core.peer.PeerReply.Refused;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerRequest.ScanRange;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.simulation.world.SimMessage;
import dev.quorate.simulation.world.TestStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Orders of events for scans that ask each owner once for all its slots (Q13), and the requests that they take. */
class ScanTracesTest {
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId SECOND = new NodeId(2);
    private static final String SCANNED = "scanned";
    private static final int SCANNED_ID = 3;
    private static final String LARGE = "ab".repeat(4_500);
    private static final Duration MOMENT = Duration.ofMillis(10);

    private ManualCluster cluster;
    private final Map<NodeId, Integer> requests = new TreeMap<>();

    private void start(int nodes, int log2Slots) {
        start(nodes, log2Slots, Feature.LATEST_LEVEL, false);
    }

    private void start(int nodes, int log2Slots, int level, boolean linearizable) {
        cluster = new ManualCluster(
                RingState.of(SlotAllocator.initial(CoreNode.members(nodes), 3, log2Slots), List.of(), level));
        Bucket plain = new Bucket(
                SCANNED,
                SCANNED_ID,
                3,
                2,
                2,
                Bucket.BlindWrites.OVERWRITE_SEEN,
                Mode.STRICT,
                Mode.STRICT,
                Bucket.Repair.ASYNC,
                Bytes.EMPTY);
        Bucket scanned = linearizable ? plain.withType(BucketType.LINEARIZABLE, 1) : plain;
        BucketCatalog present = cluster.committedRing()
                .buckets()
                .or(cluster.node(FIRST).core().shard().replica().keyspace().buckets());
        cluster.commit(edit -> edit.buckets(present.with(scanned)));
        cluster.allAdoptTheRing();
        countRequestsAndHold(message -> false);
    }

    /** Hints wait too, so an owner that misses a write stays behind. */
    private void countRequestsAndHold(Predicate<SimMessage> others) {
        cluster.hold(message -> {
            if (message.isRequest() && message.request() instanceof PeerRequest.ScanSlots) {
                requests.merge(message.to(), 1, Integer::sum);
            }
            return message.request() instanceof PeerRequest.AskHintCredits || others.test(message);
        });
    }

    private static List<String> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
    }

    /** @param value null deletes */
    private List<String> write(String bucket, List<String> keys, @Nullable String value) {
        for (String key : keys) {
            ClientCalls.wrote(
                    cluster,
                    FIRST,
                    new ClientWrite(
                            bucket,
                            Bytes.utf8(key),
                            value == null ? null : Bytes.utf8(value),
                            Bytes.EMPTY,
                            Consistency.DEFAULT,
                            OptionalInt.empty(),
                            OptionalInt.empty(),
                            false,
                            false,
                            Bytes.EMPTY,
                            1,
                            Mode.STRICT));
        }
        return keys;
    }

    private List<String> scan(String bucket, String prefix) {
        List<String> keys = new ArrayList<>();
        Bytes token = Bytes.EMPTY;
        do {
            ClientScan scan = new ClientScan(
                    bucket,
                    Bytes.utf8(prefix),
                    ClientScan.Detail.ALL_VALUES,
                    KeyHash.LOWEST,
                    KeyHash.HIGHEST,
                    0,
                    token,
                    Consistency.DEFAULT,
                    OptionalInt.empty());
            CompletableFuture<Result<ScanAnswer>> asked =
                    cluster.node(FIRST).core().router().scan(scan, null).toCompletableFuture();
            for (int step = 0; step < 300 && !asked.isDone(); step++) {
                cluster.pass(MOMENT);
            }
            assertThat(asked).isCompletedWithValueMatching(Result.Answered.class::isInstance);
            ScanAnswer page = ((Result.Answered<ScanAnswer>) asked.join()).answer();
            page.keys().forEach(key -> keys.add(key.key().utf8()));
            token = page.nextPageToken();
        } while (!token.isEmpty());
        return keys;
    }

    private long count(String counter) {
        return cluster.nodes().stream().mapToLong(node -> node.count(counter)).sum();
    }

    private ScanRange slot(int slot) {
        RingState ring = cluster.committedRing();
        HashRange hashes = HashRange.ofSlot(slot, ring.table().log2Slots());
        return new ScanRange(hashes.first(), hashes.last(), ring.rowEpoch(slot));
    }

    /** The list receives the answers of the second node when they come. */
    private List<RangeAnswer> ask(ScanRange... ranges) {
        List<RangeAnswer> answers = new ArrayList<>();
        cluster.node(SECOND)
                .core()
                .router()
                .onPeerRequest(
                        FIRST,
                        new PeerRequest.ScanSlots(List.of(ranges), SCANNED_ID, Bytes.EMPTY, false, 1000, 0),
                        Duration.ofSeconds(2),
                        reply -> answers.addAll(((PeerReply.SlotsScanned) reply).ranges()));
        cluster.pass(MOMENT);
        return answers;
    }

    private void split() {
        cluster.commit(RingEdit::split);
        cluster.allAdoptTheRing();
    }

    @Test
    @Tag("full")
    void aSmallBucketAmong30NodesTakesAtMostFourRequestsToEach() {
        start(30, 10);
        write("", keys("other", 2_000), "v");
        List<String> keys = write(SCANNED, keys("k", 200), "v");

        assertThat(scan(SCANNED, "")).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(requests.values()).hasSizeGreaterThan(20).allMatch(count -> count <= 4);
        assertThat(count("scan_requests_total")).isLessThanOrEqualTo(4 * 30);
    }

    @Test
    void aSmallBucketAmongThreeNodesTakesTwoSteps() {
        start(3, 10);
        write("", keys("other", 300), "v");
        List<String> keys = write(SCANNED, keys("k", 50), "v");

        assertThat(scan(SCANNED, "")).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(count("scan_requests_total")).as("two steps at two owners").isEqualTo(4);
    }

    @Test
    void aPrefixKeepsTheSecondStepNarrow() {
        start(3, 10);

        assertThat(scan(SCANNED, "k")).isEmpty();
        assertThat(count("scan_requests_total")).as("three steps at two owners").isEqualTo(6);
    }

    @ParameterizedTest
    @CsvSource({"16, 2", "17, 3"})
    @Tag("full")
    void manyMembersKeepTheSecondStepNarrow(int members, int steps) {
        start(members, 10);

        assertThat(scan(SCANNED, "")).isEmpty();
        assertThat(Collections.max(requests.values())).isEqualTo(steps);
    }

    @Test
    @Tag("full")
    void tombstonesLimitAStepAsKeysDo() {
        start(30, 10);
        write(SCANNED, write(SCANNED, keys("k", 8_000), "v"), null);

        assertThat(scan(SCANNED, "")).isEmpty();
        assertThat(Collections.max(requests.values())).as("steps").isGreaterThan(4);
    }

    @Test
    void neighbouringSlotsShareOneScanOfStorage() {
        start(3, 10);
        List<String> keys = write(SCANNED, keys("k", 50), "v");
        int before = storageScans();

        assertThat(scan(SCANNED, "")).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(storageScans() - before).as("two steps at two owners").isLessThanOrEqualTo(4);
    }

    private int storageScans() {
        return cluster.nodes().stream()
                .mapToInt(node -> node.storage.scans(Table.DATA))
                .sum();
    }

    @Test
    void anOwnerReadsOnWhileFewRecordsMatch() {
        start(3, 4);
        write(SCANNED, keys("other", 160), "v");
        List<String> keys = write(SCANNED, keys("k", 3), "v");
        cluster.nodes().forEach(node -> node.storage.pagesOf(40));

        assertThat(scan(SCANNED, "k")).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(count("scan_requests_total")).isEqualTo(2);
        assertThat(count("scan_records_read_total")).isEqualTo(2 * 163);
    }

    @Test
    void atLevel11EachSlotTakesItsOwnRequests() {
        start(3, 3, Feature.OLDEST_LEVEL, false);
        List<String> keys = write(SCANNED, keys("k", 30), "v");

        assertThat(scan(SCANNED, "")).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(requests).isEmpty();
        assertThat(count("scan_requests_total")).isEqualTo(2 * 8);
    }

    @Test
    void theRangesOfAnOwnerThatDoesNotAnswerGoToTheOthersTogether() {
        start(6, 4);
        List<String> keys = write(SCANNED, keys("k", 40), "v");
        countRequestsAndHold(message -> message.request() instanceof PeerRequest.ScanSlots
                && message.to().number() == 3);

        assertThat(scan(SCANNED, "")).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(requests.values()).contains(2).allMatch(count -> count <= 2);
    }

    @Test
    void theRemainingOwnersOfLinearizableKeysAreAskedTogether() {
        start(6, 4, Feature.LATEST_LEVEL, true);
        List<String> keys = write(SCANNED, keys("k", 60), "v");
        cluster.pass(Duration.ofSeconds(1));

        assertThat(scan(SCANNED, "")).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(requests.values()).contains(2).allMatch(count -> count <= 2);
    }

    /** The owner with the short answers is the only reachable one that knows of the deletes and of the later keys. */
    @Test
    void aStepEndsBeforeARangeThatAnOwnerHasNotReached() {
        start(3, 8);
        List<String> deleted = write(SCANNED, keys("deleted", 100), "v");
        cluster.node(SECOND).disconnect();
        write(SCANNED, deleted, null);
        List<String> keys = write(SCANNED, keys("k", 200), LARGE);
        cluster.node(SECOND).reconnect();
        cluster.node(3).disconnect();

        assertThat(scan(SCANNED, "")).containsExactlyInAnyOrderElementsOf(keys);
    }

    /** Its storage answers before the next owner is asked. Each page begins with another owner. */
    @ParameterizedTest
    @ValueSource(ints = {Feature.OLDEST_LEVEL, Feature.LATEST_LEVEL})
    void aCoordinatorThatHasMissedAWriteIsNoQuorumByItself(int level) {
        start(3, 3, level, false);
        cluster.hold(message -> message.to().equals(FIRST)
                && (message.request() instanceof PeerRequest.Replicate
                        || message.request() instanceof PeerRequest.Offer));
        ClientWrite put = ManualCluster.put("missed", "v", Bytes.EMPTY);
        var written = cluster.write(SECOND, put);
        cluster.pass(Duration.ofMillis(500));
        assertThat(written.getNow(null)).isInstanceOf(Result.Answered.class);

        for (int page = 0; page < 20; page++) {
            assertThat(scan(Bucket.DEFAULT_NAME, "")).containsExactly("missed");
        }
    }

    @Test
    void aFullAnswerLeavesItsLaterRangesNotReached() {
        start(3, 3);
        write(SCANNED, keys("k", 100), LARGE);
        cluster.pass(Duration.ofSeconds(1));

        List<RangeAnswer> answers =
                ask(IntStream.range(0, 8).mapToObj(this::slot).toArray(ScanRange[]::new));

        assertThat(answers).hasSize(8).endsWith(PeerReply.NotReached.INSTANCE);
        assertThat(new PeerReply.SlotsScanned(answers).valueBytes()).isBetween(200_000L, 256L << 10);
    }

    @Test
    void theCoordinatorCountsTheSlotsThatWereNotReached() {
        aStepEndsBeforeARangeThatAnOwnerHasNotReached();

        assertThat(count("scan_slots_not_reached_total")).isPositive();
    }

    @Test
    void anOwnerRefusesOnlyTheRangesOfAnotherRow() {
        start(3, 3);
        ScanRange ofLaterRow = new ScanRange(slot(1).first(), slot(1).last(), slot(1).rowEpoch() + 1);

        assertThat(ask(slot(0), ofLaterRow, slot(2)))
                .containsExactly(
                        new PageScanned(List.of(), slot(0).last()),
                        Refused.NOT_READY,
                        new PageScanned(List.of(), slot(2).last()));
    }

    @Test
    void anOwnerRefusesARangeThatIsSplitDuringItsRead() {
        start(3, 3);
        TestStorage storage = cluster.node(SECOND).storage;
        storage.holdBucketScans();
        List<RangeAnswer> answers = ask(slot(0), slot(1));
        split();
        assertThat(answers).isEmpty();

        storage.releaseReads();
        cluster.pass(MOMENT);

        assertThat(answers).hasSize(2).allMatch(Refused.class::isInstance);
    }

    @Test
    void anOwnerRefusesARangeThatIsSplitDuringItsBarrier() {
        start(3, 1, Feature.LATEST_LEVEL, true);
        write(SCANNED, keys("k", 10), "v");
        cluster.pass(Duration.ofSeconds(1));
        TestStorage storage = cluster.node(SECOND).storage;
        storage.holdSyncs();
        var unused = storage.commit(WriteBatch.put(Table.META, Bytes.utf8("unsynced"), Bytes.utf8("v")));
        List<RangeAnswer> answers = ask(slot(0), slot(1));
        split();
        assertThat(answers).isEmpty();

        storage.sync();
        cluster.pass(MOMENT);

        assertThat(answers).hasSize(2).allMatch(Refused.class::isInstance);
    }

    @Test
    void aDamagedBlockCostsOnlyItsOwnRange() {
        start(3, 3);
        cluster.node(SECOND).storage.damageBlock(HashRange.ofSlot(1, 3));

        assertThat(ask(slot(0), slot(1), slot(2)))
                .satisfiesExactly(
                        first -> assertThat(first).isInstanceOf(PageScanned.class),
                        damaged -> assertThat(damaged).isInstanceOf(Refused.class),
                        third -> assertThat(third).isInstanceOf(PageScanned.class));
    }

    @Test
    void aDamagedRecordCostsOnlyItsOwnRange() {
        start(3, 1);
        write(SCANNED, keys("k", 20), "v");
        cluster.pass(Duration.ofSeconds(1));
        cluster.node(SECOND).storage.damageData();

        assertThat(ask(slot(0), slot(1)))
                .satisfiesExactly(
                        damaged -> assertThat(damaged).isEqualTo(new Refused(Refusal.CORRUPT)),
                        second -> assertThat(second).isInstanceOf(PageScanned.class));
    }
}
