package dev.quorate.cli.repair;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.ApplyRescuedWritesRequest;
import dev.quorate.proto.admin.v1.ApplyRescuedWritesResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.RescueSelection;
import dev.quorate.proto.admin.v1.StartRepairRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Only an operator can know whether a rescued value was deleted since, so no node applies one by itself. */
@Command(
        name = "apply",
        description = "Merge rescued writes into their keys. Nothing newer is overwritten.",
        footer = {
            "",
            "A value that was deleted meanwhile may come back. Counters are not applied: correct them with 'kvctl incr', and discard them."
                    + " Exits with 5 if a node does not answer or a write fails. Run it again then, or after an interruption.",
            "",
            "Examples:",
            "  kvctl rescue apply --yes",
            "  kvctl rescue apply orders order:17"
        })
final class RescueApplyCommand extends RescueCommand {
    @Option(names = "--yes", description = "Confirm that deleted values may come back.")
    private boolean yes;

    private long applied;
    private long counters;
    private long failed;

    @Override
    protected ExitCode run() {
        if (!yes) {
            Confirmation.require(
                    terminal(),
                    "Rescued values come back even if their keys were deleted meanwhile.",
                    CommandFailure.usage(
                            "applying a rescued write may undo a later delete of its key; nothing was changed",
                            "check them with 'kvctl rescue ls', and add --yes"));
        }
        try (AdminConnection admin = AdminConnection.of(options())) {
            allPages(admin);
            if (admin.call(Stubs::listLinks).getLinksCount() > 0) {
                // Merges mark no key for a link, so only a comparison finds them. Without this, the next regular one
                // does.
                admin.askAll(
                        stubs -> stubs.repair().startRepair(StartRepairRequest.getDefaultInstance()),
                        (node, begun) -> {});
            }
        }
        report();
        return exitCode();
    }

    private void report() {
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("applied", applied);
            json.addProperty("counters", counters);
            json.addProperty("failed", failed);
            printJson(json);
        }
        say("applied the writes of " + Quantities.count(applied, "key"));
        if (counters > 0) {
            say(Quantities.count(counters, "counter") + " cannot be applied; next: "
                    + options().inSameCluster("kvctl rescue ls") + ", correct them, and discard them");
        }
        if (failed > 0) {
            fallsShort("too few owners have stored " + Quantities.count(failed, "key")
                    + "; run the command again when all nodes are READY");
        }
    }

    @Override
    PageEnd page(AdminConnection admin, Member node, RescueSelection selection) {
        ApplyRescuedWritesRequest request =
                ApplyRescuedWritesRequest.newBuilder().setSelection(selection).build();
        ApplyRescuedWritesResponse page =
                admin.callAt(node.getAdminAddress(), stubs -> stubs.rescue().applyRescuedWrites(request));
        applied += page.getApplied();
        counters += page.getCounters();
        failed += page.getFailed();
        return new PageEnd(page.getNextPageToken(), page.getProblem());
    }
}
