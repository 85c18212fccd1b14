package dev.quorate.integration.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.PassingFailures;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Runs the pods of the StatefulSet as processes, each with a network, mounts and a host name of its own. All namespaces belong to
 * processes of this class, so nothing of the machine changes. Needs root on Linux.
 */
final class Pods implements AutoCloseable {
    private record Pod(String address, Process namespaces, Process node) {}

    private final Manifests manifests;
    private final Path folder;
    private final Process network;
    private final Map<String, Pod> running = new TreeMap<>();
    private int lastAddress = 1;

    /** @param folder has the unpacked package in {@code image}, and the files of the volume {@code configuration} */
    Pods(Manifests manifests, Path folder) throws IOException, InterruptedException {
        this.manifests = manifests;
        this.folder = folder;
        shell("cp -a /etc etc; mkdir -p etc/quorate");
        this.network = hold(
                "-n",
                "ip link set lo up; ip link add pods type bridge; ip address add 10.77.0.1/24 dev pods; ip link set pods up");
    }

    /** Namespaces that last until the process loses its input. */
    private Process hold(String kinds, String script) throws IOException {
        Process holder = new ProcessBuilder("unshare", kinds, "sh", "-ec", script + "; echo ready; exec cat")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        Orphans.started(holder);
        assertThat(holder.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("ready");
        return holder;
    }

    private void shell(String script) throws IOException, InterruptedException {
        Ended ended = run(List.of("sh", "-ec", script));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
    }

    private Ended run(List<String> command) throws IOException, InterruptedException {
        return Programs.run(command, Map.of(), folder, Patience.LIMIT.multipliedBy(2));
    }

    /** With a new address, and the volume that the pod of this name had. */
    void start(String name) throws IOException, InterruptedException {
        String address = "10.77.0." + ++lastAddress;
        Process namespaces = hold("-nmu", mounts(name) + "; hostname " + name + "; ip link set lo up");
        shell("""
                nsenter -t %1$s -n sh -ec 'ip link add to%3$s type veth peer name eth0 netns %2$s; ip link set to%3$s master pods up'
                nsenter -t %2$s -n sh -ec 'ip address add %4$s/24 dev eth0; ip link set eth0 up'
                """.formatted(network.pid(), namespaces.pid(), lastAddress, address));
        running.put(name, new Pod(address, namespaces, null));
        publishNames();
        List<String> command = inside(name, "kvnode");
        command.addAll(manifests.arguments(name));
        Process node = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(name + ".log").toFile()))
                .start();
        Orphans.started(node);
        running.put(name, new Pod(address, namespaces, node));
    }

    /** Volumes belong to root and the pod's group. The folder itself may be below {@code /tmp}, so all paths into it are relative. */
    private String mounts(String name) {
        String group =
                manifests.statefulSet("template/spec/securityContext/fsGroup").getAsString();
        int mode = manifests
                .statefulSet("template/spec/volumes/0/projected/defaultMode")
                .getAsInt();
        List<String> steps = new ArrayList<>(List.of(
                "chgrp -R " + group + " configuration",
                "chmod " + Integer.toOctalString(mode) + " configuration/*",
                "mount --bind etc /etc; mount --bind image /opt; mount -t tmpfs none /var/lib"));
        for (JsonElement mount : manifests.container("volumeMounts").getAsJsonArray()) {
            String volume = Manifests.at(mount, "name").getAsString();
            String source = volume.equals("configuration") ? volume : volume + "-" + name;
            String target = Manifests.at(mount, "mountPath").getAsString();
            steps.add("mkdir -p %1$s %2$s; chgrp %3$s %1$s; chmod %4$s %1$s; mount --no-canonicalize --bind %1$s %2$s"
                    .formatted(source, target, group, source.equals(volume) ? "755" : "2775"));
        }
        return String.join("; ", steps);
    }

    /** In place of DNS. The service for clients leads to the last pod. */
    private void publishNames() throws IOException {
        String last = "";
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        for (Map.Entry<String, Pod> pod : running.entrySet()) {
            last = pod.getValue().address;
            String name = manifests.hostName(pod.getKey());
            hosts.append(last + " " + name + ".cluster.local " + name + " " + pod.getKey() + "\n");
        }
        String service = Manifests.at(manifests.object("Service", "quorate"), "metadata/name")
                .getAsString();
        Files.writeString(folder.resolve("etc/hosts"), hosts + last + " " + service + "." + Manifests.NAMESPACE + "\n");
    }

    private List<String> inside(String name, String... command) {
        JsonElement user = manifests.statefulSet("template/spec/securityContext");
        List<String> words = new ArrayList<>(List.of(
                "nsenter",
                "-t",
                "" + running.get(name).namespaces.pid(),
                "-n",
                "-m",
                "-u",
                "setpriv",
                "--no-new-privs",
                "--clear-groups",
                "--reuid",
                Manifests.at(user, "runAsUser").getAsString(),
                "--regid",
                Manifests.at(user, "runAsGroup").getAsString(),
                "env",
                "-i",
                "HOME=/nonexistent",
                "PATH=/opt/bin:/usr/bin:/bin",
                // Nothing here is about speed, and new nodes share the machine with those of another test.
                "KVCTL_TIMEOUT=30s",
                "KVNODE_OPTS=" + System.getenv().getOrDefault("KVNODE_OPTS", "")));
        manifests.environment(name).forEach((variable, value) -> words.add(variable + "=" + value));
        words.addAll(List.of(command));
        return words;
    }

    /** As {@code kubectl exec}; returns the output. */
    String exec(String name, String... command) {
        Ended ended = PassingFailures.outlast(List.of(command), () -> run(inside(name, command)));
        assertThat(ended.exitCode()).as(() -> ended + logs()).isZero();
        return ended.out();
    }

    /** The status of a probe, as the kubelet gets it; 000 without an answer. */
    String probe(String name, String probe) throws IOException, InterruptedException {
        String url = "http://" + running.get(name).address + manifests.probe(probe);
        return run(List.of(
                        "nsenter",
                        "-t",
                        "" + network.pid(),
                        "-n",
                        "curl",
                        "-s",
                        "-m60",
                        "--noproxy",
                        "*",
                        "-o",
                        "/dev/null",
                        "-w",
                        "%{http_code}",
                        url))
                .out();
    }

    /** With SIGTERM; returns whether the node has ended within the pod's grace period. */
    boolean delete(String name) throws InterruptedException {
        Pod pod = running.get(name);
        pod.node.destroy();
        boolean inTime = pod.node.waitFor(
                manifests
                        .statefulSet("template/spec/terminationGracePeriodSeconds")
                        .getAsInt(),
                TimeUnit.SECONDS);
        end(running.remove(name));
        return inTime;
    }

    String logs() {
        return running.keySet().stream()
                .map(name -> {
                    try {
                        return "\n" + name + ":\n" + Files.readString(folder.resolve(name + ".log"));
                    } catch (IOException unreadable) {
                        return "\n" + unreadable;
                    }
                })
                .collect(Collectors.joining());
    }

    private static void end(Pod pod) {
        if (pod.node != null) {
            pod.node.destroyForcibly().onExit().join();
        }
        pod.namespaces.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        running.values().forEach(Pods::end);
        network.destroyForcibly().onExit().join();
    }
}
