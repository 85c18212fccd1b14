package dev.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.StartsProcesses;
import dev.quorate.cli.terminal.CommandFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Set;
import org.junit.jupiter.api.Test;

@StartsProcesses
class FreePortsTest {
    @Test
    void portsAreTenApart() {
        assertThat(FreePorts.USUAL.where(port -> true).triples(3)).containsExactly(7400, 7410, 7420);
    }

    @Test
    void anyTakenPortOfAThreeMovesThemOn() {
        assertThat(FreePorts.USUAL.where(port -> port != 7402 && port != 7421).triples(3))
                .containsExactly(7410, 7430, 7440);
    }

    @Test
    void fromAChosenPortOnTheProxiesLieBetweenTheNodes() {
        FreePorts ports = FreePorts.beginningAt(9001).where(port -> true);
        assertThat(ports.triples(2)).containsExactly(9001, 9011);
        assertThat(ports.betweenNodes()).isEqualTo(9005);
        assertThat(ports.beside(Set.of(9005, 9006, 9007)).betweenNodes()).isEqualTo(9015);
        assertThat(ports.betweenClusters()).isEqualTo(9008);
        assertThat(ports.beside(Set.of(9008, 9009, 9010)).betweenClusters()).isEqualTo(9018);
    }

    @Test
    void aServerOnAllAddressesIsFoundWithoutBindingItsPort() throws IOException {
        int port = dev.quorate.testing.FreePorts.next();
        InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        assertThat(FreePorts.free(port)).isTrue();

        try (ServerSocket server = new ServerSocket(port)) {
            assertThat(FreePorts.isAnswered(loopback)).isTrue();
            assertThat(FreePorts.free(server.getLocalPort())).isFalse();
        }
    }

    @Test
    void noneFreeIsAnError() {
        assertThatThrownBy(() -> FreePorts.USUAL.where(port -> false).triple()).isInstanceOf(CommandFailure.class);
    }
}
