package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.server.system.DamageAdvice;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A page of the data file reads as zeros. The node ends with the next step, whichever way LMDB meets the page. */
@EnabledOnOs(OS.LINUX)
class DamagedPageIT {
    private static final int PAGE_BYTES = 4096;

    @Test
    void theOnlyNodeEndsWithAdviceThatFitsIt(@TempDir Path folder) throws Exception {
        try (SeededCluster cluster = new SeededCluster(folder, 1)) {
            cluster.found();
            SeededNode node = cluster.nodes.get(0);
            assertThat(cluster.metric(node, "scaling_needed_nodes")).isOne();
            cluster.succeeds(
                    node,
                    IntStream.range(0, 1000)
                            .mapToObj(key -> "k" + key + "=" + "v".repeat(300))
                            .collect(Collectors.joining(" ", "mput unlucky=in-the-lost-page ", "")));
            node.shutDown();
            zeroPagesWith(node.data().resolve("lmdb/data.mdb"), "in-the-lost-page");

            // A search gets an error code, and a cursor fails an assertion in native code.
            for (String command : new String[] {"get unlucky", "scan"}) {
                cluster.start(node);
                await().atMost(SeededCluster.PATIENCE)
                        .until(() -> node.log().contains(" ready client=")
                                || node.log().contains("is damaged"));
                assertThat(cluster.kvctl(node, "--timeout 3s " + command).exitCode())
                        .as("neither found nor absent")
                        .isNotIn(0, 4);
                assertThat(node.awaitEnd()).as(node::log).isOne();
                assertThat(node.log())
                        .contains("data.mdb is damaged", DamageAdvice.START_EMPTY)
                        .doesNotContain("\tat ");
            }
        }
    }

    private static void zeroPagesWith(Path file, String value) throws IOException {
        try (RandomAccessFile data = new RandomAccessFile(file.toFile(), "rw")) {
            byte[] page = new byte[PAGE_BYTES];
            while (data.read(page) == PAGE_BYTES) {
                if (new String(page, StandardCharsets.ISO_8859_1).contains(value)) {
                    data.seek(data.getFilePointer() - PAGE_BYTES);
                    data.write(new byte[PAGE_BYTES]);
                }
            }
        }
    }
}
