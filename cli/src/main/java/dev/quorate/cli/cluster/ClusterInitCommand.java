package dev.quorate.cli.cluster;

import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.NewFile;
import dev.quorate.cli.terminal.NewToken;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.InitClusterResponse;
import dev.quorate.proto.admin.v1.RestoreClusterRequest;
import dev.quorate.proto.admin.v1.RestoreClusterResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Founds a cluster of the nodes that wait for one, or writes founding files. */
@Command(
        name = "init",
        description =
                "Bootstrap a cluster of the nodes that wait for one, or write configuration files that list its members.",
        footer = {
            "",
            "All seeds must run. A second 'init' makes no second cluster while one seed keeps its disk. With fewer hosts than replicas, each key has one on each host, until 'kvctl cluster replicas' raises that.",
            "",
            "With your own CA, it also prints the token of the user 'admin'. " + WaitingNodes.LOST_TOKEN + ".",
            "",
            "With --members, --out, --own-hosts or --insecure, or if no node waits, it writes bootstrap files. They hold secrets. A node at HOST:PORT also uses PORT + 1 for other nodes and PORT + 2 for administration. Nodes that join later use kvnode-join.yaml.",
            "",
            "With --from-snapshot, each node fetches its part from the store that snapshots.store names. As many nodes must wait as the snapshot has members. If the command is interrupted, the nodes go on, and the same command shows their progress.",
            "",
            "Examples:",
            "  kvctl cert ca --out ca.pem                once; copy it to each machine",
            "  kvnode run --ca ca.pem --seeds a,b,c      on each machine",
            "  kvctl cluster init --nodes 3              once, on one of them",
            "  kvctl cluster init --like east.family --name west",
            "  kvctl cluster init --from-snapshot friday",
            "  kvctl cluster init --out conf --members a:7400,b:7400,c:7400 --insecure"
        })
public final class ClusterInitCommand extends KvctlCommand {
    /** The largest that takes two bytes in a version. */
    static final int LAST_NUMBER = 16_383;

    private static final Duration WAIT = Duration.ofSeconds(10);
    private static final Duration WAIT_FOR_NUMBER = Duration.ofSeconds(60);
    private static final int SHORT_ID = 8;

    @Option(names = "--nodes", paramLabel = "NUMBER", description = "Wait until exactly so many nodes are there.")
    private int nodes;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "Time limit for missing nodes. Default: 10s, with --nodes or --from-snapshot 60s.")
    private @Nullable Duration patience;

    @Option(
            names = "--number",
            paramLabel = "NUMBER",
            description = "Unique among linked clusters, 1 to 16383. Default: 1, with --like a random one.")
    private int number;

    @Option(
            names = "--out",
            paramLabel = "FOLDER",
            defaultValue = ".",
            description = "Write bootstrap files to this folder. Default: the current one.")
    private Path out;

    @Option(
            names = {"--members", "--founders"},
            paramLabel = "HOST:PORT",
            split = ",",
            defaultValue = "127.0.0.1:7400",
            description =
                    "Write bootstrap files for nodes with these client addresses. Default: one node, ${DEFAULT-VALUE}.")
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
            description =
                    "In bootstrap files: give each node its own host label, so that nodes on one machine can hold replicas of the"
                            + " same key.")
    private boolean ownHosts;

    @Option(
            names = "--insecure",
            description =
                    "In bootstrap files: allow addresses that other machines can reach, without encryption or authentication.")
    private boolean insecure;

    @Option(
            names = "--like",
            paramLabel = "FILE",
            description =
                    "Make a cluster that can be linked with another one, and has its replicas and slots unless you set them. FILE is from 'kvctl cluster family' there; for bootstrap files, it is one of that cluster's bootstrap files.")
    private @Nullable Path like;

    @Option(
            names = "--token-only",
            description = "With your own CA: print only the token of the user 'admin' on standard output.")
    private boolean tokenOnly;

    @Option(
            names = "--token-out",
            paramLabel = "FILE",
            description = "With your own CA: write the token of the user 'admin' to this new file, with mode 0600.")
    private @Nullable Path tokenOut;

    @Mixin
    private RestoreOptions restore;

    @Override
    protected ExitCode run() throws IOException, InterruptedException {
        check();
        Optional<RestoreClusterRequest> fromSnapshot = restore.request();
        if (fromSnapshot.isPresent()) {
            restore(fromSnapshot.get());
            return ExitCode.OK;
        }
        Path model = like == null ? null : terminal().workingDirectory().resolve(like);
        Optional<ByteString> family = model == null ? Optional.empty() : FamilyFile.read(model);
        boolean forNodes = family.isPresent() || given("--nodes", "--wait", "--token-out");
        boolean forFiles =
                given("--members", "--out", "--own-hosts", "--insecure") || model != null && family.isEmpty();
        require(
                !forNodes || !forFiles,
                "--nodes, --wait, --token-out and a file of 'kvctl cluster family' are for nodes that wait; --members, --out, --own-hosts, --insecure and a node's configuration are for bootstrap files");
        if (forFiles || !foundWaitingNodes(family.orElse(ByteString.EMPTY), forNodes || hasAuthority())) {
            writeFiles(
                    model == null ? null : FoundingFile.read(model, terminal().environment()));
        }
        return ExitCode.OK;
    }

    private void restore(RestoreClusterRequest request) throws InterruptedException {
        for (String option : List.of(
                "--number",
                "--out",
                "--members",
                "--name",
                "--replicas",
                "--slots",
                "--own-hosts",
                "--insecure",
                "--like",
                "--token-only",
                "--token-out")) {
            require(
                    !given(option),
                    "--from-snapshot takes the settings and users of the snapshot, so it excludes " + option);
        }
        RestoreClusterResponse cluster = new ClusterRestore(
                        Endpoint.of(options()), options().timeout(), this::say)
                .run(request.toBuilder().setNodes(nodes).build(), patience == null ? WAIT_FOR_NUMBER : patience);
        Table table = new Table("NODE", "ADDRESS", "RACK");
        cluster.getNodesList().forEach(node -> table.row(node.getId(), node.getPeerAddress(), node.getRack()));
        result(ClusterRestore.json(cluster), table.toString());
        terminal().out().flush();
        say("cluster " + cluster.getClusterId() + " is restored from snapshot " + cluster.getSnapshotName());
        say(RestoreOptions.SWITCHED_OFF);
        say(FenceOption.note(request.getFenceAbove()));
        say("next: check 'kvctl cluster status', and restart your applications");
    }

    private boolean given(String... names) {
        return Stream.of(names).anyMatch(spec().commandLine().getParseResult()::hasMatchedOption);
    }

    private void check() {
        require(replicas >= 1 && replicas <= 16, "--replicas must be 1 to 16, not " + replicas);
        require(
                slots >= 1 && slots <= 1 << 16 && Integer.bitCount(slots) == 1,
                "--slots must be a power of two from 1 to 65536, such as 1024, not " + slots);
        require(name.matches("[A-Za-z0-9._-]{1,64}"), "--name must have 1 to 64 characters of A-Z a-z 0-9 . _ -");
        require(!given("--nodes") || nodes >= 1, "--nodes must be at least 1, not " + nodes);
        require(
                !given("--number") || number >= 1 && number <= LAST_NUMBER,
                "--number must be 1 to " + LAST_NUMBER + ", not " + number);
    }

    /** Founding files have no use for one, so the nodes may only be slow to start. */
    private boolean hasAuthority() {
        return options().ca().isPresent()
                || Files.exists(Credentials.DEFAULT_CA)
                || Files.exists(terminal().workingDirectory().resolve("ca.pem"));
    }

    /** False if none was expected, and none waits. */
    private boolean foundWaitingNodes(ByteString family, boolean expected) throws InterruptedException {
        NewFile tokenFile = NewFile.named(tokenOut, terminal());
        NewToken token = NewToken.draw();
        InitClusterRequest request = InitClusterRequest.newBuilder()
                .setName(name)
                .setNumber(number)
                .setReplicas(given("--replicas") ? replicas : 0)
                .setSlots(given("--slots") ? slots : 0)
                .setNodes(nodes)
                .setFamily(family)
                .setAdminTokenSha256(token.sha256())
                .build();
        List<Endpoint> endpoints = Endpoint.of(options());
        WaitingNodes waiting = new WaitingNodes(endpoints, options().timeout(), this::say);
        Optional<InitClusterResponse> founded = waiting.found(
                stubs -> stubs.founding().initCluster(request),
                patience != null ? patience : nodes == 0 ? WAIT : WAIT_FOR_NUMBER,
                expected);
        if (founded.isEmpty()) {
            say("no node at " + endpoints.get(0) + " waits for a cluster, so this writes bootstrap files");
            return false;
        }
        boolean hasToken = founded.get().getAdminCreated();
        if (tokenFile != null && hasToken) {
            tokenFile.writeSecret(token.text() + "\n");
            say("wrote the token of the user 'admin' to " + tokenFile);
        } else if (tokenFile != null) {
            say(tokenFile + " was not written: only a cluster with your own CA begins with a token");
        }
        report(founded.get(), token, hasToken && tokenFile == null);
        boolean refused = waiting.awaitService();
        String authority =
                founded.get().getAdminCreated() ? " --ca ca.crt --token-file FILE" : refused ? " --ca ca.pem" : "";
        say(
                family.isEmpty()
                        ? "next: kvctl" + authority + " put hello world"
                        : "next: 'kvctl" + authority
                                + " link add' here for each other cluster, and there for this one");
        return true;
    }

    private void report(InitClusterResponse cluster, NewToken token, boolean showsToken) {
        Table table = new Table("NODE", "ADDRESS", "RACK", "RELEASE");
        JsonArray members = new JsonArray();
        for (InitClusterResponse.Founder node : cluster.getNodesList()) {
            table.row(node.getId(), node.getPeerAddress(), node.getRack(), node.getRelease());
            JsonObject member = new JsonObject();
            member.addProperty("id", node.getId());
            member.addProperty("peerAddress", node.getPeerAddress());
            member.addProperty("clientAddress", node.getClientAddress());
            member.addProperty("datacenter", node.getDatacenter());
            member.addProperty("rack", node.getRack());
            member.addProperty("release", node.getRelease());
            members.add(member);
        }
        JsonObject json = new JsonObject();
        json.addProperty("clusterId", cluster.getClusterId());
        json.addProperty("clusterNumber", cluster.getNumber());
        json.addProperty("replicas", cluster.getReplicas());
        json.addProperty("slots", cluster.getSlots());
        json.add("nodes", members);
        if (showsToken) {
            protectOutput();
            json.addProperty("adminToken", token.text());
        }
        if (showsToken && tokenOnly && !options().json()) {
            // As 'user add' does, so that standard output can be the token's file.
            say(table.toString().stripTrailing());
            printLine(token.text());
        } else {
            result(json, table + (showsToken ? token.text() + "\n" : ""));
        }
        terminal().out().flush();

        say("bootstrapped cluster " + cluster.getName() + " ("
                + cluster.getClusterId().substring(0, SHORT_ID) + "): " + counted(cluster.getNodesCount(), "node")
                + ", " + counted(cluster.getReplicas(), "replica") + ", " + counted(cluster.getSlots(), "slot"));
        if (cluster.getReplicas() < cluster.getWantedReplicas()) {
            say("warning: with " + counted(cluster.getReplicas(), "host") + ", each key has "
                    + cluster.getReplicas() + " instead of " + cluster.getWantedReplicas()
                    + " replicas. When more nodes wait to join, run: kvctl cluster replicas "
                    + cluster.getWantedReplicas());
        }
        cluster.getLinearizableBucketsList().forEach(bucket -> say(BucketChanges.noTwinOf(bucket)));
        if (showsToken) {
            say("the token of the user 'admin' is shown once, on standard output: keep it in a file");
        }
    }

    private static String counted(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private void result(JsonObject json, String text) {
        if (options().json()) {
            printJson(json);
        } else {
            print(text);
        }
    }

    private void writeFiles(@Nullable FoundingFile model) throws IOException {
        FoundingFiles.Wish wish = new FoundingFiles.Wish(
                name,
                number,
                model == null || given("--replicas") ? replicas : model.replicas(),
                model == null || given("--slots") ? slots : model.slots(),
                founders,
                ownHosts,
                insecure);
        FoundingFiles.Output output = new FoundingFiles.Output() {
            @Override
            public void result(JsonObject json, String text) {
                ClusterInitCommand.this.result(json, text);
            }

            @Override
            public void say(String line) {
                ClusterInitCommand.this.say(line);
            }
        };
        new FoundingFiles(wish, model, terminal().workingDirectory().resolve(out), output).write();
    }
}
