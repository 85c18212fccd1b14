package dev.quorate.cli.key;

import dev.quorate.cli.connect.Batches;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.NodeError;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.kv.v1.MultiGetRequest;
import dev.quorate.proto.kv.v1.MultiGetResponse;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.TransactGetRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads many keys at once; each succeeds or fails alone, unless the read is atomic. */
@Command(
        name = "mget",
        description = "Read several keys.",
        footer = {
            "",
            "Prints one row per value, or with -o json one document per key. Exits with 9 if some reads"
                    + " failed; a missing key is no failure."
        })
public final class MgetCommand extends KeyCommand {
    @Parameters(arity = "1..*", paramLabel = "KEY", description = "The keys. Many keys are read in several requests.")
    private List<String> arguments;

    @Mixin
    private QuorumOptions.ReadQuorum quorum;

    @Option(
            names = "--atomic",
            description =
                    "Read all keys as of one moment, or fail as a whole. Needs a linearizable bucket, and takes up to 1,024 keys.")
    private boolean atomic;

    private final Table table = new Table("KEY", "VALUE", "VERSION", Siblings.EXPIRES).optional(Siblings.EXPIRES);
    private final List<String> failures = new ArrayList<>();

    @Override
    protected ExitCode run() {
        List<Key> keys = arguments.stream().map(this::key).toList();
        CommandFailure.require(
                !atomic || quorum.options().equals(ReadOptions.getDefaultInstance()),
                "--atomic always reads a majority of the owners; leave out -c, --r, --pr and --mode");
        List<List<Key>> batches =
                atomic ? List.of(keys) : Batches.of(keys, key -> key.bytes().size() + 8);
        try (ClusterConnection cluster = connect()) {
            CommandFailure broken = null;
            for (List<Key> batch : batches) {
                SortedMap<Integer, MultiGetResponse> outcomes = new TreeMap<>();
                if (broken == null) {
                    try {
                        if (atomic) {
                            readAtomically(cluster, batch, outcomes);
                        } else {
                            readBatch(cluster, batch, outcomes);
                        }
                    } catch (CommandFailure failure) {
                        if (batch == batches.get(0) && outcomes.isEmpty()) {
                            throw failure;
                        }
                        // The other batches would fail as well, each after its own timeout.
                        broken = failure;
                    }
                }
                print(batch, outcomes, broken == null ? "the node sent no answer for this key" : broken.text());
            }
        }
        if (!options().json()) {
            print(table);
        }
        failures.forEach(failure -> say("failed: " + failure));
        return failures.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private void readBatch(ClusterConnection cluster, List<Key> keys, SortedMap<Integer, MultiGetResponse> outcomes) {
        MultiGetRequest.Builder request =
                MultiGetRequest.newBuilder().setBucket(bucket()).setOptions(quorum.options());
        keys.forEach(key -> request.addKeys(key.bytes()));
        cluster.call(Effect.READS, stubs -> {
            // Drained inside the call, so that a stream that breaks half-way counts as this call's failure.
            stubs.kv()
                    .multiGet(request.build())
                    .forEachRemaining(response -> outcomes.put(response.getIndex(), response));
            return true;
        });
    }

    private void readAtomically(
            ClusterConnection cluster, List<Key> keys, SortedMap<Integer, MultiGetResponse> outcomes) {
        TransactGetRequest.Builder request = TransactGetRequest.newBuilder();
        keys.forEach(key -> request.addItemsBuilder().setBucket(bucket()).setKey(key.bytes()));
        cluster.call(Effect.READS, stubs -> stubs.kv().transactGet(request.build()))
                .getResponsesList()
                .forEach(response -> outcomes.put(
                        outcomes.size(),
                        MultiGetResponse.newBuilder().setResponse(response).build()));
    }

    private void print(List<Key> keys, SortedMap<Integer, MultiGetResponse> outcomes, String unanswered) {
        for (int i = 0; i < keys.size(); i++) {
            Key key = keys.get(i);
            MultiGetResponse outcome = outcomes.get(i);
            if (outcome == null || !outcome.hasResponse()) {
                String why = outcome == null ? unanswered : NodeError.describe(outcome.getError());
                failures.add(key + ": " + why);
                if (options().json()) {
                    printJson(failureJson(key, why));
                }
            } else if (options().json()) {
                printJson(readJson(key, outcome.getResponse()));
            } else {
                List<Sibling> siblings = Siblings.ordered(outcome.getResponse().getSiblingsList());
                if (siblings.isEmpty()) {
                    table.row(key, "(none)", "", "");
                }
                siblings.forEach(sibling ->
                        table.row(key, Siblings.cell(sibling), Siblings.version(sibling), Siblings.expires(sibling)));
                if (outcome.getResponse().getPartial()) {
                    sayPartial(bucket(), key);
                }
            }
        }
    }
}
