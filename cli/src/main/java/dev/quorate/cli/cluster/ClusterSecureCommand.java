package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.SecureClusterRequest;
import dev.quorate.proto.admin.v1.SecureClusterResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The last step in giving a running cluster TLS. A script needs {@code --yes} only if that would cut clients off. */
@Command(
        name = "secure",
        description = "Require TLS on all ports from now on, and credentials for administration.",
        footer = {
            "",
            "First restart each node with tls.ca, and give the clients ca.crt: kvctl cluster",
            "status lists those that still use plaintext. This cannot be undone. Clients",
            "without credentials may still read and write, until kvctl user rm anonymous.",
            "Exits with 6 if a node or a link lacks TLS, or a node is unreachable.",
            "",
            "Example:",
            "  kvctl cluster secure --ca ca.pem"
        })
final class ClusterSecureCommand extends KvctlCommand {
    @Option(names = "--yes", description = "Do not ask first, and cut off the clients that still use plaintext.")
    private boolean yes;

    @Override
    protected ExitCode run() {
        SecureClusterResponse secured;
        try (AdminConnection admin = AdminConnection.of(options())) {
            SecureClusterRequest check =
                    SecureClusterRequest.newBuilder().setValidateOnly(true).build();
            secured = admin.call(stubs -> stubs.security().secureCluster(check));
            if (!secured.getWasSecure()) {
                confirm(admin);
                secured = admin.change(
                        stubs -> stubs.security().secureCluster(SecureClusterRequest.getDefaultInstance()));
            }
        }
        say(secured.getWasSecure() ? "the cluster requires TLS already" : "the cluster requires TLS now");
        if (secured.getHasAnonymous()) {
            say("next: when all clients have tokens, kvctl user rm anonymous");
        }
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("wasSecure", secured.getWasSecure());
            json.addProperty("hasAnonymous", secured.getHasAnonymous());
            json.addProperty("ringVersion", secured.getRingVersion());
            printJson(json);
        }
        return ExitCode.OK;
    }

    /** The node that was asked knows only its own connections. */
    private void confirm(AdminConnection admin) {
        SecurityReport report = new SecurityReport();
        List<AdminConnection.Silent> silent = report.askAll(admin);
        if (!silent.isEmpty()) {
            throw CommandFailure.precondition(
                    silent.get(0).node() + " does not answer (" + silent.get(0).problem() + "); nothing was changed",
                    "kvctl cluster status");
        }
        if (!report.plaintextPeers().isEmpty()) {
            throw CommandFailure.precondition(
                    "nodes still connect in plaintext from " + report.plaintextPeers() + "; nothing was changed",
                    "give them TLS; a linked cluster also needs this one's CA: kvctl link add --link-ca");
        }
        if (yes) {
            return;
        }
        if (report.plaintextClients().isEmpty()) {
            if (terminal().typedByHand().getAsBoolean()) {
                Confirmation.question(terminal(), "All ports of the cluster require TLS from now on.");
            }
            return;
        }
        String problem = "clients still use plaintext, and would be cut off: " + report.plaintextClients();
        if (!terminal().interactive()) {
            throw CommandFailure.precondition(problem + "; nothing was changed", "give them ca.crt, or add --yes");
        }
        Confirmation.question(terminal(), "Some " + problem + ".");
    }
}
