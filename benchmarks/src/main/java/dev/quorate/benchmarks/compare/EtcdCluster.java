package dev.quorate.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three nodes of etcd on loopback, in plaintext and with the defaults of its release. As in Quorate, a majority syncs each write before its answer. */
public final class EtcdCluster extends OtherStore {
    private final String program;
    private final String version;

    /** @param program a name on the PATH, or an absolute path */
    public EtcdCluster(Path folder, String program) throws InterruptedException {
        super("etcd", folder, "install Debian's etcd-server or conda-forge's etcd, and name it with --etcd");
        this.program = program;
        this.version = versionLine(program).replace(" Version:", "");
    }

    @Override
    List<String> command(int node) {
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
        return "http://" + HOST + ":" + peerPort(node);
    }

    /** Starts the nodes, and returns a client that puts this value. */
    public EtcdTarget startWithClient(Duration timeout, byte[] value) throws IOException, InterruptedException {
        start();
        return new EtcdTarget(addresses(), timeout, key -> value);
    }

    /** For example "etcd 3.4.23". */
    public String version() {
        return version;
    }

    public List<String> addresses() {
        return IntStream.rangeClosed(1, NODES)
                .mapToObj(node -> HOST + ":" + clientPort(node))
                .toList();
    }
}
