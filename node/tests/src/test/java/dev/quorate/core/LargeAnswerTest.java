package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients refuse answers above 4 MiB by default, so writes must not make siblings unreadable. */
class LargeAnswerTest {
    private static final int ACCEPTED = 4 << 20;
    private static final int VALUE = 1_000_000;

    /** Four nodes, three of which own the key. */
    private ManualCluster cluster = cluster(1 << 20, ReplicationConfig.DEFAULTS.maxAnswerBytes());

    private final List<NodeId> owners = cluster.owners("k");

    @Test
    void aWriteThatWouldMakeAKeyUnreadableIsRefused() {
        for (int i = 0; i < 4; i++) {
            assertThat(answered(put(owners.get(0), "v" + i, VALUE, Bytes.EMPTY)).siblings())
                    .isEmpty();
        }
        Result<ClientAnswer> fifth = put(owners.get(0), "v4", VALUE, Bytes.EMPTY);
        assertThat(fifth.<Failure.Kind>match(answer -> null, Failure::kind)).isEqualTo(Failure.Kind.TOO_MANY_SIBLINGS);
        ClientWrite copy = writtenByOne("v4", VALUE, Bytes.EMPTY).allowingOversize();
        assertThat(write(owners.get(0), copy)).isEqualTo(fifth);

        ClientAnswer read = read(owners.get(0));
        assertThat(bytes(read)).isLessThan(ACCEPTED);
        assertThat(read.siblings()).hasSize(4);
        assertThat(read.partial()).isFalse();
        // The solution that the error message names.
        assertThat(answered(put(owners.get(0), "merged", VALUE, read.contextToken()))
                        .siblings())
                .isEmpty();
        assertThat(values(read(owners.get(0)))).containsExactly("merged");
    }

    @Test
    @Tag("full")
    void siblingsTooLargeForAnAnswerAreReadInParts() {
        writeOnBothSides(VALUE);
        resolveInParts(owners.get(0), owners.get(0), VALUE);
    }

    /** No message between nodes can carry all siblings either. */
    @Test
    @Tag("full")
    void aNodeThatDoesNotOwnTheKeyReadsThemInPartsToo() {
        writeOnBothSides(VALUE);
        resolveInParts(outsider(), owners.get(0), VALUE);
    }

    /**
     * No log can take the siblings of both sides, so the owner that gets the merged write may have only the siblings
     * that were not shown.
     */
    @Test
    void siblingsThatNoReplicaCanMergeAreResolvedThroughAnyOwner() {
        cluster = cluster(10 << 10, 5_000);
        for (int number = 1; number <= 4; number++) {
            cluster.node(number).storage.takeBatchesOf(10_600);
        }
        writeOnBothSides(1000);
        // Values are shown in the order of the nodes that wrote them.
        NodeId shownLast = Collections.max(owners.subList(0, 2));
        resolveInParts(owners.get(0), shownLast, 1000);
    }

    /**
     * The context of such an answer covers the values that it contains, but not those that they replaced. A replica
     * that still has the replaced ones would show them beside the client's next write.
     */
    @Test
    @Tag("full")
    void replicasAreRepairedBeforeAnAnswerInParts() {
        writeOnBothSides(VALUE);
        Bytes context = read(owners.get(0)).contextToken();
        cluster.hold(message -> message.request() instanceof PeerRequest.Replicate);
        CompletableFuture<Result<ClientAnswer>> write =
                cluster.write(owners.get(0), writtenByOne("merged", VALUE, context));
        cluster.pass(Duration.ofMillis(10));
        answered(write.join());

        CompletableFuture<Result<ClientAnswer>> read = cluster.get(owners.get(0), "k", 3);
        cluster.pass(Duration.ofMillis(10));
        assertThat(read).isNotDone();
        CompletableFuture<Result<ClientAnswer>> impatient = cluster.get(owners.get(0), "k", 3);
        cluster.pass(Duration.ofMillis(1500));
        assertThat(answered(impatient.join()).partial()).isTrue();
        cluster.releaseAll();
        assertThat(answered(read.join()).partial()).isTrue();
    }

    @Test
    void aRepeatedWriteShowsItsOwnValueIfTheSiblingsThatReplacedItAreTooLarge() {
        cluster = cluster(10 << 10, 5_000);
        Bytes context = answered(write(owners.get(0), returningSiblings(1))).contextToken();
        answered(put(owners.get(0), "next", 1, context));
        writeOnBothSides(1000);
        assertThat(read(owners.get(0)).partial()).isTrue();

        assertThat(values(answered(write(owners.get(0), returningSiblings(2))))).containsExactly("mine");
    }

    private static ClientWrite returningSiblings(int attempt) {
        ClientWrite usual = ManualCluster.put("k", "mine.", Bytes.EMPTY);
        return new ClientWrite(
                usual.bucket(),
                usual.key(),
                usual.value(),
                Bytes.EMPTY,
                usual.consistency(),
                OptionalInt.empty(),
                OptionalInt.empty(),
                true,
                false,
                Bytes.utf8("id"),
                attempt,
                Mode.STRICT);
    }

    /** Both sides of a partition write as many siblings as they accept. */
    private void writeOnBothSides(int bytes) {
        cluster.node(owners.get(1)).disconnect();
        cluster.node(owners.get(2)).disconnect();
        for (int i = 0; i < 4; i++) {
            answered(put(owners.get(0), "left" + i, bytes, Bytes.EMPTY));
        }
        cluster.node(owners.get(1)).reconnect();
        cluster.node(owners.get(0)).disconnect();
        for (int i = 0; i < 4; i++) {
            answered(put(owners.get(1), "right" + i, bytes, Bytes.EMPTY));
        }
        cluster.node(owners.get(0)).reconnect();
        cluster.node(owners.get(2)).reconnect();
        cluster.pass(Duration.ofSeconds(5));
    }

    /** A client that merges the values it gets, and reads again, gets all of them in the end. */
    private void resolveInParts(NodeId reader, NodeId coordinator, int valueBytes) {
        TreeSet<String> seen = new TreeSet<>();
        int reads = 0;
        ClientAnswer read;
        do {
            read = read(reader);
            assertThat(bytes(read)).isLessThan(ACCEPTED);
            seen.addAll(values(read));
            assertThat(answered(put(coordinator, "merged" + reads, valueBytes, read.contextToken()))
                            .siblings())
                    .isEmpty();
        } while (read.partial() && ++reads < 10);

        assertThat(reads).isPositive();
        assertThat(seen).contains("left0", "left1", "left2", "left3", "right0", "right1", "right2", "right3");
        assertThat(read(reader).partial()).isFalse();
    }

    private NodeId outsider() {
        return IntStream.rangeClosed(1, 4)
                .mapToObj(NodeId::new)
                .filter(node -> !owners.contains(node))
                .findFirst()
                .orElseThrow();
    }

    private Result<ClientAnswer> put(NodeId node, String name, int bytes, Bytes context) {
        return write(node, writtenByOne(name, bytes, context));
    }

    private Result<ClientAnswer> write(NodeId node, ClientWrite write) {
        CompletableFuture<Result<ClientAnswer>> answer = cluster.write(node, write);
        cluster.pass(Duration.ofSeconds(3));
        return answer.join();
    }

    private static ClientWrite writtenByOne(String name, int bytes, Bytes context) {
        String value = name + "." + "x".repeat(bytes);
        ClientWrite usual = ManualCluster.put("k", value, context);
        return new ClientWrite(
                usual.bucket(),
                usual.key(),
                usual.value(),
                usual.contextToken(),
                usual.consistency(),
                OptionalInt.of(1),
                OptionalInt.empty(),
                false,
                false,
                usual.requestId(),
                1,
                Mode.STRICT);
    }

    private ClientAnswer read(NodeId node) {
        CompletableFuture<Result<ClientAnswer>> answer = cluster.get(node, "k", 3);
        cluster.pass(Duration.ofSeconds(3));
        return answered(answer.join());
    }

    private static ClientAnswer answered(Result<ClientAnswer> result) {
        return result.match(answer -> answer, failure -> {
            throw new AssertionError(failure);
        });
    }

    private static List<String> values(ClientAnswer answer) {
        List<String> names = new ArrayList<>();
        answer.siblings().forEach(sibling -> {
            String value = sibling.value().utf8();
            names.add(value.substring(0, value.indexOf('.')));
        });
        return names;
    }

    private static long bytes(ClientAnswer answer) {
        return answer.siblings().stream()
                .mapToLong(sibling -> sibling.value().length())
                .sum();
    }

    private static ManualCluster cluster(int maxRecordBytes, int maxAnswerBytes) {
        ReplicationConfig d = ReplicationConfig.DEFAULTS;
        ReplicationConfig limits = new ReplicationConfig(
                d.defaultTimeout(),
                d.maxTimeout(),
                d.hedgeAfter(),
                d.hedgeBudget(),
                d.compareProbability(),
                d.repairsPerSecond(),
                d.standInAfter(),
                d.hintBytesPerOwner(),
                maxRecordBytes,
                d.maxSiblings(),
                maxAnswerBytes);
        return new ManualCluster(4, 3, Bucket.BlindWrites.SIBLING, AntiEntropyConfig.disabled(), limits);
    }
}
