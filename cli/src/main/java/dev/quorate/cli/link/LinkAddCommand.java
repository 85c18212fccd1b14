package dev.quorate.cli.link;

import com.google.gson.JsonObject;
import dev.quorate.certificates.Authority;
import dev.quorate.certificates.PemException;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.AddLinkResponse;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds one side of a link. */
@Command(
        name = "add",
        description = "Link this cluster to another one, or change the addresses or the CA of a link.",
        footer = {
            "",
            "Run it in both clusters: nothing is sent until each has a link to the other.",
            "Nodes connect only to the addresses that you name.",
            "",
            "Example:",
            "  kvctl link add west --at w1:7401,w2:7401,w3:7401"
        })
final class LinkAddCommand extends KvctlCommand {
    private static final int SUGGESTED_ADDRESSES = 5;

    @Parameters(index = "0", paramLabel = "NAME", description = "Name for the other cluster, for example west.")
    private String name;

    @Option(
            names = "--at",
            required = true,
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Peer addresses of nodes of the other cluster. Default port: 7401.")
    private List<String> addresses;

    @Option(
            names = "--merge",
            description = "Also if both clusters hold records. Keys that one has deleted may come back from the other.")
    private boolean merge;

    @Option(
            names = "--link-ca",
            paramLabel = "FILE",
            description =
                    "The other cluster's ca.crt, if its CA is not this cluster's. It admits the link and no member.")
    private @Nullable Path authorityFile;

    @Override
    protected ExitCode run() {
        String authority = authority();
        List<String> peers = addresses.stream()
                .map(address -> Endpoint.parsePeer(address).toString())
                .distinct()
                .toList();
        try (AdminConnection admin = AdminConnection.of(options())) {
            GetClusterResponse cluster = ClusterChanges.cluster(admin);
            AddLinkResponse added = LinkChanges.add(admin, name, peers, merge, authority);
            say(
                    added.getLinkedBack()
                            ? "linked with " + name + "; next: kvctl link status"
                            : name + " is not linked to this cluster yet. There, run: " + commandBack(cluster));
            if (options().json()) {
                JsonObject json = new JsonObject();
                json.addProperty("name", name);
                json.addProperty("ringVersion", added.getRingVersion());
                json.addProperty("linkedBack", added.getLinkedBack());
                printJson(json);
            }
        }
        return ExitCode.OK;
    }

    /** Without its key, if the file has one. */
    private String authority() {
        try {
            return authorityFile == null
                    ? ""
                    : Authority.read(terminal().workingDirectory().resolve(authorityFile))
                            .publicPem();
        } catch (PemException unusable) {
            throw CommandFailure.usage(
                    String.valueOf(unusable.getMessage()), "in the other cluster: kvctl cert show > " + name + ".crt");
        }
    }

    private String commandBack(GetClusterResponse cluster) {
        String peers = cluster.getMembersList().stream()
                .filter(ClusterChanges::takesPart)
                .limit(SUGGESTED_ADDRESSES)
                .map(Member::getPeerAddress)
                .collect(Collectors.joining(","));
        return "kvctl link add " + cluster.getName() + " --at " + peers + (merge ? " --merge" : "")
                + (authorityFile == null ? "" : " --link-ca " + cluster.getName() + ".crt");
    }
}
