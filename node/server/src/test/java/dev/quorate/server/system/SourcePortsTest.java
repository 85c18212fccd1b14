package dev.quorate.server.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SourcePortsTest {
    /** Prints the ports for three of eight loops. */
    public static void main(String[] arguments) {
        for (int loop = 0; loop < 3; loop++) {
            InetSocketAddress source = SourcePorts.leadingTo(loop, 8, 7401);
            System.out.println(source == null ? "any" : String.valueOf(source.getPort()));
        }
    }

    @Test
    @Tag("full")
    void portsKeepToTheRangeAndTheReservationsOfTheSystem() throws Exception {
        String narrow =
                "echo 40000 40003 >/proc/sys/net/ipv4/ip_local_port_range && echo 40000-40002 >/proc/sys/net/ipv4/ip_local_reserved_ports";
        assumeTrue(inOwnNetwork(narrow).waitFor() == 0, "needs network namespaces");

        Process picker =
                inOwnNetwork(narrow + " && exec \"$JAVA\" " + getClass().getName());

        assertThat(new String(picker.getInputStream().readAllBytes(), UTF_8).lines())
                .containsExactly("any", "40003", "any");
    }

    private static Process inOwnNetwork(String script) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec unshare -rn sh -c \"$0\"", script);
        builder.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        return builder.start();
    }
}
