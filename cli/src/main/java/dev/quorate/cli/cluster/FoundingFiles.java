package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Secrets;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the configuration files of a cluster whose members are listed in them. Starts no node and connects to none. */
final class FoundingFiles {
    private static final int TOKEN_BYTES = 32;
    private static final int LAST_CLIENT_PORT = 65_533;

    /** @param number 0 to choose one */
    record Wish(
            String name,
            int number,
            int replicas,
            int slots,
            List<String> founders,
            boolean ownHosts,
            boolean insecure) {}

    /** Where the command's result and its remarks go. */
    interface Output {
        void result(JsonObject json, String text);

        void say(String line);
    }

    private final Wish wish;
    private final @Nullable FoundingFile model;
    private final Path folder;
    private final Output output;

    /** @param model of the cluster with which this one is to be linked */
    FoundingFiles(Wish wish, @Nullable FoundingFile model, Path folder, Output output) {
        this.wish = wish;
        this.model = model;
        this.folder = folder;
        this.output = output;
    }

    void write() throws IOException {
        List<Endpoint> addresses = wish.founders.stream().map(Endpoint::parse).toList();
        check(addresses);
        Family family = model == null ? Family.random(List.of()) : model.family();
        SortedMap<Path, ByteString> files = new TreeMap<>();
        String clusterId = UUID.randomUUID().toString();
        SecureRandom random = new SecureRandom();
        // At random, because the file does not show the numbers of other linked clusters.
        int clusterNumber = wish.number() != 0
                ? wish.number()
                : model == null
                        ? 1
                        : random.ints(2, ClusterInitCommand.LAST_NUMBER + 1)
                                .filter(drawn -> drawn != model.number())
                                .findFirst()
                                .orElseThrow();
        String shared = shared(clusterId, clusterNumber, family, addresses);
        String token = Secrets.randomHex(random, TOKEN_BYTES);
        for (int number = 1; number <= addresses.size(); number++) {
            files.put(
                    folder.resolve("kvnode-n" + number + ".yaml"),
                    ByteString.copyFromUtf8("# Bootstrap file of node n" + number + " of cluster " + wish.name
                            + ".\nnode: n" + number + "\n" + shared
                            + "\n# A secret. Nodes need it to join.\njoinToken: \"" + token + "\"\n"));
        }
        files.put(folder.resolve("kvnode-join.yaml"), ByteString.copyFromUtf8(joining(token, family, addresses)));
        family.dictionaries().forEach((file, content) -> files.put(folder.resolve(file), content));
        for (Path file : files.keySet()) {
            if (Files.exists(file)) {
                throw CommandFailure.precondition(
                        file + " exists already; nothing was written", "choose another folder with --out");
            }
        }
        DurableFiles.createFolders(folder, FileMode.BY_UMASK);
        for (Map.Entry<Path, ByteString> file : files.entrySet()) {
            DurableFiles.create(file.getKey(), file.getValue().toByteArray(), FileMode.OWNER_ONLY);
        }
        int owners = owners(addresses);
        if (family.replicasOfDefault() < owners) {
            output.say("warning: the bucket 'default' has " + family.replicasOfDefault() + " replicas, not " + owners
                    + ". To change that, list {name: default, id: 1, n: " + owners
                    + "} under 'buckets' in each bootstrap file before the first start");
        }
        report(clusterId, clusterNumber, new ArrayList<>(files.keySet()), addresses);
        if (model != null) {
            reportLinking(family, addresses);
        }
    }

    private void check(List<Endpoint> addresses) {
        CommandFailure.require(
                addresses.stream().distinct().count() == addresses.size(), "the list of members has an address twice");
        for (Endpoint address : addresses) {
            if (address.port() > LAST_CLIENT_PORT) {
                throw CommandFailure.usage(
                        address + ": the node also needs the two ports above it",
                        "choose a port up to " + LAST_CLIENT_PORT);
            }
            if (!wish.insecure && !isLoopback(address.host())) {
                throw CommandFailure.usage(
                        address
                                + " can be reached by other machines, and connections are neither encrypted nor authenticated",
                        "bootstrap the cluster with TLS, as 'kvctl cluster init --help' shows; or add --insecure to accept that");
            }
        }
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    private String shared(String clusterId, int clusterNumber, Family family, List<Endpoint> addresses) {
        String head = """
                cluster:
                  id: %s
                  number: %s
                  name: %s
                hashSeed: "%s"
                clusterKey: "%s"
                replicas: %s
                slots: %s
                """.formatted(
                clusterId, clusterNumber, wish.name, family.hashSeed(), family.clusterKey(), wish.replicas, wish.slots);
        StringBuilder yaml =
                new StringBuilder(head + storageAndSecurity(family) + family.recordsYaml(owners(addresses)));
        yaml.append("# All first members, with the same labels in each of their files.\nmembers:\n");
        for (int number = 1; number <= addresses.size(); number++) {
            Endpoint client = addresses.get(number - 1);
            String host = wish.ownHosts ? ", host: h" + number : "";
            yaml.append("  - {id: n%s, client: \"%s\", peer: \"%s\", admin: \"%s\"%s}\n"
                    .formatted(number, client, above(client, 1), above(client, 2), host));
        }
        return yaml.toString();
    }

    private String storageAndSecurity(Family family) {
        return family.storageYaml() + (wish.insecure ? "insecure: true\n" : "");
    }

    private static Endpoint above(Endpoint client, int ports) {
        return new Endpoint(client.host(), client.port() + ports);
    }

    private String joining(String token, Family family, List<Endpoint> addresses) {
        StringBuilder yaml = new StringBuilder("# A node that joins cluster " + wish.name + ".\n")
                .append("listen:\n  client: 127.0.0.1:7400\n  peer: 127.0.0.1:7401\n  admin: 127.0.0.1:7402\n")
                .append(storageAndSecurity(family))
                .append("join:\n  seeds:\n");
        addresses.forEach(client -> yaml.append("    - \"" + above(client, 1) + "\"\n"));
        return yaml + "  token: \"" + token + "\"\n"
                + "  # Optional: weight: 1, datacenter: dc1, rack: rack1, host: the host of listen.client.\n";
    }

    private void report(String clusterId, int clusterNumber, List<Path> files, List<Endpoint> addresses) {
        JsonObject json = new JsonObject();
        json.addProperty("clusterId", clusterId);
        json.addProperty("clusterNumber", clusterNumber);
        json.add("files", Json.strings(files.stream().map(Path::toString).toList()));
        output.result(json, files.stream().map(file -> file + "\n").collect(Collectors.joining()));
        int hosts = owners(addresses);
        if (hosts < wish.replicas) {
            output.say("warning: with " + hosts + (hosts == 1 ? " host" : " hosts") + ", each key has " + hosts
                    + " instead of "
                    + wish.replicas + " replicas until 'kvctl cluster replicas' raises that: begin with "
                    + wish.replicas
                    + " hosts, or use --own-hosts for a cluster on one machine");
        }
        output.say("the files hold secrets; next: kvnode run --config "
                + files.get(0).resolveSibling("kvnode-n1.yaml") + ", and the same for each node with its own file");
    }

    private void reportLinking(Family family, List<Endpoint> addresses) {
        int owners = owners(addresses);
        for (Family.BucketSettings bucket : family.buckets()) {
            if (!bucket.fits(owners)) {
                output.say("bucket " + bucket.name() + " gets n " + owners
                        + " and majorities for r and w, because this cluster has fewer replicas");
            }
        }
        output.say(
                "the file does not show what 'kvctl bucket' has changed in the other cluster: compare 'kvctl bucket ls' in"
                        + " both before you link them, and add missing buckets with 'kvctl bucket create NAME --id ID'");
        if (!family.dictionaries().isEmpty()) {
            output.say("each node needs the .dict files beside its bootstrap file");
        }
        output.say(
                "then run 'kvctl cluster upgrade' in each older cluster, add all links of the new one, and in each other one: kvctl link add "
                        + wish.name + " --at "
                        + addresses.stream()
                                .map(client -> above(client, 1).toString())
                                .collect(Collectors.joining(",")));
    }

    /** The replicas that a key really gets: at most one on each host. */
    private int owners(List<Endpoint> addresses) {
        long hosts = wish.ownHosts
                ? addresses.size()
                : addresses.stream().map(Endpoint::host).distinct().count();
        return (int) Math.min(wish.replicas, hosts);
    }
}
