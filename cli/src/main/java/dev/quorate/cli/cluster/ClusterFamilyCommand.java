package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.NewFile;
import dev.quorate.proto.admin.v1.GetFamilyRequest;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints what {@code cluster init --like} needs of a running cluster. */
@Command(
        name = "family",
        description =
                "Print the secrets and buckets that another cluster needs so that it can be linked with this one.",
        footer = {
            "",
            "Example:",
            "  kvctl cluster family --out east.family",
            "  kvctl -e west1 cluster init --like east.family --name west"
        })
public final class ClusterFamilyCommand extends KvctlCommand {
    @Option(names = "--out", paramLabel = "FILE", description = NewFile.SECRET_HELP)
    private @Nullable Path out;

    @Override
    protected ExitCode run() {
        NewFile file = NewFile.named(out, terminal());
        ByteString family = AdminConnection.once(
                options(),
                admin -> admin.call(stubs -> stubs.founding().getFamily(GetFamilyRequest.getDefaultInstance()))
                        .getFamily());
        if (file != null) {
            file.writeSecret(FamilyFile.text(family));
            wrote(file);
        } else if (options().json()) {
            protectOutput();
            JsonObject json = new JsonObject();
            json.addProperty("family", FamilyFile.text(family));
            printJson(json);
        } else {
            protectOutput();
            print(FamilyFile.text(family));
        }
        say("this holds the cluster's secrets; next, on a node of the new cluster: kvctl cluster init --like FILE");
        return ExitCode.OK;
    }
}
