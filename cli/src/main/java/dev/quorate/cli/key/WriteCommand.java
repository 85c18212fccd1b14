package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Key;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What commands that write one key share. */
abstract class WriteCommand extends KeyCommand {
    static final String CONTEXT =
            "Context of a read, from kvctl get KEY --context-only: replace or delete only the values that"
                    + " it returned. In a linearizable bucket, fail with exit code 6 if the key has changed since.";

    static final String PLAIN_TERMS =
            " whichever client wrote them. That needs the bucket's default policy for blind writes"
                    + " and a majority of the owners for both writes. --report and -o json confirm it as"
                    + " 'overwrote'.";

    static final String IF_CURRENT =
            "With --context: fail with exit code 6 if R owners know a value that the read did not return. In a bucket of siblings, a write that is stored exits with 9 if another writer has passed that check too, and with 8 if that is unknown.";

    @Mixin
    private QuorumOptions.WriteQuorum quorum;

    @Option(names = "--return-siblings", description = "Print the values of the key after the write.")
    private boolean returnSiblings;

    @Option(names = "--report", description = "Print on standard error which nodes stored the write.")
    private boolean report;

    final WriteOptions.Builder writeOptions() {
        return quorum.options().setReturnSiblings(returnSiblings);
    }

    static void requireContext(boolean ifCurrent, ByteString context) {
        if (ifCurrent && context.isEmpty()) {
            throw CommandFailure.usage(
                    "--if-current needs --context; nothing was written",
                    "add --context \"$(kvctl get KEY --context-only)\"");
        }
    }

    static WriteAnswer write(ClusterConnection cluster, PutRequest request) {
        String refusal = RecordLimit.refusal(cluster, new Key(request.getKey()), request.getValue());
        if (refusal != null) {
            throw CommandFailure.usage(refusal);
        }
        return written(cluster, stubs -> WriteAnswer.of(stubs.kv().put(request)));
    }

    /** Adds to a refusal that nothing was written. */
    static <A> A written(ClusterConnection cluster, ClusterConnection.Call<A> write) {
        try {
            return cluster.call(Effect.WRITES, write);
        } catch (CommandFailure failure) {
            if (failure.exitCode() != ExitCode.USAGE) {
                throw failure;
            }
            throw new CommandFailure(
                    ExitCode.USAGE, failure.text() + "\nnothing was written", failure.nextStep(), failure);
        }
    }

    final WriteAnswer delete(ClusterConnection cluster, Key key, ByteString context, boolean ifCurrent) {
        DeleteRequest request = DeleteRequest.newBuilder()
                .setBucket(bucket())
                .setKey(key.bytes())
                .setContext(context)
                .setOptions(writeOptions().setIfCurrent(ifCurrent))
                .build();
        return written(cluster, stubs -> WriteAnswer.of(stubs.kv().delete(request)));
    }

    final ExitCode printWritten(Key key, WriteAnswer answer) {
        return printWritten(key, answer, false);
    }

    /** @param partial whether the key still holds values that did not fit into the answer to the read */
    final ExitCode printWritten(Key key, WriteAnswer answer, boolean partial) {
        return printAnswer(key, answer, partial, false);
    }

    /**
     * For a write with --if-current in a bucket of siblings. It cannot be withdrawn, because it has replaced what its writer had read.
     *
     * @param contested what became of the values if another writer has passed the check too
     */
    final ExitCode printConditional(Key key, WriteAnswer answer, String contested) {
        if (answer.report().getAlone()) {
            return printAlone(key, answer);
        }
        if (options().json()) {
            printAnswer(key, answer, false, true);
        }
        String next = "read the key before you go on: " + commandOn("kvctl get", bucket(), key);
        throw answer.report().getContested()
                ? new CommandFailure(
                        ExitCode.PARTIAL,
                        "contested: the write is stored, but another value was written at the same time, and "
                                + contested,
                        next)
                : new CommandFailure(
                        ExitCode.DEADLINE,
                        "the write is stored, but is not known to be alone: too few owners could confirm it, or a delete was concurrent",
                        next);
    }

    /** For a write with a condition that no concurrent writer has passed too. */
    final ExitCode printAlone(Key key, WriteAnswer answer) {
        ExitCode exitCode = printAnswer(key, answer, false, true);
        if (!options().json()) {
            say("alone: more than half of the owners stored this write, and none held another value");
        }
        return exitCode;
    }

    private ExitCode printAnswer(Key key, WriteAnswer answer, boolean partial, boolean conditional) {
        if (options().json()) {
            JsonObject json = answer.json(bucket(), key, returnSiblings);
            if (conditional) {
                json.getAsJsonObject("report")
                        .addProperty("alone", answer.report().getAlone());
                json.getAsJsonObject("report")
                        .addProperty("contested", answer.report().getContested());
            }
            if (partial) {
                json.addProperty("partial", true);
            }
            printJson(json);
            return ExitCode.OK;
        }
        printLine("OK");
        if (answer.version() != 0) {
            printLine("version " + answer.version());
            printLine("context " + ContextToken.text(answer.context()));
        }
        if (returnSiblings) {
            print(Siblings.table(answer.siblings()));
        }
        if (report) {
            say(Reports.line(answer.report()));
        }
        return ExitCode.OK;
    }

    /** The answer to a put or a delete. Only a put in a linearizable bucket has a version. */
    record WriteAnswer(ByteString context, List<Sibling> siblings, Report report, long version) {

        static WriteAnswer of(PutResponse response) {
            return new WriteAnswer(
                    response.getContext(),
                    Siblings.ordered(response.getSiblingsList()),
                    response.getReport(),
                    response.getVersion());
        }

        static WriteAnswer of(DeleteResponse response) {
            return new WriteAnswer(
                    response.getContext(), Siblings.ordered(response.getSiblingsList()), response.getReport(), 0);
        }

        JsonObject json(String bucket, Key key, boolean withSiblings) {
            JsonObject json = key.json(bucket);
            json.addProperty("context", ContextToken.text(context));
            if (version != 0) {
                json.addProperty("version", Long.toString(version));
            }
            if (withSiblings) {
                json.add("siblings", Json.array(siblings, Siblings::json));
            }
            json.add("report", Reports.jsonOfWrite(report));
            return json;
        }
    }
}
