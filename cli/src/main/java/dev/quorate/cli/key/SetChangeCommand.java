package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.Advice;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the set of one key, in one write. */
abstract class SetChangeCommand extends MutationCommand {
    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "ITEM",
            description = "Text, - or @FILE, as the value of put.")
    private List<String> arguments;

    abstract UpdateSetRequest.Builder change(List<ByteString> items);

    @Override
    protected final String fitted(String nextStep) {
        return Advice.forWrite(super.fitted(nextStep), "repeat the command, which is safe in a set");
    }

    @Override
    protected final ExitCode run() {
        Key key = key(argument);
        List<ByteString> items = arguments.stream().map(values()::value).toList();
        UpdateSetRequest request =
                change(items).setBucket(bucket()).setKey(key.bytes()).build();
        try (ClusterConnection cluster = connect()) {
            String refusal = RecordLimit.refusal(cluster, key, ByteString.copyFrom(items));
            if (refusal != null) {
                throw CommandFailure.usage(refusal);
            }
            UpdateSetResponse response = send(cluster, stubs -> stubs.kv().updateSet(request));
            return printAnswer("OK", key.json(bucket()), response.getReport());
        }
    }

    @Command(
            name = "add",
            description = "Add items to the set of a key.",
            footer = {"", "Example:", "  kvctl set add alice book pen --bucket carts"})
    static final class Add extends SetChangeCommand {
        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                description = "Let these items expire after this time. Default: the bucket's.")
        private @Nullable Duration ttl;

        @Override
        UpdateSetRequest.Builder change(List<ByteString> items) {
            return UpdateSetRequest.newBuilder().addAllAdd(items).setOptions(writeOptions());
        }

        @Override
        @Nullable
        Duration ttl() {
            return ttl;
        }
    }

    @Command(
            name = "remove",
            description = "Remove items from the set of a key.",
            footer = {"", "Succeeds also if the set lacks them. A concurrent add of the same item wins."})
    static final class Remove extends SetChangeCommand {
        @Override
        UpdateSetRequest.Builder change(List<ByteString> items) {
            return UpdateSetRequest.newBuilder().addAllRemove(items).setOptions(writeOptions());
        }

        @Override
        @Nullable
        Duration ttl() {
            return null;
        }
    }
}
