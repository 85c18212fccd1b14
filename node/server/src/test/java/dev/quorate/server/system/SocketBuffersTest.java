package dev.quorate.server.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SocketBuffersTest {
    private static final int TOLD = 42;

    @Test
    @Tag("full")
    void theCallbackRunsWhenDirectMemoryIsUsedUp() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:MaxDirectMemorySize=16m",
                        "-Xshare:auto",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Greedy.class.getName())
                .inheritIO()
                .start();
        assertThat(process.waitFor()).isEqualTo(TOLD);
    }

    /** Never gives a buffer back. */
    static final class Greedy {
        private static final int MANY = 100;

        public static void main(String[] arguments) {
            SocketBuffers buffers =
                    new SocketBuffers(exhausted -> Runtime.getRuntime().halt(TOLD));
            List<ByteBuf> held = new ArrayList<>();
            for (int i = 0; i < MANY; i++) {
                held.add(buffers.directBuffer(1 << 20));
            }
        }
    }
}
