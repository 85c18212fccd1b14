package dev.quorate.cli.key;

import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the set of one key. Unlike {@code get}, it succeeds for an empty one. */
@Command(
        name = "members",
        description = "List the items in the set of a key.",
        footer = {
            "",
            "Prints one line for each item, in the order of their bytes, and nothing for an absent key. An item that is"
                    + " not printable text is in base64, followed by a space and (base64)."
        })
final class SetMembersCommand extends KeyCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String argument;

    @Mixin
    private QuorumOptions.ReadQuorum quorum;

    @Override
    protected ExitCode run() {
        Key key = key(argument);
        GetRequest request = GetRequest.newBuilder()
                .setBucket(bucket())
                .setKey(key.bytes())
                .setOptions(quorum.options())
                .build();
        try (ClusterConnection cluster = connect()) {
            GetResponse response = read(cluster, request);
            BucketType type = bucketType();
            if (type != BucketType.BUCKET_TYPE_SET) {
                throw BucketTypes.refusal(
                        bucket(),
                        type,
                        "its keys have no members",
                        "read the key with kvctl get, or name a bucket of the type set");
            }
            if (options().json()) {
                printJson(readJson(key, response));
            } else {
                Siblings.itemLines(response.getSiblingsList()).forEach(this::printLine);
            }
        }
        return ExitCode.OK;
    }
}
