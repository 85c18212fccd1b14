package dev.quorate.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.runtime.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditTest {
    @Test
    void refusalsBeyondTenASecondAreCountedAndChangesAreAllWritten() {
        ManualTime time = new ManualTime();
        List<String> lines = new ArrayList<>();
        AuditLog audit = new AuditLog(time, time, lines::add);

        for (int i = 0; i < 25; i++) {
            audit.rejectedConnection("127.0.0.1", "plaintext");
            audit.refusedCall(Map.of(), "Get", "TOKEN_UNKNOWN");
            audit.call(Map.of("user", "root"), "DropBucket", Map.of(), "OK");
        }
        time.pass(Duration.ofSeconds(1));
        audit.rejectedConnection("127.0.0.2", "plaintext");

        assertThat(lines).filteredOn(line -> line.contains("DropBucket")).hasSize(25);
        assertThat(lines).hasSize(25 + 10 + 2);
        assertThat(lines.get(35)).contains("\"event\":\"more refusals\",\"count\":40");
        assertThat(lines.get(36)).contains("127.0.0.2");
    }

    @Test
    void noTextOfACallerForgesALineShowsATokenOrHasAnyLength() {
        assertThat(JsonLine.of(List.of("a\"}\n\\ü", "x qt_" + "A".repeat(43), Double.NaN, 1.5)))
                .isEqualTo("[\"a\\\"}\\u000a\\\\\\u00fc\",\"x qt_...\",\"NaN\",1.5]");
        assertThat(JsonLine.of(Collections.nCopies(1000, "x".repeat(1000))))
                .hasSizeLessThan(20_000)
                .endsWith("...\",\"936 more\"]");
    }

    @Test
    void theFileFollowsARotationAndWhatItCannotTakeGoesToTheLog(@TempDir Path folder) throws IOException {
        Path logs = folder.resolve("logs");
        Path path = logs.resolve("audit");
        List<String> log = new CopyOnWriteArrayList<>();
        assertThatThrownBy(() -> new AuditFile(path, log::add))
                .hasMessageContainingAll("logging.audit", "create its folder");
        Files.createDirectory(logs);

        try (AuditFile file = new AuditFile(path, log::add)) {
            file.accept("first");
            await().until(() -> Files.size(path) > 0);
            Files.move(logs, folder.resolve("rotated"));
            file.accept("second");
            await().until(() -> !log.isEmpty());
            Files.createDirectory(logs);
            file.accept("third");
            assertThat(file.divertedLines()).isEqualTo(1);
        }

        assertThat(folder.resolve("rotated/audit")).hasContent("first");
        assertThat(log).containsExactly("second");
        assertThat(path).hasContent("third");
    }

    @Test
    void aBurstOfLinesIsWrittenInOrder(@TempDir Path logs) throws IOException {
        List<String> burst =
                IntStream.range(0, 1000).mapToObj(number -> "line " + number).toList();
        Path path = logs.resolve("audit");

        try (AuditFile file = new AuditFile(path, line -> {})) {
            burst.forEach(file);
            await().until(() -> Files.readAllLines(path).equals(burst));
            assertThat(file.divertedLines()).isZero();
        }
    }
}
