package dev.quorate.cli.repair;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.DiscardRescuedWritesRequest;
import dev.quorate.proto.admin.v1.DiscardRescuedWritesResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.RescueSelection;
import dev.quorate.proto.admin.v1.RescueServiceGrpc.RescueServiceBlockingStub;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Ends the alarm about rescued writes that the operator does not want. */
@Command(
        name = "discard",
        description = "Delete rescued writes for good.",
        footer = {"", "Exits with 5 if a node does not answer.", "", "Example:", "  kvctl rescue discard cache --yes"})
final class RescueDiscardCommand extends RescueCommand<DiscardRescuedWritesResponse> {
    @Option(names = "--yes", description = "Confirm the loss of these acknowledged writes.")
    private boolean yes;

    private long discarded;

    @Override
    void confirm() {
        askUnless(yes, "These acknowledged writes will be lost.", "discarding loses acknowledged writes");
    }

    @Override
    void finish(AdminConnection admin) {
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("discarded", discarded);
            printJson(json);
        }
        say("discarded the writes of " + Quantities.count(discarded, "key"));
    }

    @Override
    DiscardRescuedWritesResponse call(RescueServiceBlockingStub service, RescueSelection selection) {
        return service.discardRescuedWrites(
                DiscardRescuedWritesRequest.newBuilder().setSelection(selection).build());
    }

    @Override
    PageEnd take(Member node, DiscardRescuedWritesResponse page) {
        discarded += page.getDiscarded();
        return new PageEnd(page.getNextPageToken(), page.getProblem());
    }
}
