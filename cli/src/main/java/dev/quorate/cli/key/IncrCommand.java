package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.Advice;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.IncrementResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Adds to the number of one key. Numbers in JSON are strings, because many readers keep only 53 bits. */
@Command(
        name = "incr",
        description = "Add to the number of a key, and print the result.",
        footer = {
            "",
            "Needs a bucket of the type counter or linearizable. An absent key counts as 0. Only in a linearizable"
                    + " bucket is the result exact; a counter prints what one node knows. --report and -o json also give the"
                    + " key's expiry.",
            "",
            "Examples:",
            "  kvctl incr home --bucket views",
            "  kvctl incr stock --by -2 --bucket names",
            "  kvctl incr calls/alice --ttl 1m --ensure-ttl --bucket limits"
        })
public final class IncrCommand extends MutationCommand {
    @Option(names = "--by", paramLabel = "NUMBER", description = "The amount, which may be negative. Default: 1.")
    private long amount = 1;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "If this creates the key, let it expire after this time. Default: the bucket's.")
    private @Nullable Duration ttl;

    @Option(
            names = "--ensure-ttl",
            description = "Also give that expiry to a number that has none. A number that has an expiry keeps it.")
    private boolean ensureTtl;

    @Override
    @Nullable
    Duration ttl() {
        return ttl;
    }

    /** A read cannot tell this increment from those of others. */
    @Override
    protected String fitted(String nextStep) {
        return Advice.forWrite(super.fitted(nextStep), "repeat the command only if it may count twice");
    }

    @Override
    protected ExitCode run() {
        Key key = key(argument);
        IncrementRequest request = IncrementRequest.newBuilder()
                .setBucket(bucket())
                .setKey(key.bytes())
                .setAmount(amount)
                .setEnsureExpiry(ensureTtl)
                .setOptions(writeOptions())
                .build();
        try (ClusterConnection cluster = connect()) {
            IncrementResponse response = send(cluster, stubs -> stubs.kv().increment(request));
            String number = Long.toString(response.getValue());
            JsonObject json = key.json(bucket());
            json.addProperty("value", number);
            if (response.getVersion() != 0) {
                json.addProperty("version", Long.toString(response.getVersion()));
            }
            if (response.hasExpireTime()) {
                json.addProperty("expires", Siblings.text(response.getExpireTime()));
            }
            if (response.hasTime()) {
                json.addProperty("time", Siblings.text(response.getTime()));
            }
            ExitCode printed = printAnswer(number, json, response.getReport());
            if (reports() && response.hasExpireTime()) {
                say("expires " + Siblings.text(response.getExpireTime()));
            }
            return printed;
        }
    }
}
