package dev.quorate.cli.repair;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.RescueSelection;
import dev.quorate.proto.admin.v1.RescueServiceGrpc.RescueServiceBlockingStub;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** Goes through the selected rescued writes of all nodes, page by page. */
abstract class RescueCommand<P> extends KvctlCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "BUCKET",
            description = "Only the writes of this bucket. Default: all buckets.")
    private @Nullable String bucket;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "KEY",
            description = "Only the writes of this key. Default: all keys.")
    private @Nullable String key;

    private boolean incomplete;

    /** @param problem empty unless the node cannot use the file of that page */
    record PageEnd(String nextToken, String problem) {}

    /** Makes the command's call for one page. */
    abstract P call(RescueServiceBlockingStub service, RescueSelection selection);

    abstract PageEnd take(Member node, P page);

    /** Runs after the last page. */
    abstract void finish(AdminConnection admin);

    /** Throws unless the operator accepts what the command risks. */
    void confirm() {}

    /** Whether writes are left that another run could not handle either. */
    boolean hasLeftWritesOut() {
        return false;
    }

    @Override
    protected final ExitCode run() {
        confirm();
        try (AdminConnection admin = AdminConnection.of(options())) {
            allPages(admin);
            finish(admin);
        }
        return incomplete ? ExitCode.UNAVAILABLE : hasLeftWritesOut() ? ExitCode.PARTIAL : ExitCode.OK;
    }

    final void askUnless(boolean yes, String warning, String risk) {
        if (!yes) {
            Confirmation.require(
                    terminal(),
                    warning,
                    CommandFailure.usage(
                            risk + "; nothing was changed", "check them with 'kvctl rescue ls', and add --yes"));
        }
    }

    /** A node that fails does not keep the others from their turn. */
    private void allPages(AdminConnection admin) {
        // An unset variable in a script must not select everything.
        CommandFailure.require(
                !"".equals(bucket) && !"".equals(key), "BUCKET and KEY must not be empty; nothing was done");
        RescueSelection selection = RescueSelection.newBuilder()
                .setBucket(
                        bucket == null ? "" : BucketChanges.named(admin, bucket).getName())
                .setKey(ByteString.copyFromUtf8(key == null ? "" : key))
                .build();
        for (Member node : ClusterChanges.withDisks(admin)) {
            try {
                pagesOf(admin, node, selection);
            } catch (CommandFailure failure) {
                fallsShort(node.getId() + " did not answer, and may have more: " + failure.text());
            }
        }
    }

    private void pagesOf(AdminConnection admin, Member node, RescueSelection selection) {
        String token = "";
        do {
            RescueSelection next = selection.toBuilder().setPageToken(token).build();
            PageEnd end = take(node, admin.callAt(node.getAdminAddress(), stubs -> call(stubs.rescue(), next)));
            if (!end.problem.isEmpty()) {
                fallsShort(node.getId() + ": " + end.problem);
            }
            token = end.nextToken;
        } while (!token.isEmpty());
    }

    final void fallsShort(String why) {
        incomplete = true;
        say("warning: " + why);
    }
}
