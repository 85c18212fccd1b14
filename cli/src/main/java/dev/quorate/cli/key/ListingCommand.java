package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.ValueText;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Sibling;
import java.util.List;
import picocli.CommandLine.Option;

/** What scans and queries share: they print each page as it arrives. Columns are separated by tabs, because their widths are unknown until the last page. */
abstract class ListingCommand extends KeyCommand {

    /** The most keys that a node puts into one page. */
    private static final int PAGE_KEYS = 1000;

    @Option(names = "--keys-only", description = "Leave out the values.")
    private boolean keysOnly;

    @Option(names = "--limit", paramLabel = "NUMBER", description = "Stop after this many keys. Default: no limit.")
    private long limit = Long.MAX_VALUE;

    final ListedKeys listedKeys = new ListedKeys();

    /** @param next the position behind this page; empty after the last one */
    record Page(List<ScanResponse.Entry> entries, ByteString next) {}

    interface Pages {
        Page read(ByteString position, int mostKeys);
    }

    final boolean keysOnly() {
        return keysOnly;
    }

    final void checkLimit() {
        CommandFailure.require(limit >= 1, "--limit must be at least 1, not " + limit);
    }

    /** For a command that can count the keys instead. */
    final void checkLimit(boolean counts) {
        checkLimit();
        CommandFailure.require(
                !counts || limit == Long.MAX_VALUE,
                "--count and --limit exclude each other; narrow a count with --start and --end");
    }

    final void printCount(long keys) {
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("count", keys);
            printJson(json);
        } else {
            printLine(Long.toString(keys));
        }
    }

    /** Whether each line begins with the bucket. */
    boolean namesBuckets() {
        return false;
    }

    final void list(Pages pages, ScanPosition position) {
        long keys = 0;
        // An error means that the reader has closed the pipe, as 'head' does, or that the disk is full.
        while (!position.isComplete() && !terminal().out().checkError()) {
            if (keys >= limit) {
                say("stopped after " + keys + (keys == 1 ? " key" : " keys") + "; continue with: "
                        + position.command());
                return;
            }
            Page page;
            try {
                // No page goes beyond the limit, since a position exists only for the end of a page.
                page = pages.read(position.token(), (int) Math.min(PAGE_KEYS, limit - keys));
            } catch (CommandFailure failure) {
                throw position.withCommand(failure);
            }
            StringBuilder text = new StringBuilder();
            page.entries().forEach(entry -> append(text, entry));
            position.pass(page.next(), () -> print(text));
            keys += page.entries().size();
        }
    }

    private void append(StringBuilder text, ScanResponse.Entry entry) {
        List<Sibling> siblings = Siblings.ordered(entry.getSiblingsList());
        if (options().json()) {
            text.append(json(entry, siblings)).append('\n');
            return;
        }
        String head = (namesBuckets() ? entry.getBucket() + "\t" : "") + ValueText.whole(entry.getKey());
        if (keysOnly) {
            text.append(head).append('\n');
            return;
        }
        for (Sibling sibling : siblings) {
            text.append(head).append('\t').append(ValueText.whole(sibling.getValue()));
            if (sibling.hasExpireTime()) {
                text.append('\t').append(Siblings.expires(sibling));
            }
            text.append('\n');
        }
        if (entry.getPartial()) {
            sayPartial(entry.getBucket(), new Key(entry.getKey()));
        }
    }

    private JsonObject json(ScanResponse.Entry entry, List<Sibling> siblings) {
        JsonObject json = listedKeys.json(entry.getBucket(), entry.getKey());
        if (!keysOnly) {
            json.add("siblings", Json.array(siblings, Siblings::json));
            if (entry.getPartial()) {
                markPartial(json);
            }
            json.addProperty("context", ContextToken.text(entry.getContext()));
        }
        return json;
    }
}
