package dev.quorate.cli.repair;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.ApplyRescuedWritesRequest;
import dev.quorate.proto.admin.v1.ApplyRescuedWritesResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.RescueSelection;
import dev.quorate.proto.admin.v1.RescueServiceGrpc.RescueServiceBlockingStub;
import dev.quorate.proto.admin.v1.StartRepairRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Only an operator can know whether a rescued value was deleted since, so no node applies one by itself. */
@Command(
        name = "apply",
        description = "Merge rescued writes into their keys. Nothing newer is overwritten.",
        footer = {
            "",
            "A value that was deleted meanwhile may come back. Counters are not applied: correct them with 'kvctl incr', and discard them. It exits with 9 while one is left."
                    + " Exits with 5 if a node does not answer or a write fails. Run it again then, or after an interruption.",
            "",
            "Examples:",
            "  kvctl rescue apply --yes",
            "  kvctl rescue apply orders order:17"
        })
final class RescueApplyCommand extends RescueCommand<ApplyRescuedWritesResponse> {
    @Option(names = "--yes", description = "Confirm that deleted values may come back.")
    private boolean yes;

    private long applied;
    private long counters;
    private long failed;

    @Override
    void confirm() {
        askUnless(
                yes,
                "Rescued values come back even if their keys were deleted meanwhile.",
                "applying a rescued write may undo a later delete of its key");
    }

    @Override
    void finish(AdminConnection admin) {
        report();
        if (admin.call(Stubs::listLinks).getLinksCount() > 0) {
            // Merges mark no key for a link, so the writes would wait for the next regular comparison.
            admin.askAll(
                    stubs -> stubs.repair().startRepair(StartRepairRequest.getDefaultInstance()), (node, begun) -> {});
        }
    }

    @Override
    boolean hasLeftWritesOut() {
        return counters > 0;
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
    ApplyRescuedWritesResponse call(RescueServiceBlockingStub service, RescueSelection selection) {
        return service.applyRescuedWrites(
                ApplyRescuedWritesRequest.newBuilder().setSelection(selection).build());
    }

    @Override
    PageEnd take(Member node, ApplyRescuedWritesResponse page) {
        applied += page.getApplied();
        counters += page.getCounters();
        failed += page.getFailed();
        return new PageEnd(page.getNextPageToken(), page.getProblem());
    }
}
