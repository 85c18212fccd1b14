package dev.quorate.benchmarks;

import dev.quorate.cli.terminal.CommandFailure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three nodes of etcd on loopback, in plaintext and with the defaults of its release. As in Quorate, a majority syncs each write before its answer. */
final class EtcdCluster implements AutoCloseable {
    private static final int NODES = 3;
    private static final String HOST = "127.0.0.1";
    private static final String ADVICE = "install Debian's etcd-server or conda-forge's etcd, or leave out --etcd";

    private final OtherStore store;
    private final String version;
    /** Those for clients, then those for peers. */
    private final List<Integer> ports = OtherStore.freePorts(2 * NODES);

    private EtcdCluster(Path folder, String version) throws IOException {
        this.store = new OtherStore("etcd", folder);
        this.version = version;
    }

    /** @param program a name on the PATH, or an absolute path */
    static EtcdCluster start(Path folder, String program) throws IOException, InterruptedException {
        String version = Programs.output(Path.of("."), program, "--version")
                .flatMap(text -> text.lines().findFirst())
                .orElseThrow(() -> CommandFailure.usage("cannot run " + program + "; nothing was measured", ADVICE));
        EtcdCluster cluster = new EtcdCluster(folder, version.replace(" Version:", ""));
        try {
            for (int node = 1; node <= NODES; node++) {
                cluster.store.launch(cluster.command(program, node));
            }
            for (int node = 1; node <= NODES; node++) {
                cluster.store.awaitPort(node, new InetSocketAddress(HOST, cluster.ports.get(node - 1)), ADVICE);
            }
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            cluster.close();
            throw failed;
        }
    }

    private List<String> command(String program, int node) {
        String clientUrl = "http://" + addresses().get(node - 1);
        String members = IntStream.rangeClosed(1, NODES)
                .mapToObj(each -> "n" + each + "=" + peerUrl(each))
                .collect(Collectors.joining(","));
        return List.of(
                program,
                "--name=n" + node,
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl(node),
                "--initial-advertise-peer-urls=" + peerUrl(node),
                "--initial-cluster=" + members);
    }

    private String peerUrl(int node) {
        return "http://" + HOST + ":" + ports.get(NODES + node - 1);
    }

    /** For example "etcd 3.4.23". */
    String version() {
        return version;
    }

    List<String> addresses() {
        return ports.subList(0, NODES).stream().map(port -> HOST + ":" + port).toList();
    }

    ServerProcesses processes() {
        return store.processes();
    }

    @Override
    public void close() {
        store.close();
    }
}
