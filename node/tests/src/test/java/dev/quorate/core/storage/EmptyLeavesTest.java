package dev.quorate.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.runtime.ManualTime;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class EmptyLeavesTest {
    private final ManualTime time = new ManualTime();
    private final List<CompletableFuture<Storage.Page>> scans = new ArrayList<>();

    /** Only scans, which the test completes. */
    private final Storage storage = (Storage) Proxy.newProxyInstance(
            Storage.class.getClassLoader(), new Class<?>[] {Storage.class}, (proxy, method, arguments) -> {
                scans.add(new CompletableFuture<>());
                return scans.get(scans.size() - 1);
            });

    private final EmptyLeaves leaves = new EmptyLeaves(storage, time, time);
    private int done;

    @Test
    void oneScanServesAllSpansUpToTheNextRecord() {
        leaves.survey(10, 19, () -> done++);
        leaves.survey(50, 59, () -> done++);
        complete(new Storage.Page(List.of(new Storage.Entry(in(100).toBytes(), Bytes.EMPTY)), null));

        assertThat(done).isEqualTo(2);
        assertThat(scans).hasSize(1);
        assertThat(leaves.areEmpty(10, 99)).isTrue();
        assertThat(leaves.areEmpty(10, 100)).isFalse();
        assertThat(leaves.areEmpty(9, 19)).isFalse();
    }

    @Test
    void aRecordThatIsStoredDuringTheScanCounts() {
        leaves.survey(10, 19, () -> done++);
        leaves.stored(in(15));
        complete(new Storage.Page(List.of(), null));

        assertThat(leaves.areEmpty(15, 15)).isFalse();
        assertThat(leaves.areEmpty(16, LeafSums.LEAVES - 1)).isTrue();
    }

    @Test
    void aPageOfDeletionMarkersProvesNothingAboutTheLeafInWhichItEnds() {
        leaves.survey(10, 19, () -> done++);
        complete(new Storage.Page(List.of(), in(12).toBytes()));

        assertThat(leaves.areEmpty(10, 11)).isTrue();
        assertThat(leaves.areEmpty(12, 12)).isFalse();
    }

    @Test
    void aFailedScanProvesNothing() {
        leaves.survey(10, 19, () -> done++);
        scans.get(0).completeExceptionally(new IllegalStateException("damaged"));
        time.pass(Duration.ofMillis(1));

        assertThat(done).isEqualTo(1);
        assertThat(leaves.areEmpty(10, 10)).isFalse();
    }

    @Test
    void aSurveyEndsAtOnceIfTooManyWait() {
        for (int i = 0; i <= EmptyLeaves.MAX_WAITING; i++) {
            leaves.survey(10, 19, () -> done++);
        }

        assertThat(done).isEqualTo(1);
    }

    private void complete(Storage.Page page) {
        scans.get(0).complete(page);
        time.pass(Duration.ofMillis(1));
    }

    private static KeyHash in(int leaf) {
        return KeyHash.firstOf(leaf, LeafSums.DEPTH);
    }
}
