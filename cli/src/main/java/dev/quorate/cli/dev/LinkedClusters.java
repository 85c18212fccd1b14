package dev.quorate.cli.dev;

import dev.quorate.cli.cluster.Family;
import dev.quorate.cli.cluster.FoundingFile;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.LinkedFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Local clusters of one family, and the proxy that carries all traffic between them. {@link Mesh} links them. */
final class LinkedClusters implements ProxiedNetwork {
    /** Of each link. They lead to different nodes, so that the link survives the loss of some. */
    private static final int ADDRESSES = 3;

    private final ClusterFolder folder;
    private LinkedFile file;

    LinkedClusters(ClusterFolder folder, LinkedFile file) {
        this.folder = folder;
        this.file = file;
    }

    /** Chooses the ports of the proxy; founds no cluster yet. */
    static LinkedClusters create(ClusterFolder folder, List<String> names) throws IOException {
        Set<Integer> taken = new TreeSet<>();
        List<ClusterFile.ProxiedLink> links = new ArrayList<>();
        for (int from = 1; from <= names.size(); from++) {
            for (int to = 1; to <= names.size(); to++) {
                for (int i = 0; from != to && i < ADDRESSES; i++) {
                    links.add(withFreePort(folder, from, to, taken));
                }
            }
        }
        LinkedFile file = new LinkedFile(names, 0, new ClusterFile.Proxy(links, null));
        file.write(folder);
        return new LinkedClusters(folder, file);
    }

    private static ClusterFile.ProxiedLink withFreePort(ClusterFolder folder, int from, int to, Set<Integer> taken)
            throws IOException {
        int port = FreePorts.of(folder).beside(taken).betweenClusters();
        taken.add(port);
        return new ClusterFile.ProxiedLink(from, to, port);
    }

    ClusterFolder folder() {
        return folder;
    }

    ClusterFile.Proxy proxy() {
        return file.proxy();
    }

    /** By name, without those that were wiped or are not founded yet. */
    Map<String, ClusterFile> existing() {
        Map<String, ClusterFile> existing = new LinkedHashMap<>();
        names().forEach(name -> folder.linked(name).read().ifPresent(cluster -> existing.put(name, cluster)));
        return existing;
    }

    /** Uses up a cluster number. The buckets count for the first cluster; the others are founded like it. */
    NodeConfiguration nextConfiguration(String name, List<String> buckets) throws IOException {
        Family family = existing().entrySet().stream()
                .min(Comparator.comparingInt(
                        other -> other.getValue().nodes().get(0).number()))
                .map(other -> folder.linked(other.getKey())
                        .configuration(other.getValue().nodes().get(0)))
                .map(configuration -> FoundingFile.read(configuration, Map.of()).family())
                .orElseGet(() -> Family.random(buckets));
        save(file.founded() + 1, proxy());
        return NodeConfiguration.of(name, file.founded(), family);
    }

    /** At which one cluster reaches another. */
    List<String> addresses(String from, String to) {
        return proxy().links().stream()
                .filter(link -> link.from() == number(from) && link.to() == number(to))
                .map(link -> "127.0.0.1:" + link.port())
                .toList();
    }

    /** Unless it runs and has all its ports. Replaces ports that other programs have taken. */
    void startProxy() throws IOException, InterruptedException {
        if (!proxy().alive()) {
            launchProxy();
        }
        for (int attempt = 1; new LinkProxy(folder).lostPorts(attempt); attempt++) {
            new LinkProxy(folder).end(proxy());
            launchProxy();
        }
    }

    private void launchProxy() throws IOException, InterruptedException {
        Set<Integer> taken = proxy().links().stream()
                .map(ClusterFile.ProxiedLink::port)
                .collect(Collectors.toCollection(TreeSet::new));
        List<ClusterFile.ProxiedLink> links = new ArrayList<>();
        for (ClusterFile.ProxiedLink link : proxy().links()) {
            links.add(FreePorts.free(link.port()) ? link : withFreePort(folder, link.from(), link.to(), taken));
        }
        new LinkProxy(folder).start(process -> save(file.founded(), new ClusterFile.Proxy(links, process)));
    }

    void stopProxy() throws IOException, InterruptedException {
        new LinkProxy(folder).stop(proxy());
    }

    private void save(int founded, ClusterFile.Proxy proxy) throws IOException {
        file = new LinkedFile(names(), founded, proxy);
        file.write(folder);
    }

    @Override
    public List<String> names() {
        return file.names();
    }

    @Override
    public int number(String name) {
        return file.position(name);
    }

    @Override
    public String name(int number) {
        return file.name(number);
    }

    @Override
    public FaultPlan faults() throws IOException {
        return FaultPlan.read(folder);
    }

    @Override
    public void disturb(FaultPlan plan) throws IOException, InterruptedException {
        new LinkProxy(folder).apply(proxy(), plan);
    }
}
