package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.GetFamilyRequest;
import picocli.CommandLine.Command;

/** Prints what {@code cluster init --like} needs of a running cluster. */
@Command(
        name = "family",
        description =
                "Print the secrets and buckets that another cluster needs so that it can be linked with this one.",
        footer = {
            "",
            "Example:",
            "  kvctl cluster family > east.family",
            "  kvctl -e west1 cluster init --like east.family --name west"
        })
public final class ClusterFamilyCommand extends KvctlCommand {
    @Override
    protected ExitCode run() {
        ByteString family = AdminConnection.once(
                options(),
                admin -> admin.call(stubs -> stubs.founding().getFamily(GetFamilyRequest.getDefaultInstance()))
                        .getFamily());
        protectOutput();
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("family", FamilyFile.text(family));
            printJson(json);
        } else {
            print(FamilyFile.text(family));
        }
        say("this holds the cluster's secrets; next, on a node of the new cluster: kvctl cluster init --like FILE");
        return ExitCode.OK;
    }
}
