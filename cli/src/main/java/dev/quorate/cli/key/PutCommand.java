package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes one key. With a context, it supersedes exactly what that has seen. */
@Command(
        name = "put",
        description = "Write a value to a key.",
        footer = {
            "",
            "Without --context, the write replaces all values that were acknowledged before it began,"
                    + WriteCommand.PLAIN_TERMS,
            "",
            "With --context, it replaces exactly the values that the"
                    + " read returned; a value written since then stays as a sibling.",
            "",
            "Of concurrent writers with a condition, at most one exits with 0. With --if-absent, the others delete their values again and exit with 6, or with 8 if they cannot tell who has won.",
            "",
            "That describes buckets of the type siblings. In a linearizable bucket, conditions are atomic, and the new"
                    + " version and context are printed. A bucket of the type latest keeps the last write, a counter takes"
                    + " a decimal number, and a set is changed with kvctl set.",
            "",
            "Examples:",
            "  kvctl put hello world",
            "  kvctl put photo @photo.jpg",
            "  kvctl put session alice --ttl 30m",
            "  kvctl put session bob --keep-ttl --ttl 30m",
            "  kvctl put owner alice --if-absent",
            "  date | kvctl put now -",
            "  kvctl put hello moon --context \"$(kvctl get hello --context-only)\""
        })
public final class PutCommand extends WriteCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String argument;

    @Parameters(
            index = "1",
            paramLabel = "VALUE",
            description = "Text, - for standard input, or @FILE for the content of a file. For text that begins with @,"
                    + " write @@; for text that begins with -, write -- before it.")
    private String value;

    @Option(names = "--context", paramLabel = "TOKEN", description = WriteCommand.CONTEXT)
    private @Nullable String context;

    @Option(
            names = "--if-absent",
            description = "Fail with exit code 6 if R owners know a value, and write nothing if fewer answer.")
    private boolean ifAbsent;

    @Option(names = "--if-current", description = WriteCommand.IF_CURRENT)
    private boolean ifCurrent;

    @Option(names = "--ttl", paramLabel = "DURATION", description = KeyCommand.TTL)
    private @Nullable Duration ttl;

    @Option(names = "--keep-ttl", description = KeyCommand.KEEP_TTL)
    private boolean keepTtl;

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            description =
                    "Let the value expire at this time, in ISO 8601 with a zone, for example 2030-01-01T00:00:00Z."
                            + " After a time that has passed, the key has no value.")
    private @Nullable String expires;

    @Override
    protected ExitCode run() throws InterruptedException {
        CommandFailure.require(
                !(ifAbsent && ifCurrent), "--if-absent and --if-current exclude each other; nothing was written");
        Key key = key(argument);
        ByteString seen = ContextToken.parse(context);
        requireContext(ifCurrent, seen);
        WriteOptions.Builder writing = writeOptions().setIfAbsent(ifAbsent).setIfCurrent(ifCurrent);
        if (ttl != null) {
            writing.setExpireAfter(Lifetimes.ofValue(ttl));
        }
        if (expires != null) {
            CommandFailure.require(
                    ttl == null && !keepTtl, "--expires excludes --ttl and --keep-ttl; nothing was written");
            writing.setExpireTime(timeOf(expires));
        }
        PutRequest.Builder request = PutRequest.newBuilder()
                .setBucket(bucket())
                .setKey(key.bytes())
                .setValue(values().value(value))
                .setContext(seen)
                .setOptions(writing);
        try (ClusterConnection cluster = connect()) {
            if (ttl != null) {
                LifetimeCheck.requireKept("--ttl", ttl, bucketType());
            }
            if (keepTtl && !ifAbsent) {
                keepExpiry(cluster, request);
            }
            if (ifAbsent && bucketType() == BucketType.BUCKET_TYPE_SIBLINGS) {
                return printAlone(key, new Claim(cluster, request.build()).win());
            }
            WriteAnswer answer = write(cluster, request.build());
            return ifCurrent && answer.version() == 0
                    ? printConditional(key, answer, "this one is its sibling now")
                    : printWritten(key, answer);
        }
    }

    private static Timestamp timeOf(String text) {
        try {
            Instant time = OffsetDateTime.parse(text).toInstant();
            return Timestamp.newBuilder()
                    .setSeconds(time.getEpochSecond())
                    .setNanos(time.getNano())
                    .build();
        } catch (DateTimeParseException malformed) {
            throw CommandFailure.usage(
                    "--expires takes a time in ISO 8601 with a zone, such as 2030-01-01T00:00:00Z, not '" + text
                            + "'; nothing was written");
        }
    }

    private static void keepExpiry(ClusterConnection cluster, PutRequest.Builder put) {
        GetRequest get = GetRequest.newBuilder()
                .setBucket(put.getBucket())
                .setKey(put.getKey())
                .setOptions(QuorumOptions.readingLike(put.getOptions()))
                .build();
        GetResponse found = readForExpiry(cluster, stubs -> stubs.kv().get(get));
        Lifetimes.keep(found.getSiblingsList(), put.getOptionsBuilder());
    }
}
