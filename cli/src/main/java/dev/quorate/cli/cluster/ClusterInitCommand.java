package dev.quorate.cli.cluster;

import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.local.SecretFile;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** Only writes files: starts no node and connects to none. */
@Command(
        name = "init",
        description = "Write the configuration files of a new cluster: one for each founding node, and one for"
                + " nodes that join later.",
        footer = {
            "",
            "A node at HOST:PORT also uses PORT + 1 for other nodes and PORT + 2 for administration."
                    + " Begin with at least as many hosts as replicas: the number of replicas cannot be changed"
                    + " later. Nodes that join later use kvnode-join.yaml. The files hold secrets.",
            "",
            "Examples:",
            "  kvctl cluster init --out conf --founders a:7400,b:7400,c:7400 --insecure",
            "  kvnode run --config conf/kvnode-n1.yaml      on each host, with its own file",
            "  kvctl cluster init --like conf/kvnode-n1.yaml --name west --out west ..."
        })
public final class ClusterInitCommand extends KvctlCommand {
    /** The largest that takes two bytes in a version. */
    private static final int LAST_NUMBER = 16_383;

    private static final int TOKEN_BYTES = 32;
    private static final int LAST_CLIENT_PORT = 65_533;

    @Option(
            names = "--out",
            paramLabel = "FOLDER",
            defaultValue = ".",
            description = "Folder for the files. Default: the current one.")
    private Path out;

    @Option(
            names = "--founders",
            paramLabel = "HOST:PORT",
            split = ",",
            defaultValue = "127.0.0.1:7400",
            description = "Client address of each founding node. Default: one node, ${DEFAULT-VALUE}.")
    private List<String> founders;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of the cluster, for display only. Default: ${DEFAULT-VALUE}.")
    private String name = "quorate";

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Replicas of each key, 1 to 16. Default: ${DEFAULT-VALUE}.")
    private int replicas = FoundingFile.DEFAULT_REPLICAS;

    @Option(
            names = "--slots",
            paramLabel = "NUMBER",
            description = "Slots of the ring, a power of two up to 65536. Default: ${DEFAULT-VALUE}.")
    private int slots = FoundingFile.DEFAULT_SLOTS;

    @Option(
            names = "--own-hosts",
            description = "Give each node its own host label, so that nodes on one machine can hold replicas of the"
                    + " same key.")
    private boolean ownHosts;

    @Option(
            names = "--insecure",
            description = "Allow addresses that other machines can reach, without encryption or authentication.")
    private boolean insecure;

    @Option(
            names = "--like",
            paramLabel = "FILE",
            description = "Make a cluster that can be linked with another one. FILE is the configuration of a founding"
                    + " node there. Copies the file's hash seed, cluster key, buckets, dictionaries and record limits,"
                    + " and its replicas and slots unless you set them.")
    private @Nullable Path like;

    @Override
    protected ExitCode run() throws IOException {
        List<Endpoint> addresses = founders.stream().map(Endpoint::parse).toList();
        FoundingFile model = like == null
                ? null
                : FoundingFile.read(
                        terminal().workingDirectory().resolve(like), terminal().environment());
        if (model != null) {
            ParseResult given = spec().commandLine().getParseResult();
            replicas = given.hasMatchedOption("--replicas") ? replicas : model.replicas();
            slots = given.hasMatchedOption("--slots") ? slots : model.slots();
        }
        check(addresses);
        Family family = model == null ? Family.random(List.of()) : model.family();
        Path folder = terminal().workingDirectory().resolve(out);
        SortedMap<Path, ByteString> files = new TreeMap<>();
        String clusterId = UUID.randomUUID().toString();
        SecureRandom random = new SecureRandom();
        // At random, because the file does not show the numbers of other linked clusters.
        int clusterNumber = model == null
                ? 1
                : random.ints(2, LAST_NUMBER + 1)
                        .filter(drawn -> drawn != model.number())
                        .findFirst()
                        .orElseThrow();
        String shared = shared(clusterId, clusterNumber, family, addresses);
        String token = SecretFile.randomHex(random, TOKEN_BYTES);
        for (int number = 1; number <= addresses.size(); number++) {
            files.put(
                    folder.resolve("kvnode-n" + number + ".yaml"),
                    ByteString.copyFromUtf8("# Founding node n" + number + " of cluster " + name + ".\nnode: n" + number
                            + "\n" + shared + "\n# A secret. Nodes need it to join.\njoinToken: \"" + token + "\"\n"));
        }
        files.put(folder.resolve("kvnode-join.yaml"), ByteString.copyFromUtf8(joining(token, family, addresses)));
        family.dictionaries().forEach((file, content) -> files.put(folder.resolve(file), content));
        for (Path file : files.keySet()) {
            if (Files.exists(file)) {
                throw CommandFailure.precondition(
                        file + " exists already; nothing was written", "choose another folder with --out");
            }
        }
        Files.createDirectories(folder);
        for (Map.Entry<Path, ByteString> file : files.entrySet()) {
            SecretFile.write(file.getKey(), file.getValue().toByteArray());
        }
        int owners = owners(addresses);
        if (family.replicasOfDefault() < owners) {
            say("warning: the bucket 'default' has " + family.replicasOfDefault() + " replicas, not " + owners
                    + ". To change that, list {name: default, id: 1, n: " + owners
                    + "} under 'buckets' in each founding file before the first start");
        }
        report(clusterId, clusterNumber, new ArrayList<>(files.keySet()), addresses);
        if (model != null) {
            reportLinking(family, addresses);
        }
        return ExitCode.OK;
    }

    private void check(List<Endpoint> addresses) {
        require(addresses.stream().distinct().count() == addresses.size(), "--founders has an address twice");
        for (Endpoint address : addresses) {
            if (address.port() > LAST_CLIENT_PORT) {
                throw CommandFailure.usage(
                        address + ": the node also needs the two ports above it",
                        "choose a port up to " + LAST_CLIENT_PORT);
            }
            if (!insecure && !isLoopback(address.host())) {
                throw CommandFailure.usage(
                        address
                                + " can be reached by other machines, and connections are neither encrypted nor authenticated",
                        "add --insecure to accept that");
            }
        }
        require(replicas >= 1 && replicas <= 16, "--replicas must be 1 to 16, not " + replicas);
        require(
                slots >= 1 && slots <= 1 << 16 && Integer.bitCount(slots) == 1,
                "--slots must be a power of two from 1 to 65536, such as 1024, not " + slots);
        require(name.matches("[A-Za-z0-9._-]{1,64}"), "--name must have 1 to 64 characters of A-Z a-z 0-9 . _ -");
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    private String shared(String clusterId, int clusterNumber, Family family, List<Endpoint> addresses) {
        String head =
                """
                cluster:
                  id: %s
                  number: %s
                  name: %s
                hashSeed: "%s"
                clusterKey: "%s"
                replicas: %s
                slots: %s
                """.formatted(clusterId, clusterNumber, name, family.hashSeed(), family.clusterKey(), replicas, slots);
        StringBuilder yaml =
                new StringBuilder(head + storageAndSecurity(family) + family.recordsYaml(owners(addresses)));
        yaml.append("# All founding nodes, with the same labels in each of their files.\nmembers:\n");
        for (int number = 1; number <= addresses.size(); number++) {
            Endpoint client = addresses.get(number - 1);
            String host = ownHosts ? ", host: h" + number : "";
            yaml.append("  - {id: n%s, client: \"%s\", peer: \"%s\", admin: \"%s\"%s}\n"
                    .formatted(number, client, above(client, 1), above(client, 2), host));
        }
        return yaml.toString();
    }

    private String storageAndSecurity(Family family) {
        return family.storageYaml() + (insecure ? "insecure: true\n" : "");
    }

    private static Endpoint above(Endpoint client, int ports) {
        return new Endpoint(client.host(), client.port() + ports);
    }

    private String joining(String token, Family family, List<Endpoint> addresses) {
        StringBuilder yaml = new StringBuilder("# A node that joins cluster " + name + ".\n")
                .append("listen:\n  client: 127.0.0.1:7400\n  peer: 127.0.0.1:7401\n  admin: 127.0.0.1:7402\n")
                .append(storageAndSecurity(family))
                .append("join:\n  seeds:\n");
        addresses.forEach(client -> yaml.append("    - \"" + above(client, 1) + "\"\n"));
        return yaml + "  token: \"" + token + "\"\n"
                + "  # Optional: weight: 1, datacenter: dc1, rack: rack1, host: the host of listen.client.\n";
    }

    private void report(String clusterId, int clusterNumber, List<Path> files, List<Endpoint> addresses) {
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("clusterId", clusterId);
            json.addProperty("clusterNumber", clusterNumber);
            json.add("files", Json.strings(files.stream().map(Path::toString).toList()));
            printJson(json);
        } else {
            files.forEach(file -> printLine(file.toString()));
        }
        int hosts = owners(addresses);
        if (hosts < replicas) {
            say("warning: with " + hosts + (hosts == 1 ? " host" : " hosts") + ", each key has " + hosts
                    + " instead of "
                    + replicas + " replicas, and this cannot be changed later: begin with " + replicas
                    + " hosts, or use --own-hosts for a cluster on one machine");
        }
        say("the files hold secrets; next: kvnode run --config " + files.get(0).resolveSibling("kvnode-n1.yaml")
                + ", and the same for each node with its own file");
    }

    private void reportLinking(Family family, List<Endpoint> addresses) {
        int owners = owners(addresses);
        for (Family.BucketSettings bucket : family.buckets()) {
            if (!bucket.fits(owners)) {
                say("bucket " + bucket.name() + " gets n " + owners
                        + " and majorities for r and w, because this cluster has fewer replicas");
            }
        }
        say("the file does not show what 'kvctl bucket' has changed in the other cluster: compare 'kvctl bucket ls' in"
                + " both before you link them, and add missing buckets with 'kvctl bucket create NAME --id ID'");
        if (!family.dictionaries().isEmpty()) {
            say("each founding node needs the .dict files beside its configuration");
        }
        say(
                "then run 'kvctl cluster upgrade' in each cluster, add all links of the new one, and in each other one: kvctl link add "
                        + name + " --at "
                        + addresses.stream()
                                .map(client -> above(client, 1).toString())
                                .collect(Collectors.joining(",")));
    }

    /** The replicas that a key really gets: at most one on each host. */
    private int owners(List<Endpoint> addresses) {
        long hosts = ownHosts
                ? addresses.size()
                : addresses.stream().map(Endpoint::host).distinct().count();
        return (int) Math.min(replicas, hosts);
    }
}
