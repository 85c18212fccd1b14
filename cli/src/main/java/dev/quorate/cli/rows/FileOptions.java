package dev.quorate.cli.rows;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.RawText;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How files are read, and which of their columns, fields or attributes become key, value and expiry. */
public final class FileOptions {
    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "jsonl, csv, tsv or dynamodb. Default: by the name and the beginning of each file.")
    @Nullable
    Format format;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "Of files without a byte order mark, for example windows-1252. Default: UTF-8.")
    @Nullable
    Charset encoding;

    @Option(
            names = {"--key-column", "--key-attribute"},
            paramLabel = "NAME",
            description = "The column, field or attribute with the key. Repeat it to join several. Default: key.")
    List<String> keys = new ArrayList<>();

    @Option(names = "--key-separator", paramLabel = "TEXT", description = "Joins the parts of a key. Default: /.")
    String keySeparator = "/";

    @Option(
            names = {"--value-column", "--value-attribute"},
            paramLabel = "NAME",
            description = "The one with the value. Default: value; of DynamoDB, the whole item.")
    @Nullable
    String value;

    @Option(names = "--row-as-json", description = "Store the whole row as a JSON object.")
    boolean rowAsJson;

    @Option(
            names = "--ttl-column",
            paramLabel = "NAME",
            description = "The one with the time to live, such as 1800 or 30m; '' for none. Default: ttl.")
    @Nullable
    String ttl;

    @Option(
            names = {"--expires-column", "--ttl-attribute"},
            paramLabel = "NAME",
            description =
                    "The one with the time of expiry, in ISO 8601 or seconds since 1970; '' for none. Default: expires; of DynamoDB, none.")
    @Nullable
    String expires;

    @Option(
            names = "--delimiter",
            paramLabel = "CHARACTER",
            description = "Between cells; 'tab' for a tab. Default: the comma, semicolon, tab or | of the header.")
    @Nullable
    String delimiter;

    @Option(
            names = "--no-header",
            description =
                    "The table has no header. Its columns are named 1, 2 and so on; by default 1 is the key and 2 the value.")
    boolean noHeader;

    @Option(names = "--no-quotes", description = "Quotation marks in a table are ordinary characters.")
    boolean noQuotes;

    @Option(
            names = "--escapes",
            paramLabel = "KIND",
            description =
                    "backslash for tables as MySQL and PostgreSQL write them, or none. Default: none, with a warning if cells look escaped.")
    @Nullable
    Escapes escapes;

    @Option(
            names = "--spaces",
            paramLabel = "WHAT",
            description =
                    "keep or trim the spaces around unquoted cells. Default: keep; you must choose if the header has such spaces.")
    @Nullable
    Spaces spaces;

    @Option(names = "--keep-types", description = "Store items in DynamoDB JSON instead of plain JSON.")
    boolean keepTypes;

    enum Spaces {
        keep,
        trim
    }

    enum Escapes {
        none,
        backslash
    }

    boolean hasBackslashEscapes() {
        return escapes == Escapes.backslash;
    }

    void check() {
        CommandFailure.require(
                !(hasBackslashEscapes() && (spaces == Spaces.trim || "\\".equals(delimiter))),
                "--escapes backslash excludes --spaces trim, and a backslash as the delimiter");
        CommandFailure.require(!(rowAsJson && value != null), "--row-as-json and --value-column exclude each other");
        CommandFailure.require(!keySeparator.isEmpty(), "--key-separator must not be empty");
        CommandFailure.require(
                delimiter == null || delimiter.matches("tab|\\\\t|[^\"\r\n]"),
                "--delimiter takes 'tab' or one character, but no quotation mark or line break");
    }

    List<String> keyNames() {
        return keys.isEmpty() ? List.of(noHeader ? "1" : "key") : keys;
    }

    String valueName() {
        return value != null ? value : noHeader ? "2" : "value";
    }

    /** Empty for none. */
    String ttlName() {
        return ttl != null ? ttl : defaultExpiryName("ttl", expires);
    }

    /** Empty for none. */
    String expiresName() {
        return expires != null ? expires : defaultExpiryName("expires", ttl);
    }

    /** A default does not apply if the user has chosen the other form of expiry, or has given this column another role. */
    private String defaultExpiryName(String name, @Nullable String otherForm) {
        boolean taken = name.equalsIgnoreCase(value) || keys.stream().anyMatch(name::equalsIgnoreCase);
        return taken || (otherForm != null && !otherForm.isEmpty()) ? "" : name;
    }

    /** In an application's own rows, these names may describe something else, such as a licence or a record of DNS. */
    void warnOfUnchosenExpiry(Row.Origin origin, @Nullable Instant expiry, RowSink sink) {
        if (rowAsJson && expiry != null && ttl == null && expires == null) {
            sink.warn(
                    origin,
                    "keys expire as 'ttl' or 'expires' in their rows says; if that is only data, add --ttl-column '' --expires-column ''");
        }
    }

    /** Joins the parts so that different parts never give the same key. */
    ByteString key(List<ByteString> parts) throws BadRowException {
        ByteString key = ByteString.EMPTY;
        for (ByteString part : parts.subList(0, parts.size() - 1)) {
            ByteString separator = RawText.bytes(keySeparator);
            ByteString ended = part.concat(separator);
            if (ended.toString(StandardCharsets.ISO_8859_1).indexOf(separator.toString(StandardCharsets.ISO_8859_1))
                    < part.size()) {
                throw new BadRowException("the key's part " + BadRowException.quote(part.toStringUtf8())
                        + " contains the separator " + keySeparator
                        + ", so two rows could get one key; choose another with --key-separator");
            }
            key = key.concat(ended);
        }
        return key.concat(parts.get(parts.size() - 1));
    }
}
