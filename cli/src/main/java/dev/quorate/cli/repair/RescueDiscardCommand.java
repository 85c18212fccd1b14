package dev.quorate.cli.repair;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.DiscardRescuedWritesRequest;
import dev.quorate.proto.admin.v1.DiscardRescuedWritesResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.RescueSelection;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Ends the alarm about rescued writes that the operator does not want. */
@Command(
        name = "discard",
        description = "Delete rescued writes for good.",
        footer = {"", "Exits with 5 if a node does not answer.", "", "Example:", "  kvctl rescue discard cache --yes"})
final class RescueDiscardCommand extends RescueCommand {
    @Option(names = "--yes", description = "Confirm the loss of these acknowledged writes.")
    private boolean yes;

    private long discarded;

    @Override
    protected ExitCode run() {
        if (!yes) {
            Confirmation.require(
                    terminal(),
                    "These acknowledged writes will be lost.",
                    CommandFailure.usage(
                            "discarding loses acknowledged writes; nothing was changed",
                            "check them with 'kvctl rescue ls', and add --yes"));
        }
        try (AdminConnection admin = AdminConnection.of(options())) {
            allPages(admin);
        }
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("discarded", discarded);
            printJson(json);
        }
        say("discarded the writes of " + Quantities.count(discarded, "key"));
        return exitCode();
    }

    @Override
    PageEnd page(AdminConnection admin, Member node, RescueSelection selection) {
        DiscardRescuedWritesRequest request =
                DiscardRescuedWritesRequest.newBuilder().setSelection(selection).build();
        DiscardRescuedWritesResponse page =
                admin.callAt(node.getAdminAddress(), stubs -> stubs.rescue().discardRescuedWrites(request));
        discarded += page.getDiscarded();
        return new PageEnd(page.getNextPageToken(), page.getProblem());
    }
}
