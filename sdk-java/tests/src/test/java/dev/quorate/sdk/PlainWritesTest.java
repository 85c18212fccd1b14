package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlainWritesTest {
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
    void aPutAndADeleteReplaceWhatAnotherClientWroteSinceTheirOwnWrite() {
        try (QuorateClient second = cluster.client()) {
            Bucket<String> other = second.bucket("default", Codec.utf8());
            bucket.put("k", "a1");
            other.put("k", "b1");
            bucket.put("k", "a2");
            assertThat(node.store.values("k")).containsExactly("a2");
            other.delete("k");
            assertThat(node.store.values("k")).isEmpty();
        }
    }

    @Test
    void onlyARememberedContextIsMarkedAsCarried() {
        bucket.put("k", "first");
        Versioned<String> second = bucket.put("k", "remembered");
        bucket.put("k", second.with("explicit"));
        bucket.update("k", old -> "updated");
        bucket.put("k", Versioned.of("empty", Context.EMPTY));
        assertThat(node.store.values("k")).containsExactly("empty", "updated");
        bucket.delete("k");
        bucket.putIfAbsent("k", "conditional");

        assertThat(node.operations)
                .filteredOn(sent -> sent.getPut().getOptions().getCarried())
                .extracting(sent -> sent.getPut().getValue().toStringUtf8())
                .containsExactly("remembered");
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void theReportSaysWhatTheNodeDid(boolean overwrote, boolean rewritten) {
        node.putReport = report -> report.setOverwrote(overwrote).setRewritten(rewritten);
        assertThat(bucket.put("k", "v").report())
                .returns(overwrote, Report::overwrote)
                .returns(rewritten, Report::rewritten);
    }
}
