package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.coordination.Inspection;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket.BlindWrites;
import dev.quorate.core.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clients see compressed values like all others; everywhere else they stay compressed. */
class CompressionTest {
    private static final String RUN = "a".repeat(1000);

    private final ManualCluster cluster = new ManualCluster(5, 3, BlindWrites.SIBLING);
    private final List<NodeId> owners = cluster.owners("k");
    private final List<NodeId> nodes =
            IntStream.rangeClosed(1, 5).mapToObj(NodeId::new).toList();
    private final NodeId outsider =
            nodes.stream().filter(node -> !owners.contains(node)).findFirst().orElseThrow();

    @Test
    void theNodeThatReceivesAWriteCompressesItOnceForAllOthers() {
        List<Sibling.Content> forwarded = new ArrayList<>();
        List<Sibling> replicated = new ArrayList<>();
        cluster.hold(message -> {
            if (message.request() instanceof PeerRequest.ForwardWrite write) {
                forwarded.add(write.command().kind());
            } else if (message.request() instanceof PeerRequest.Replicate replicate) {
                replicated.addAll(replicate.object().siblings());
            }
            return false;
        });
        write(outsider, put(RUN, false, false));
        assertThat(forwarded).containsOnly(Sibling.Content.COMPRESSED);
        assertThat(replicated).isNotEmpty().allSatisfy(sibling -> {
            assertThat(sibling.kind()).isEqualTo(Sibling.Content.COMPRESSED);
            assertThat(sibling.value()).isEqualTo(Bytes.utf8("a*1000"));
        });
        for (NodeId node : nodes) {
            assertThat(values(read(node))).containsExactly(RUN);
        }
    }

    @Test
    void siblingsAreAnsweredAsTheyWereWritten() {
        write(owners.get(0), put(RUN, false, false));
        ClientAnswer answer = answer(write(owners.get(0), put("short", true, false)));
        assertThat(values(answer)).containsExactlyInAnyOrder(RUN, "short");
    }

    @Test
    void aCompressedValueIsNotAbsent() {
        write(owners.get(0), put(RUN, false, false));
        Failure refused = write(owners.get(0), put("other", false, true)).match(answered -> null, failure -> failure);
        assertThat(refused.kind()).isEqualTo(Failure.Kind.PRECONDITION_FAILED);
    }

    @Test
    void aWriteBesideAnUnreadableValueIsNotReportedAsNotWritten() {
        write(owners.get(0), put(RunLengths.LOST, false, false));
        Failure failed = write(owners.get(0), put("short", true, false)).match(answered -> null, failure -> failure);
        assertThat(failed.kind().nothingWritten()).isFalse();
        assertThat(failed.details()).containsKey("cause");
    }

    @Test
    void inspectionShowsWhatClientsWrote() {
        write(owners.get(0), put(RUN, false, false));
        CompletableFuture<Result<List<Inspection>>> inspected = cluster.node(outsider)
                .core()
                .router()
                .inspect("", Bytes.utf8("k"), null)
                .toCompletableFuture();
        cluster.deliver();
        List<Inspection> inspections = inspected.join().match(list -> list, failure -> List.of());
        assertThat(inspections).hasSize(3).allSatisfy(inspection -> {
            assertThat(inspection.behind()).isFalse();
            assertThat(inspection.object().values())
                    .extracting(sibling -> sibling.value().utf8())
                    .containsExactly(RUN);
        });
    }

    private static ClientWrite put(String value, boolean returnSiblings, boolean ifAbsent) {
        return new ClientWrite(
                "",
                Bytes.utf8("k"),
                Bytes.utf8(value),
                Bytes.EMPTY,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                returnSiblings,
                ifAbsent,
                Bytes.EMPTY,
                1,
                null);
    }

    private ClientAnswer read(NodeId node) {
        CompletableFuture<Result<ClientAnswer>> read = cluster.get(node, "k", 2);
        cluster.deliver();
        return answer(read.join());
    }

    private Result<ClientAnswer> write(NodeId node, ClientWrite write) {
        CompletableFuture<Result<ClientAnswer>> written = cluster.write(node, write);
        cluster.deliver();
        return written.join();
    }

    private static ClientAnswer answer(Result<ClientAnswer> result) {
        return result.match(answer -> answer, failure -> {
            throw new AssertionError(failure.toString());
        });
    }

    private static List<String> values(ClientAnswer answer) {
        return answer.siblings().stream().map(sibling -> sibling.value().utf8()).toList();
    }
}
