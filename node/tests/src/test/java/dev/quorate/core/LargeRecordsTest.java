package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.coordination.Inspection;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.version.Sibling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Both sides of a partition write siblings of one key that together are too large for a log. Only this key remains
 * unmerged.
 */
@Tag("full")
class LargeRecordsTest {
    private static final AntiEntropyConfig SOON = new AntiEntropyConfig(
            true,
            Duration.ofSeconds(30),
            Duration.ofSeconds(2),
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            4,
            50_000,
            32 << 20,
            Duration.ofDays(14));
    private static final int SIBLINGS = 8;
    private static final int VALUE_BYTES = 1000;
    /** Enough for the siblings of one side, with everything else in the batch. */
    private static final int LOG_TAKES = 14_000;

    private final ManualCluster cluster = new ManualCluster(3, 3, Bucket.BlindWrites.SIBLING, SOON);
    private String bucket = "";

    private void writeOnBothSides(int logTakes) {
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).storage.takeBatchesOf(logTakes);
        }
        cluster.pass(Duration.ofSeconds(20));
        cluster.hold(message -> message.from().number() == 1 || message.to().number() == 1);
        for (int side = 1; side <= 2; side++) {
            for (int i = 0; i < SIBLINGS; i++) {
                assertThat(write(side, "large", VALUE_BYTES, Bytes.EMPTY, 1)).isCompleted();
            }
            for (int i = 0; i < 20; i++) {
                assertThat(write(side, "small" + i, 10, Bytes.EMPTY, 1)).isCompleted();
            }
        }
        cluster.pass(Duration.ofSeconds(30));
        cluster.dropHeld();
    }

    private CompletableFuture<Result<ClientAnswer>> write(int node, String key, int bytes, Bytes context, int w) {
        CompletableFuture<Result<ClientAnswer>> answer = cluster.write(
                new NodeId(node),
                new ClientWrite(
                        bucket,
                        Bytes.utf8(key),
                        Bytes.utf8("ab".repeat(bytes / 2)),
                        context,
                        Consistency.DEFAULT,
                        OptionalInt.of(w),
                        OptionalInt.empty(),
                        false,
                        false,
                        Bytes.EMPTY,
                        1,
                        null));
        cluster.deliver();
        return answer;
    }

    @Test
    void mergesIfTheLogCanTakeTheRecord() {
        writeOnBothSides(1 << 20);
        cluster.pass(Duration.ofMinutes(5));
        assertThat(siblings("large")).containsOnly(2L * SIBLINGS);
    }

    @Test
    void recordsTooLargeForAnyLogAreReportedAndDoNotBlockOthers() {
        writeOnBothSides(LOG_TAKES);
        cluster.pass(Duration.ofMinutes(3));

        assertThat(siblings("large")).containsOnly((long) SIBLINGS);
        assertThat(inspect("large").stream().map(replica -> replica.error().orElse("")))
                .allMatch(why -> why.startsWith("too large to merge"));
        for (int i = 0; i < 20; i++) {
            assertThat(siblings("small" + i)).containsOnly(2L);
        }
        for (int i = 0; i < 100; i++) {
            CompletableFuture<Result<ClientAnswer>> answer = write(1 + i % 3, "other" + i, 10, Bytes.EMPTY, 3);
            assertThat(answer).isCompleted();
            assertThat(succeeded(answer)).isTrue();
        }
        assertThat(cluster.node(1).count("replica_merges_too_large_total")).isPositive();

        List<PeerRequest> offered = new ArrayList<>();
        cluster.hold(message -> {
            if (message.request() instanceof PeerRequest.Replicate) {
                offered.add(message.request());
            }
            return false;
        });
        cluster.pass(Duration.ofMinutes(5));
        // Requests and answers: two pairs of nodes differ, and each of them compares every 30 seconds.
        assertThat(offered).hasSizeLessThan(100);
    }

    @Test
    void convergesOnceItsSiblingsAreResolved() {
        writeOnBothSides(LOG_TAKES);
        cluster.pass(Duration.ofMinutes(1));
        resolve();
        cluster.pass(Duration.ofMinutes(15));
        assertThat(siblings("large")).containsOnly(1L);
        assertThat(cluster.node(1).core().shard().hints().status()).isEmpty();
        assertThat(cluster.node(2).core().shard().hints().status()).isEmpty();
    }

    /**
     * No replica can be repaired. If reads waited for that, the key could never be read, nor its siblings be merged.
     */
    @Test
    void isResolvedAlsoIfReadsWaitForRepair() {
        bucket = ManualCluster.CAREFUL;
        writeOnBothSides(LOG_TAKES);
        resolve();
    }

    private void resolve() {
        ClientAnswer all = answer(cluster.node(2)
                .core()
                .router()
                .get(
                        new ClientGet(
                                bucket,
                                Bytes.utf8("large"),
                                Consistency.DEFAULT,
                                OptionalInt.of(3),
                                OptionalInt.empty(),
                                null),
                        null)
                .toCompletableFuture());
        assertThat(all.siblings()).hasSize(2 * SIBLINGS);
        assertThat(succeeded(write(1, "large", 10, all.contextToken(), 3))).isTrue();
    }

    /** Each client replaces its own value by a larger one, which adds no sibling. */
    @Test
    void aWriteThatTheCoordinatorsOwnLogCannotTakeIsRefused() {
        cluster.node(1).storage.takeBatchesOf(LOG_TAKES);
        Bytes own = Bytes.EMPTY;
        for (int i = 0; i < SIBLINGS; i++) {
            own = answer(write(1, "large", VALUE_BYTES, Bytes.EMPTY, 3)).contextToken();
        }
        CompletableFuture<Result<ClientAnswer>> larger = write(1, "large", 3 * VALUE_BYTES, own, 3);
        assertThat(larger).isCompleted();
        assertThat(larger.join().<Failure.Kind>match(answer -> null, Failure::kind))
                .isEqualTo(Failure.Kind.TOO_MANY_SIBLINGS);
        assertThat(siblings("large")).containsOnly((long) SIBLINGS);
        assertThat(succeeded(write(1, "large", VALUE_BYTES, own, 3))).isTrue();
    }

    private ClientAnswer answer(CompletableFuture<Result<ClientAnswer>> outcome) {
        cluster.pass(Duration.ofSeconds(5));
        return outcome.join().match(answer -> answer, failure -> {
            throw new AssertionError(failure);
        });
    }

    @Test
    void aNodeThatLostItsDiskReadsAllOtherKeys() {
        writeOnBothSides(LOG_TAKES);
        cluster.pass(Duration.ofMinutes(1));
        ManualCluster.Node wiped = cluster.node(3);
        wiped.storage.clear();
        wiped.start();
        cluster.pass(Duration.ofSeconds(30));
        assertThat(wiped.core().shard().antiEntropy().status().recoveringSlots())
                .isZero();
        assertThat(wiped.core().shard().antiEntropy().status().peers())
                .anyMatch(peer -> peer.problem().startsWith("too large to merge or to send: 1 key."));

        List<PeerRequest> fetched = new ArrayList<>();
        cluster.hold(message -> {
            if (message.from().equals(wiped.id) && message.request() instanceof PeerRequest.SyncRange) {
                fetched.add(message.request());
            }
            return false;
        });
        cluster.pass(Duration.ofMinutes(5));
        assertThat(fetched).hasSizeLessThan(40);

        // The node acknowledged what n2 has, but may only have what n1 has: those two are no quorum for that key.
        cluster.node(2).disconnect();
        cluster.pass(Duration.ofSeconds(2));
        assertThat(read(1, "small0", 2)).isTrue();
        assertThat(read(1, "large", 2)).isFalse();
        assertThat(read(3, "large", 1)).isTrue();
        // The same after a restart.
        wiped.start();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(read(1, "large", 2)).isFalse();
    }

    @Test
    void aNodeThatLostItsDiskReadsThatKeyTooOnceItIsResolved() {
        writeOnBothSides(LOG_TAKES);
        cluster.pass(Duration.ofMinutes(1));
        cluster.node(3).storage.clear();
        cluster.node(3).start();
        cluster.pass(Duration.ofMinutes(1));
        CompletableFuture<Result<ClientAnswer>> read = cluster.get(new NodeId(1), "large", 2);
        cluster.pass(Duration.ofSeconds(5));
        Bytes context = read.join().match(ClientAnswer::contextToken, failure -> Bytes.EMPTY);
        assertThat(succeeded(write(1, "large", 10, context, 3))).isTrue();
        cluster.pass(Duration.ofMinutes(5));
        cluster.node(2).disconnect();
        cluster.pass(Duration.ofSeconds(2));
        assertThat(read(1, "large", 2)).isTrue();
        assertThat(siblings("large")).contains(1L);
    }

    private boolean read(int node, String key, int r) {
        CompletableFuture<Result<ClientAnswer>> answer = cluster.get(new NodeId(node), key, r);
        cluster.pass(Duration.ofSeconds(10));
        return succeeded(answer);
    }

    private static boolean succeeded(CompletableFuture<Result<ClientAnswer>> answer) {
        return answer.join().match(done -> true, failure -> false);
    }

    /** The number of values on each owner. */
    private List<Long> siblings(String key) {
        return inspect(key).stream()
                .map(replica -> replica.object() == null
                        ? 0
                        : replica.object().siblings().stream()
                                .filter(Sibling::isValue)
                                .count())
                .toList();
    }

    private List<Inspection> inspect(String key) {
        CompletableFuture<Result<List<Inspection>>> all = cluster.node(3)
                .core()
                .router()
                .inspect(bucket, Bytes.utf8(key), null)
                .toCompletableFuture();
        cluster.pass(Duration.ofSeconds(1));
        return all.join().match(found -> found, failure -> {
            throw new AssertionError(failure);
        });
    }
}
