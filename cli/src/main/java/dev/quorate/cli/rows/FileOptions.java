package dev.quorate.cli.rows;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.cli.terminal.Separator;
import java.nio.charset.Charset;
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

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "Joins the parts of a key. Default: the bucket's separator, or else /.")
    @Nullable
    String keySeparator;

    @Option(
            names = "--sort-key-type",
            paramLabel = "TYPE",
            description =
                    "number or text: make the keys that the SDKs' handle of a partition key makes. The first key column is the partition key, which is escaped, and the second a sort key of this type.")
    @Nullable
    SortKeyType sortKeyType;

    @Option(
            names = "--sort-key-digits",
            paramLabel = "NUMBER",
            description =
                    "The last part of the key is a whole number: pad it with zeros to so many digits, so that 9 comes before 10. With 0, numbers stay as they are written, and sort as text.")
    @Nullable
    Integer sortKeyDigits;

    @Option(
            names = "--hex-partition-key",
            description =
                    "Write the first part of the key in hexadecimal digits, since binary ones may contain any separator.")
    boolean hexPartitionKey;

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
                    "backslash for tables as MySQL and PostgreSQL write them, or none. Default: none; you must choose if cells look escaped.")
    @Nullable
    Escapes escapes;

    @Option(
            names = "--spaces",
            paramLabel = "WHAT",
            description =
                    "keep or trim the spaces around unquoted cells. Default: keep; you must choose if the header or a key has such spaces.")
    @Nullable
    Spaces spaces;

    @Option(names = "--keep-types", description = "Store items in DynamoDB JSON instead of plain JSON.")
    boolean keepTypes;

    /** Null if the bucket has none. */
    @Nullable
    Separator bucketSeparator;

    enum SortKeyType {
        number,
        text
    }

    enum Spaces {
        keep,
        trim
    }

    enum Escapes {
        none,
        backslash
    }

    /** Call it before the first row is read. */
    public void useSeparatorOfBucket(@Nullable Separator separator) {
        if (separator != null
                && keySeparator != null
                && !RawText.bytes(keySeparator).equals(separator.bytes())) {
            throw CommandFailure.usage(
                    "--key-separator is '" + keySeparator + "', and the bucket has the separator " + separator
                            + "; nothing was written",
                    "leave out --key-separator, or import into a bucket that has this one");
        }
        bucketSeparator = separator;
    }

    /** Whether the files may be exports of DynamoDB. */
    public boolean allowDynamoDb() {
        return format == null || format == Format.dynamodb;
    }

    boolean hasBackslashEscapes() {
        return escapes == Escapes.backslash;
    }

    void check() {
        CommandFailure.require(
                !(hasBackslashEscapes() && (spaces == Spaces.trim || "\\".equals(delimiter))),
                "--escapes backslash excludes --spaces trim, and a backslash as the delimiter");
        CommandFailure.require(!(rowAsJson && value != null), "--row-as-json and --value-column exclude each other");
        CommandFailure.require(!"".equals(keySeparator), "--key-separator must not be empty");
        CommandFailure.require(
                keys.size() > 1 || (sortKeyDigits == null && !hexPartitionKey),
                "--sort-key-digits and --hex-partition-key need two --key-column or --key-attribute: the partition key, and the sort key");
        CommandFailure.require(
                sortKeyType == null || keys.size() == 2,
                "--sort-key-type needs exactly two --key-column or --key-attribute: the partition key, and the sort key");
        CommandFailure.require(
                sortKeyType == null || sortKeyDigits == null,
                "--sort-key-type and --sort-key-digits exclude each other");
        CommandFailure.require(
                sortKeyDigits == null || (sortKeyDigits >= 0 && sortKeyDigits <= KeyJoiner.MOST_DIGITS),
                "--sort-key-digits must be 0 to " + KeyJoiner.MOST_DIGITS + ", not " + sortKeyDigits);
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
    void requireChosenExpiry(Row.Origin origin, @Nullable Instant expiry) {
        if (rowAsJson && expiry != null && ttl == null && expires == null) {
            throw CommandFailure.usage(
                    origin + ": the row has 'ttl' or 'expires', which may be the expiry of its key, or only data",
                    "to let keys expire, add --ttl-column ttl or --expires-column expires; otherwise add --ttl-column '' --expires-column ''");
        }
    }

    /**
     * Leaving the others out is a choice once the user has named the one with the value.
     *
     * @param what such as "the column 'name'"
     */
    void noteUnused(Row.Origin origin, String what, RowSink sink) {
        if (value == null) {
            Hazard.UNUSED_COLUMNS.stop(
                    sink,
                    origin,
                    what + " would not be imported",
                    rowAsJson ? "give it a name" : "store whole rows with --row-as-json");
        } else {
            sink.warn(origin, what + " is not imported");
        }
    }
}
