package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.quorate.core.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProxiedPeersTest {
    @Test
    void aNodeWithoutTheVariableHasNone() {
        assertThat(new ProxiedPeers(Map.of()).addresses()).isEmpty();
    }

    @Test
    void followsItsFileAndOutlastsABadOne(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("proxied-peers");
        ProxiedPeers peers = new ProxiedPeers(Map.of(ProxiedPeers.VARIABLE, file.toString()));
        assertThat(peers.addresses()).isEmpty();

        Files.writeString(file, "n2\n");
        assertThat(peers.addresses()).isEmpty();

        Files.writeString(file, "n2 127.0.0.1:8400\nn4 127.0.0.1:8406\n");
        assertThat(peers.addresses())
                .containsExactly(entry(new NodeId(2), "127.0.0.1:8400"), entry(new NodeId(4), "127.0.0.1:8406"));
    }
}
