package dev.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FreePortsTest {
    @Test
    void rowsDoNotOverlapAndLieInBlocksThatNoOtherProcessCanReserve() {
        List<Integer> ports = Stream.generate(() -> FreePorts.firstOf(3))
                .limit(80)
                .flatMap(first -> Stream.of(first, first + 1, first + 2))
                .toList();

        assertThat(ports).doesNotHaveDuplicates().allMatch(FreePorts::isFree);
        assertThat(ports.stream().map(port -> port - port % FreePorts.PORTS_OF_A_BLOCK))
                .noneMatch(FreePorts::isFree);
    }

    @Test
    void aPortOnWhichAServerListensIsNotFree() throws IOException {
        int port = FreePorts.next();
        try (ServerSocket server = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(FreePorts.isFree(server.getLocalPort())).isFalse();
        }
    }
}
