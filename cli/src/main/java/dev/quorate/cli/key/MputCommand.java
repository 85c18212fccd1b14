package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.Batches;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.NodeError;
import dev.quorate.cli.key.WriteCommand.WriteAnswer;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.proto.kv.v1.MultiGetRequest;
import dev.quorate.proto.kv.v1.MultiGetResponse;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.MultiWriteRequest.Write;
import dev.quorate.proto.kv.v1.MultiWriteResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes many keys at once; each succeeds or fails alone. */
@Command(
        name = "mput",
        description = "Write several keys. Each write succeeds or fails alone: this is no transaction.",
        footer = {
            "",
            "Exits with 9 if some writes failed, and prints the reason for each. With --key-as base64,"
                    + " write each key with its padding: aGk==world.",
            "",
            "Examples:",
            "  kvctl mput colour=red shape=@shape.svg",
            "  kvctl mput s1=alice s2=bob --ttl 30m"
        })
public final class MputCommand extends KeyCommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "KEY=VALUE",
            description = "Key and value; values are written as for put. Many keys are written in several requests.")
    private List<String> assignments;

    @Mixin
    private QuorumOptions.WriteQuorum quorum;

    @Option(names = "--ttl", paramLabel = "DURATION", description = KeyCommand.TTL)
    private @Nullable Duration ttl;

    @Option(names = "--keep-ttl", description = KeyCommand.KEEP_TTL)
    private boolean keepTtl;

    /** One argument of the command line and its outcome. */
    private static final class Item {
        final Key key;
        Write write;

        @Nullable
        MultiWriteResponse outcome;
        /** The reason if the node gave no outcome. */
        String why = "not sent, so not written";

        Item(Key key, Write write) {
            this.key = key;
            this.write = write;
        }
    }

    @Override
    protected ExitCode run() {
        WriteOptions.Builder writing = quorum.options();
        if (ttl != null) {
            writing.setExpireAfter(Lifetimes.ofValue(ttl));
        }
        List<Item> items = new ArrayList<>();
        for (String assignment : assignments) {
            int equals = separator(assignment);
            Key key = key(assignment.substring(0, equals));
            ByteString value = values().value(assignment.substring(equals + 1));
            PutRequest put = PutRequest.newBuilder()
                    .setBucket(bucket())
                    .setKey(key.bytes())
                    .setValue(value)
                    .setOptions(writing)
                    .build();
            items.add(new Item(key, Write.newBuilder().setPut(put).build()));
        }
        try (ClusterConnection cluster = connect()) {
            if (ttl != null) {
                LifetimeCheck.requireKept("--ttl", ttl, bucketType());
            }
            write(cluster, keepTtl ? keepExpiries(cluster, items, writing.build()) : items);
        }
        return report(items);
    }

    /** Where the key ends. The padding of base64 is made of the same character, and its length follows from the digits before it. */
    private int separator(String assignment) {
        int equals = assignment.indexOf('=');
        if (keyForm() == KeyArgument.Form.base64 && equals > 0) {
            int padding = (4 - equals % 4) % 4;
            if (!assignment.startsWith("=".repeat(padding + 1), equals)) {
                throw CommandFailure.usage(
                        "'" + assignment
                                + "' is not KEY=VALUE with a key in base64 and its padding; nothing was written",
                        "write the key as 'base64' prints it, then = and the value: aGk==world");
            }
            return equals + padding;
        }
        if (equals < 1) {
            throw CommandFailure.usage("'" + assignment + "' is not KEY=VALUE; nothing was written");
        }
        return equals;
    }

    /** @return the items whose keys could be read; the others must not be written */
    private List<Item> keepExpiries(ClusterConnection cluster, List<Item> items, WriteOptions writing) {
        List<Item> kept = new ArrayList<>();
        for (List<Item> batch : Batches.of(items, item -> item.key.bytes().size() + 8)) {
            Map<Integer, MultiGetResponse> outcomes = readBatch(cluster, batch, writing);
            for (int i = 0; i < batch.size(); i++) {
                Item item = batch.get(i);
                MultiGetResponse outcome = outcomes.get(i);
                if (outcome != null && outcome.hasResponse()) {
                    Write.Builder write = item.write.toBuilder();
                    Lifetimes.keep(
                            outcome.getResponse().getSiblingsList(),
                            write.getPutBuilder().getOptionsBuilder());
                    item.write = write.build();
                    kept.add(item);
                } else {
                    item.why = "not written, because the read for --keep-ttl failed: "
                            + (outcome == null ? "the node sent no answer" : NodeError.describe(outcome.getError()));
                }
            }
        }
        return kept;
    }

    private Map<Integer, MultiGetResponse> readBatch(
            ClusterConnection cluster, List<Item> batch, WriteOptions writing) {
        MultiGetRequest.Builder request =
                MultiGetRequest.newBuilder().setBucket(bucket()).setOptions(QuorumOptions.readingLike(writing));
        batch.forEach(item -> request.addKeys(item.key.bytes()));
        return readForExpiry(cluster, stubs -> {
            Map<Integer, MultiGetResponse> outcomes = new HashMap<>();
            stubs.kv().multiGet(request.build()).forEachRemaining(outcome -> outcomes.put(outcome.getIndex(), outcome));
            return outcomes;
        });
    }

    private static void write(ClusterConnection cluster, List<Item> items) {
        List<Item> sendable = new ArrayList<>();
        for (Item item : items) {
            String refusal =
                    RecordLimit.refusal(cluster, item.key, item.write.getPut().getValue());
            if (refusal == null) {
                sendable.add(item);
            } else {
                item.why = refusal;
            }
        }
        List<List<Item>> batches = Batches.withDistinctKeys(
                sendable, item -> item.key.bytes(), item -> item.write.getSerializedSize() + 16);
        for (int i = 0; i < batches.size(); i++) {
            try {
                writeBatch(cluster, batches.get(i));
            } catch (CommandFailure failure) {
                boolean nothingKnown = i == 0 && sendable.stream().allMatch(item -> item.outcome == null);
                if (nothingKnown && (batches.size() == 1 || failure.nothingDone())) {
                    throw failure;
                }
                String why = failure.nothingDone()
                        ? "not written: " + failure.text()
                        : "may or may not have been written: " + failure.text();
                batches.get(i).forEach(item -> item.why = why);
                return;
            }
        }
    }

    private static void writeBatch(ClusterConnection cluster, List<Item> batch) {
        MultiWriteRequest.Builder request = MultiWriteRequest.newBuilder();
        batch.forEach(item -> {
            request.addWrites(item.write);
            item.why = "the node sent no answer for this key; it may or may not have been written";
        });
        cluster.call(Effect.WRITES, stubs -> {
            // Drained inside the call, so that a stream that breaks half-way counts as this call's failure. What
            // arrived before that stays known.
            stubs.kv()
                    .multiWrite(request.build())
                    .forEachRemaining(response -> batch.get(response.getIndex()).outcome = response);
            return true;
        });
    }

    private ExitCode report(List<Item> items) {
        int failed = 0;
        for (Item item : items) {
            if (item.outcome != null && item.outcome.hasPut()) {
                if (options().json()) {
                    printJson(WriteAnswer.of(item.outcome.getPut()).json(bucket(), item.key, false));
                }
                continue;
            }
            failed++;
            String why = item.outcome == null ? item.why : NodeError.describe(item.outcome.getError());
            say("failed: " + item.key + ": " + why);
            if (options().json()) {
                printJson(failureJson(item.key, why));
            }
        }
        if (!options().json()) {
            printLine(items.size() - failed + " of " + items.size() + " written");
        }
        return failed == 0 ? ExitCode.OK : ExitCode.PARTIAL;
    }
}
