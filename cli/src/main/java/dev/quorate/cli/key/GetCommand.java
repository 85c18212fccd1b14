package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Sibling;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Reads one key. One value is printed as it is; several are a table on the same stream, with exit code 0: they are what
 * the key holds, not a failure. Programs that cannot tell a table from a value use {@code -o json}.
 */
@Command(
        name = "get",
        description = "Read the value of a key.",
        footer = {
            "",
            "Prints the value, or a numbered table if the key has several concurrent values (siblings)."
                    + " A set has one line for each item."
                    + " -o json also prints the context, the expiry, and \"partial\": true if not all values fit into one"
                    + " answer. Exits with 4 if the key does not exist.",
            "",
            "Examples:",
            "  kvctl get hello",
            "  kvctl get hello -c one --report",
            "  kvctl get session --touch 30m",
            "  kvctl get photo --raw > photo.jpg"
        })
public final class GetCommand extends KeyCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String argument;

    @Mixin
    private QuorumOptions.ReadQuorum quorum;

    @Option(
            names = "--raw",
            description = "Print the bytes without a newline after them. Fails with exit code 6 if there are several"
                    + " values.")
    private boolean raw;

    @Option(names = "--context-only", description = "Print only the context, for put --context.")
    private boolean contextOnly;

    @Option(
            names = "--report",
            description = "Print on standard error which nodes answered, when the value expires, and in a linearizable"
                    + " bucket its version.")
    private boolean report;

    @Option(
            names = "--touch",
            paramLabel = "DURATION",
            description = "Move the expiry of each value that has one to this time from now, for example 30m, unless"
                    + " that gains less than a tenth of it. Never shortens a TTL.")
    private @Nullable Duration touch;

    @Override
    protected ExitCode run() {
        Key key = key(argument);
        GetRequest.Builder request =
                GetRequest.newBuilder().setBucket(bucket()).setKey(key.bytes()).setOptions(quorum.options());
        if (touch != null) {
            request.setTouch(Lifetimes.ofValue(touch));
        }
        GetResponse response;
        boolean severalItems;
        boolean touchesSet = false;
        try (ClusterConnection cluster = connect()) {
            if (touch != null) {

                LifetimeCheck.requireKept("--touch", touch, bucketType());
                touchesSet = bucketType() == BucketType.BUCKET_TYPE_SET;
            }
            response = read(cluster, request.build());
            severalItems = response.getSiblingsCount() > 1 && bucketType() == BucketType.BUCKET_TYPE_SET;
        }
        List<Sibling> siblings = Siblings.ordered(response.getSiblingsList());
        if (options().json()) {
            printJson(readJson(key, response));
        } else {
            if (contextOnly) {
                printLine(ContextToken.text(response.getContext()));
            } else if (severalItems) {
                printItems(key, siblings);
            } else {
                printSiblings(key, siblings);
            }
            if (response.getPartial()) {
                sayPartial(bucket(), key);
            }
            if (report) {
                sayReport(response);
            }
        }
        if (touch != null && !siblings.isEmpty() && siblings.stream().noneMatch(Sibling::hasExpireTime)) {
            say(key + " does not expire, and --touch adds no expiry; "
                    + (touchesSet
                            ? "add its items again with 'kvctl set add --ttl'"
                            : "write it with 'kvctl put --ttl'"));
        }
        return siblings.isEmpty() && !contextOnly ? ExitCode.NOT_FOUND : ExitCode.OK;
    }

    private void sayReport(GetResponse response) {
        say(Reports.line(response.getReport()));
        if (response.getSiblingsCount() == 1) {
            Sibling only = response.getSiblings(0);
            if (only.getVersion() != 0) {
                say("version " + only.getVersion());
            }
            if (only.hasExpireTime()) {
                say("expires " + Siblings.expires(only));
            }
        }
    }

    private void printItems(Key key, List<Sibling> items) {
        if (raw) {
            throw CommandFailure.precondition(
                    key + " has " + items.size() + " items, but --raw prints only one; nothing was printed",
                    "read them without --raw, or with -o json");
        }
        Siblings.itemLines(items).forEach(this::printLine);
    }

    private void printSiblings(Key key, List<Sibling> siblings) {
        if (siblings.isEmpty()) {
            say("not found: " + key);
        } else if (siblings.size() == 1) {
            ByteString value = siblings.get(0).getValue();
            byte[] bytes = value.toByteArray();
            terminal().out().write(bytes, 0, bytes.length);
            if (!raw) {
                terminal().out().println();
            }
            terminal().out().flush();
        } else {
            String resolve = commandOn("kvctl key resolve", bucket(), key);
            if (raw) {
                throw CommandFailure.precondition(
                        key + " has " + siblings.size()
                                + " concurrent values, but --raw prints only one; nothing was printed",
                        "read them without --raw or with -o json; keep one: " + resolve + " --pick N");
            }
            print(Siblings.table(siblings));
            say(siblings.size() + " concurrent values. Keep one: " + resolve + " --pick N; or write a merged one: "
                    + resolve + " --value TEXT");
        }
    }
}
