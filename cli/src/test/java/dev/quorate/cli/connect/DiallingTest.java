package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.testing.FreePorts;
import dev.quorate.testing.Patience;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every kind of address is dialled, and never through a proxy. It runs alone, because it changes system properties. */
@Isolated
class DiallingTest {
    private static void put(Endpoint endpoint, Duration timeout, Channels.Names names) {
        try (ClusterConnection cluster = new ClusterConnection(List.of(endpoint), timeout, names)) {
            cluster.call(Effect.WRITES, stubs -> stubs.kv().put(PutRequest.getDefaultInstance()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "with_underscores.invalid"})
    void aNameIsDialledWithoutAProxy(String name) throws Exception {
        String host = System.getProperty("https.proxyHost");
        String port = System.getProperty("https.proxyPort");
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                NamedNode node = new NamedNode("shop")) {
            System.setProperty("https.proxyHost", "127.0.0.1");
            System.setProperty("https.proxyPort", Integer.toString(proxy.getLocalPort()));
            put(new Endpoint(name, node.endpoint().port()), Patience.LIMIT, any ->
                    new InetAddress[] {InetAddress.getLoopbackAddress()});
            assertThat(node.puts).hasValue(1);
        } finally {
            restore("https.proxyHost", host);
            restore("https.proxyPort", port);
        }
    }

    /** The name has an empty label, so the resolver refuses it without asking a name server. A time limit that passes gives the same kind of error. */
    @ParameterizedTest
    @ValueSource(strings = {"[::1]", "[::1%1]", "[::1%lo]", "no_such_host..invalid"})
    void anAddressWithoutANodeIsNamed(String host) {
        String address = host + ":" + FreePorts.next();

        CommandFailure failure = catchThrowableOfType(
                CommandFailure.class,
                () -> put(Endpoint.parse(address), Duration.ofSeconds(5), InetAddress::getAllByName));

        assertThat(failure.exitCode()).isEqualTo(ExitCode.CANNOT_CONNECT);
        assertThat(failure.text()).startsWith(address + ": connect: ");
    }

    private static void restore(String property, String value) {
        if (value == null) {
            System.clearProperty(property);
        } else {
            System.setProperty(property, value);
        }
    }
}
