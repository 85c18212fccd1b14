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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreSessionTest {
    @TempDir
    Path folder;

    private StoreSession session(long bytesPerSecond, Duration timeout) {
        return new NodeStore(
                        Optional.of(new StoreSettings(
                                folder.toString(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                bytesPerSecond,
                                1,
                                timeout)),
                        StoreSettings::bytesPerSecond)
                .session();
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
    void aStepThatOutlastsAllAttemptsIsAStall() {
        StoreSession hasty = session(1, Duration.ofMillis(1));

        await().until(() -> hasty.stall().isPresent());
        assertThat(session(1, Patience.LIMIT).stall()).isEmpty();
    }
}
