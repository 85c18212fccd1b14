package dev.quorate.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.server.storage.FileTree;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreSessionTest {
    @TempDir
    Path folder;

    private Optional<StoreSettings> settings(long bytesPerSecond, Duration timeout) {
        return Optional.of(new StoreSettings(
                folder.toString(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                bytesPerSecond,
                1,
                timeout));
    }

    private StoreSession session(long bytesPerSecond, Duration timeout) {
        return new NodeStore(settings(bytesPerSecond, timeout), StoreSettings::bytesPerSecond).session();
    }

    @Test
    void filesThatAreSentAtOnceShareTheRate() throws IOException {
        Path file = Files.write(folder.resolve("run"), new byte[50_000]);
        long beganNanos = System.nanoTime();
        StoreSession session = session(1_000_000, Patience.LIMIT);
        session.forEach(List.of("a", "b", "c", "d"), key -> session.send(key, file));

        assertThat(Duration.ofNanos(System.nanoTime() - beganNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
        assertThat(session.doneBytes()).isEqualTo(200_000);
    }

    @Test
    void oneFailureEndsTheOtherTransfersAndLeavesNoPiece() throws IOException {
        Path file = Files.write(folder.resolve("run"), new byte[50_000]);
        StoreSession session = session(1, Patience.LIMIT);

        assertThatThrownBy(() -> session.forEach(List.of("slow", "../wrong"), key -> session.send(key, file)))
                .hasMessageContaining("../wrong");
        assertThat(FileTree.sizes(folder)).hasSize(1);
    }

    @Test
    void aLongJobOutlastsAnOutageOnlyOfAStoreThatHasAnsweredBefore() throws IOException {
        AtomicReference<ObjectStore.RetryGate> gate = new AtomicReference<>();
        SimulatedBucket bucket = new SimulatedBucket(folder);
        bucket.onRetrying = gate::set;
        NodeStore store =
                new NodeStore(settings(1, Duration.ofSeconds(1)), StoreSettings::bytesPerSecond, settings -> bucket);
        // A request that begins in the future has all its time left, however slow the machine is.
        long beganNanos = System.nanoTime() + Patience.LIMIT.toNanos();
        StoreSession job = store.session();
        job.outlastOutages();

        job.delete("file");
        assertThat(gate.get().awaitNext(StoreRetries.MIN_ATTEMPTS, beganNanos)).isFalse();
        job.list("");
        assertThat(gate.get().awaitNext(StoreRetries.MIN_ATTEMPTS, beganNanos)).isTrue();
        store.session().list("");
        assertThat(gate.get().awaitNext(StoreRetries.MIN_ATTEMPTS, beganNanos)).isFalse();
        assertThat(store.repeated).hasValue(1);
    }

    @Test
    void aStepThatOutlastsAllAttemptsIsAStall() {
        StoreSession hasty = session(1, Duration.ofMillis(1));

        await().until(() -> hasty.stall().isPresent());
        assertThat(session(1, Patience.LIMIT).stall()).isEmpty();
    }
}
