package dev.quorate.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.ThisRelease;
import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** HAProxy with the configuration of docs/operate/load-balancers.md, in which only the addresses are replaced. */
record Haproxy(Process process, int port) implements AutoCloseable {
    /** Skips the test if HAProxy is not installed. The cluster has three nodes with monitoring ports. */
    static Haproxy before(Cluster cluster, Path folder) throws IOException {
        Matcher example = Pattern.compile("(?s)```\n(defaults\n.*?)```")
                .matcher(Files.readString(ThisRelease.CHECKOUT.resolve("docs/operate/load-balancers.md")));
        assertThat(example.find()).isTrue();
        int port = FreePorts.next();
        String text = example.group(1)
                .replace("bind :7400", "bind 127.0.0.1:" + port)
                .replace("abns@quorate", "abns@quorate-" + port);
        for (ClusterNode node : cluster.nodes()) {
            String host = Character.toString('a' + node.number() - 1);
            String check = " port " + node.status().getMonitoringAddress().replaceFirst(".*:", "") + "\n";
            text = text.replace("addr " + host + "\n", "addr 127.0.0.1" + check)
                    .replace(" " + host + ":7400\n", " " + node.clientAddress() + check);
        }
        Path file = Files.writeString(folder.resolve("haproxy.cfg"), "global\n    maxconn 100\n" + text);
        ProcessBuilder builder = new ProcessBuilder("haproxy", "-db", "-f", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("haproxy.log").toFile());
        try {
            Process process = builder.start();
            Orphans.started(process);
            return new Haproxy(process, port);
        } catch (IOException missing) {
            return abort("haproxy is not installed");
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
