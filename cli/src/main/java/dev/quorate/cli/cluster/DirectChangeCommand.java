package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.CancelMovesRequest;
import dev.quorate.proto.admin.v1.CancelMovesResponse;
import dev.quorate.proto.admin.v1.ClearPlanRequest;
import dev.quorate.proto.admin.v1.ClearPlanResponse;
import dev.quorate.proto.admin.v1.PauseTransfersRequest;
import dev.quorate.proto.admin.v1.ResumeTransfersRequest;
import dev.quorate.proto.admin.v1.SplitSlotsRequest;
import dev.quorate.proto.admin.v1.SplitSlotsResponse;
import dev.quorate.proto.admin.v1.VacateNodeRequest;
import dev.quorate.proto.admin.v1.VacateNodeResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that change the ring at once, with one request and without a plan. */
abstract class DirectChangeCommand extends KvctlCommand {
    final <T> T change(ClusterConnection.Call<T> call) {
        return AdminConnection.once(options(), admin -> admin.change(call));
    }

    /** Prints the message, or with {@code -o json} the new ring version and one field. */
    final ExitCode changed(long ringVersion, String field, JsonPrimitive value, String message) {
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("ringVersion", ringVersion);
            json.add(field, value);
            printJson(json);
        } else {
            say(message);
        }
        return ExitCode.OK;
    }

    /** Undoes the commands that stage changes. */
    @Command(name = "clear", description = "Drop staged changes. Committed changes continue.")
    static final class ClearPlan extends DirectChangeCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "NODE",
                description =
                        "Drop only the change of this node, for example n4. Default: all changes. For a node that the cluster has replaced, stop waiting for its machine.")
        private String node = "";

        @Override
        protected ExitCode run() {
            ClearPlanRequest request = ClearPlanRequest.newBuilder()
                    .setNode(node.isEmpty() ? "" : StageCommand.node(node))
                    .build();
            ClearPlanResponse cleared = change(stubs -> stubs.cluster().clearPlan(request));
            String message = cleared.getCleared() + (cleared.getCleared() == 1 ? " change" : " changes") + " dropped";
            return changed(cleared.getRingVersion(), "cleared", new JsonPrimitive(cleared.getCleared()), message);
        }
    }

    /** Leaves all processor time and bandwidth to clients for a while. */
    @Command(name = "pause", description = "Pause all moves of data, on all nodes, until kvctl cluster resume.")
    static final class PauseMoves extends DirectChangeCommand {
        @Override
        protected ExitCode run() {
            long version = change(stubs -> stubs.cluster().pauseTransfers(PauseTransfersRequest.getDefaultInstance()))
                    .getRingVersion();
            String message = "paused in ring " + ClusterChanges.ring(version) + "; next: kvctl cluster resume";
            return changed(version, "paused", new JsonPrimitive(true), message);
        }
    }

    /** Ends {@code pause}. */
    @Command(name = "resume", description = "Resume the moves that kvctl cluster pause has stopped.")
    static final class ResumeMoves extends DirectChangeCommand {
        @Override
        protected ExitCode run() {
            long version = change(stubs -> stubs.cluster().resumeTransfers(ResumeTransfersRequest.getDefaultInstance()))
                    .getRingVersion();
            String message =
                    "resumed in ring " + ClusterChanges.ring(version) + "; next: kvctl cluster transfers --watch";
            return changed(version, "paused", new JsonPrimitive(false), message);
        }
    }

    /** Slots that have already moved are not moved back. */
    @Command(
            name = "cancel",
            description = "Cancel moves that have not finished. Their slots stay on their present nodes.",
            footer = {
                "",
                "Moves that replace a dead node cannot be cancelled: the ring already names the new owner."
                        + " While replicas are being raised, --all restores their former number, unless reads use the new ones already.",
                "",
                "Examples:",
                "  kvctl cluster cancel 17 18",
                "  kvctl cluster cancel --all"
            })
    static final class CancelMoves extends DirectChangeCommand {
        @Parameters(
                arity = "0..*",
                paramLabel = "MOVE",
                description = "Number of a move, from the column MOVE of kvctl cluster transfers; of 17.2, give 17.")
        private List<Long> moves = List.of();

        @Option(names = "--all", description = "Cancel all moves.")
        private boolean all;

        @Override
        protected ExitCode run() {
            if (moves.isEmpty() != all) {
                throw CommandFailure.usage("give either moves or --all", "see them: kvctl cluster transfers");
            }
            CancelMovesRequest request = CancelMovesRequest.newBuilder()
                    .addAllMoveIds(moves)
                    .setAll(all)
                    .build();
            CancelMovesResponse cancelled = change(stubs -> stubs.cluster().cancelMoves(request));
            String message = cancelled.getCancelled() + (cancelled.getCancelled() == 1 ? " move" : " moves")
                    + " cancelled in ring " + ClusterChanges.ring(cancelled.getRingVersion());
            return changed(
                    cancelled.getRingVersion(), "cancelled", new JsonPrimitive(cancelled.getCancelled()), message);
        }
    }

    /** Changes only the ring: records are stored in the order of their hashes, so half a slot is a range as well. */
    @Command(
            name = "split",
            description = "Split every slot in two. No data moves.",
            footer = {
                "",
                "For a cluster that has grown until its nodes own fewer than about 64 slots each. This cannot be undone."
            })
    static final class SplitSlots extends DirectChangeCommand {
        @Mixin
        private Confirmation confirmation;

        @Override
        protected ExitCode run() {
            if (confirmation.asks(terminal())) {
                int slots =
                        AdminConnection.once(options(), ClusterChanges::cluster).getSlots();
                confirmation.ask(terminal(), "The " + slots + " slots of the ring become " + 2 * slots + ".");
            }
            SplitSlotsResponse split =
                    change(stubs -> stubs.cluster().splitSlots(SplitSlotsRequest.getDefaultInstance()));
            String message = split.getSlots() + " slots in ring " + ClusterChanges.ring(split.getRingVersion());
            return changed(split.getRingVersion(), "slots", new JsonPrimitive(split.getSlots()), message);
        }
    }

    /** For a dead node whose slots no other host can take. */
    @Command(
            name = "vacate",
            description = "Give up the disk of a dead node, so that collection and change feeds go on without it.",
            footer = {
                "",
                "The node keeps its id and its slots, and its keys lack a replica until a machine with its address starts."
                        + " That machine sets its former data aside, and fetches all data again. If another owner fails"
                        + " meanwhile, the former disk no longer restores a quorum. So prefer 'kvctl cluster replace' if"
                        + " other hosts can take the slots. This cannot be undone.",
                "",
                "Example:",
                "  kvctl cluster vacate n3"
            })
    static final class VacateNode extends DirectChangeCommand {
        @Parameters(index = "0", paramLabel = "NODE", description = "The node that is DOWN, for example n3.")
        private String node = "";

        @Option(
                names = "--unsafe",
                description =
                        "Also if other owners are down or still fetch their data. Acknowledged writes that only this disk has are lost.")
        private boolean unsafe;

        @Mixin
        private Confirmation confirmation;

        @Override
        protected ExitCode run() {
            String id = StageCommand.node(node);
            VacateNodeRequest request =
                    VacateNodeRequest.newBuilder().setNode(id).setUnsafe(unsafe).build();
            VacateNodeResponse vacated = AdminConnection.once(options(), admin -> {
                confirmation.ask(
                        terminal(),
                        "The disk of " + id + " is refused from now on, even if another owner fails."
                                + (unsafe ? " Acknowledged writes that only it has are lost." : ""));
                return admin.change(stubs -> stubs.cluster().vacateNode(request), "see 'kvctl cluster status'");
            });
            String message = id + " is vacant in ring " + ClusterChanges.ring(vacated.getRingVersion())
                    + "; next: start its machine, or a new one";
            return changed(vacated.getRingVersion(), "vacant", new JsonPrimitive(id), message);
        }
    }
}
