package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.sdk.FakeNode.Reaction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NothingDroppedTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = cluster.nodes.get(0);
    private final QuorateClient client = cluster.client();
    private final Bucket<String> bucket = client.bucket("default", Codec.utf8());

    @AfterEach
    void stop() throws Exception {
        client.close();
        cluster.close();
    }

    @Test
    void halfACharacterIsRefusedInsteadOfBecomingAQuestionMark() {
        String whole = "a" + Character.toString(0x1F600);
        String half = whole.substring(0, 2);
        for (Runnable call : List.<Runnable>of(
                () -> bucket.put(half, "v"),
                () -> bucket.put("k", half),
                () -> bucket.multiPut(Map.of("k", "v", half, "v")),
                () -> ScanOptions.DEFAULT.withPrefix(half))) {
            assertThatThrownBy(call::run).hasMessageContaining("half a surrogate pair at index 1");
        }
        bucket.put(whole, whole);
        assertThat(bucket.get(whole).value()).isEqualTo(whole);
        assertThat(node.count("put")).isEqualTo(1);
    }

    @Test
    void anUpdateWithALocalQuorumAlsoReadsOne() {
        bucket.update("k", old -> "v", WriteOptions.DEFAULT.withConsistency(Consistency.LOCAL_QUORUM));
        assertThat(List.copyOf(node.operations).get(0).getGet().getOptions().getConsistency())
                .isEqualTo(Options.toWire(Consistency.LOCAL_QUORUM));
    }

    @Test
    void theReadOfAnUpdateEndsAtItsOwnTimeout() {
        node.reaction = request -> new Reaction.Silence();
        var update = bucket.updateAsync(
                Bucket.utf8("k"),
                old -> "v",
                ReadOptions.DEFAULT.withTimeout(Duration.ofMillis(100)),
                WriteOptions.DEFAULT);
        await().until(() -> node.count("get") == 1);

        cluster.time.advance(Duration.ofMillis(99));
        assertThat(update).isNotDone();
        cluster.time.advance(Duration.ofMillis(1));

        assertThat(failureOf(update).reason()).isEqualTo(QuorateException.Reason.DEADLINE);
    }

    @Test
    void eachWriteOptionKeepsTheOthers() {
        Duration time = Duration.ofSeconds(5);
        WriteOptions all =
                new WriteOptions(Consistency.ALL, 3, 2, time, false, true, true, false, Mode.STRICT, time, true, true);
        assertThat(all.withConsistency(Consistency.ALL)
                        .withW(3)
                        .withPw(2)
                        .withTimeout(time)
                        .withIfAbsent(false)
                        .withReturnSiblings(true)
                        .withAllowDuplicates(true)
                        .withCarryContext(false)
                        .withMode(Mode.STRICT)
                        .withExpireAfter(time)
                        .withIfCurrent(true))
                .isEqualTo(all);
        assertThat(all.withKeepTtl(true)).isEqualTo(all);
    }
}
