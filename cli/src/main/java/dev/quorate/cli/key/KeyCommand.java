package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.Advice;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.Topology;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What commands on keys share. */
abstract class KeyCommand extends KvctlCommand {
    static final String TTL =
            "Let the value expire after this time, 1s to 3650d, for example 30m. A linearizable bucket also takes"
                    + " milliseconds. Default: the bucket's.";

    static final String KEEP_TTL =
            "Read the key first, and let the new value expire when the present one does, or never if"
                    + " that has no expiry. --ttl then applies only if the key is absent.";

    @Option(
            names = {"-b", "--bucket"},
            paramLabel = "NAME",
            description = "Bucket of the key. Default: ${DEFAULT-VALUE}.")
    private String bucket = "default";

    @Mixin
    private KeyArgument keys;

    private @Nullable ValueReader values;
    private @Nullable Topology topology;
    private boolean leftValuesOut;

    @Override
    protected int statusOf(ExitCode exitCode) {
        return (exitCode == ExitCode.OK && leftValuesOut ? ExitCode.PARTIAL : exitCode).number();
    }

    final String bucket() {
        if (!RawText.isUtf8(bucket)) {
            throw CommandFailure.usage(
                    "the bucket name has bytes that are not UTF-8: " + bucket, "list the buckets: kvctl bucket ls");
        }
        return bucket;
    }

    /** Asks for the topology first, which checks the level of the cluster. */
    final ClusterConnection connect() {
        ClusterConnection cluster =
                new ClusterConnection(Endpoint.of(options()), options().timeout());
        try {
            topology = cluster.topology();
            return cluster;
        } catch (CommandFailure failure) {
            cluster.close();
            throw failure;
        }
    }

    /** As of the last {@link #connect}. */
    final Topology topology() {
        return Objects.requireNonNull(topology);
    }

    final BucketType bucketType() {
        return BucketTypes.of(topology(), bucket());
    }

    @Override
    protected String fitted(String nextStep) {
        return topology == null || !Advice.lowersQuorum(nextStep)
                ? nextStep
                : Advice.forBucket(nextStep, bucketType() == BucketType.BUCKET_TYPE_LINEARIZABLE);
    }

    /** The key that an argument stands for. */
    final Key key(String argument) {
        return keys.read(argument, values());
    }

    /** For an option that bounds a range of keys. An unset variable of a script must not widen the range, so an empty key is refused. */
    final ByteString bound(String option, @Nullable String argument) {
        if (argument == null) {
            return ByteString.EMPTY;
        }
        ByteString bound = key(argument).bytes();
        CommandFailure.require(!bound.isEmpty(), option + " is empty; give it a whole key, or leave it out");
        return bound;
    }

    final ValueReader values() {
        if (values == null) {
            values = new ValueReader(terminal());
        }
        return values;
    }

    final KeyArgument.Form keyForm() {
        return keys.form();
    }

    static GetResponse read(ClusterConnection cluster, GetRequest request) {
        return cluster.call(Effect.READS, stubs -> stubs.kv().get(request));
    }

    /** The read of {@code --keep-ttl}, which comes before any write. */
    static <A> A readForExpiry(ClusterConnection cluster, ClusterConnection.Call<A> read) {
        try {
            return cluster.call(Effect.READS, read);
        } catch (CommandFailure failure) {
            throw new CommandFailure(
                    failure.exitCode(),
                    failure.text() + "\nthe read for --keep-ttl failed; nothing was written",
                    failure.nextStep(),
                    failure);
        }
    }

    final JsonObject readJson(Key key, GetResponse response) {
        List<Sibling> siblings = Siblings.ordered(response.getSiblingsList());
        JsonObject json = key.json(bucket());
        json.addProperty("found", !siblings.isEmpty());
        json.add("siblings", Json.array(siblings, Siblings::json));
        if (response.getPartial()) {
            markPartial(json);
        }
        if (response.hasTime()) {
            json.addProperty("time", Siblings.text(response.getTime()));
        }
        json.addProperty("context", ContextToken.text(response.getContext()));
        json.add("report", Reports.json(response.getReport()));
        return json;
    }

    /** A command on this key in the same cluster and bucket, for messages. */
    final String commandOn(String command, String bucketName, Key key) {
        return options().inSameCluster(command) + (bucketName.equals("default") ? "" : " -b " + bucketName) + " "
                + key.argument();
    }

    /** For the document of a key that lacks some of its concurrent values. The command then exits with 9. */
    final void markPartial(JsonObject json) {
        leftValuesOut = true;
        json.addProperty("partial", true);
    }

    /** The same for text. */
    final void sayPartial(String bucketName, Key key) {
        leftValuesOut = true;
        say(key + " holds more concurrent values than fit into one answer: merge these with '"
                + commandOn("kvctl key resolve", bucketName, key) + " --value TEXT', then read the others");
    }

    /** Takes the place of the answer for a key that failed among several. */
    final JsonObject failureJson(Key key, String why) {
        JsonObject json = key.json(bucket());
        json.addProperty("error", why);
        return json;
    }
}
