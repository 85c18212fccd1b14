package dev.quorate.cli.key;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.rows.TransactionFile;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.TransactWriteRequest.Action;
import dev.quorate.proto.kv.v1.TransactWriteResponse;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends one transaction. Numbers in JSON are strings, because many readers keep only 53 bits. */
@Command(
        name = "txn",
        description = "Check and change several keys at one moment, or change none.",
        footer = {
            "",
            "Needs linearizable buckets, and takes up to 1,024 keys. The options make one action for each key, in the order of first mention. Exits with 6 if conditions fail, and lists them all, and with 8 if the outcome is unknown. After 2 to 7, this run of the command has written nothing. If an earlier run with the same id ended unknown, only 0 and a failed condition settle that.",
            "",
            "Examples:",
            "  kvctl txn --bucket users --if-absent ann --put ann=17 --incr count=1",
            "  kvctl txn --bucket accounts --incr ann=-30 --at-least ann=0 --incr bob=30",
            "  kvctl txn claim.json --bucket users",
            "",
            "A file has this form. Its ops are put (perhaps with keepTtl), delete, increment (with by, and perhaps atLeast and atMost) and check. Its conditions are ifAbsent, ifPresent, ifVersion and ifValue. Bytes go in keyBase64, valueBase64 and ifValueBase64:",
            "  {\"actions\": [",
            "    {\"op\": \"put\", \"key\": \"17\", \"value\": \"Ann\", \"ttl\": \"30m\"},",
            "    {\"op\": \"check\", \"bucket\": \"plans\", \"key\": \"pro\", \"ifPresent\": true}]}"
        })
public final class TxnCommand extends KeyCommand {
    private static final int MAX_REQUEST_BYTES = 4 << 20;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "The actions in JSON, or - for standard input. It excludes the options for actions.")
    private @Nullable String file;

    @Mixin
    private ActionArguments actionArguments;

    @Option(
            names = "--request-id",
            paramLabel = "TEXT",
            description =
                    "Names the transaction, so that it takes effect once if the command is repeated within five minutes. Default: a random one.")
    private @Nullable String requestId;

    @Override
    protected ExitCode run() {
        String id = requestId == null ? UUID.randomUUID().toString() : requestId;
        CommandFailure.require(
                !id.isEmpty(), "--request-id is empty; give an id that no other transaction has, or leave it out");
        TransactWriteRequest.Builder request = TransactWriteRequest.newBuilder().setRequestId(RawText.bytes(id));
        int bytes = request.build().getSerializedSize();
        for (Action action : actions()) {
            request.addActions(action);
            bytes += CodedOutputStream.computeMessageSize(TransactWriteRequest.ACTIONS_FIELD_NUMBER, action);
            CommandFailure.require(
                    bytes <= MAX_REQUEST_BYTES,
                    "action " + (request.getActionsCount() - 1) + ": the transaction has " + bytes
                            + " bytes up to here, and may have " + MAX_REQUEST_BYTES
                            + "; nothing was written. Split it");
        }
        try (ClusterConnection cluster = connect()) {
            List<Action> actions = request.getActionsList();
            Levels.requireFor(actions, topology());
            // A node of level 11 would refuse an empty transaction.
            print(
                    actions,
                    actions.isEmpty()
                            ? TransactWriteResponse.getDefaultInstance()
                            : commit(cluster, request.build(), id));
        }
        return ExitCode.OK;
    }

    private List<Action> actions() {
        List<Action> named = actionArguments.actions(bucket(), this::key, values());
        if (file == null) {
            CommandFailure.require(
                    !named.isEmpty(), "the transaction has no action; give a file, or options such as --put KEY=VALUE");
            return named;
        }
        CommandFailure.require(
                named.isEmpty(),
                "the actions come from the file '" + file + "' or from options, not from both; nothing was written");
        ByteString content =
                values().file(file, "actions on the command line begin with an option, such as --put KEY=VALUE");
        return TransactionFile.read(file.equals("-") ? "standard input" : file, content, bucket());
    }

    private TransactWriteResponse commit(ClusterConnection cluster, TransactWriteRequest request, String id) {
        try {
            return cluster.call(Effect.WRITES, stubs -> stubs.kv().transactWrite(request));
        } catch (CommandFailure failure) {
            if (!failure.nothingDone()) {
                throw new CommandFailure(
                        ExitCode.DEADLINE,
                        failure.text(),
                        "the transaction may or may not have committed. Within five minutes, repeat the command with '--request-id "
                                + id + "': it then takes effect once",
                        failure);
            }
            TransactionRefusal refusal = new TransactionRefusal(failure, request.getActionsList());
            if (options().json()) {
                refusal.json().ifPresent(this::printJson);
            }
            throw refusal.withKeys();
        }
    }

    private void print(List<Action> actions, TransactWriteResponse response) {
        Table table = new Table("ACTION", "BUCKET", "KEY", "EXISTED", "VERSION", "NUMBER").optional("NUMBER");
        JsonArray results = new JsonArray();
        for (int index = 0; index < actions.size(); index++) {
            Action action = actions.get(index);
            TransactWriteResponse.Result result = response.getResults(index);
            Key key = new Key(action.getKey());
            String number = result.hasNumber() ? Long.toString(result.getNumber()) : "";
            table.row(index, action.getBucket(), key, result.getExisted() ? "yes" : "no", result.getVersion(), number);
            JsonObject json = key.json(action.getBucket());
            json.addProperty("existed", result.getExisted());
            json.addProperty("version", Long.toString(result.getVersion()));
            if (result.hasNumber()) {
                json.addProperty("value", number);
            }
            results.add(json);
        }
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("committed", true);
            json.add("results", results);
            printJson(json);
        } else {
            print(table);
        }
    }
}
