package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.server.system.NettyEventLoop;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeHealthTest {
    /** {@code kvctl cluster init} returns when the client port says ready, and the next command needs the admin port. */
    @Test
    void aNodeIsReadyOnlyWhenAllItsPortsAreOpen(@TempDir Path folder) throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 1, "")) {
            CompletableFuture<CompletionStage<Void>> checks = new CompletableFuture<>();
            nodes.node(1).withCore(core -> {
                NettyEventLoop loop =
                        (NettyEventLoop) core.shard().replica().node().loop();
                NodeHealth health = new NodeHealth(loop.loops(), core, () -> true);
                checks.complete(health.start()
                        .thenRun(() -> assertThat(health.isServing()).isTrue())
                        .thenRun(() -> assertThat(health.isReady()).isFalse())
                        .thenCompose(unused -> health.portsOpened())
                        .thenRun(() -> assertThat(health.isReady()).isTrue()));
            });
            checks.thenCompose(Function.identity()).get();
        }
    }
}
