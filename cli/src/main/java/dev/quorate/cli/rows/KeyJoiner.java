package dev.quorate.cli.rows;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.cli.terminal.Separator;
import dev.quorate.sdk.routing.PartitionFormat;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Makes the keys of one file's rows from their parts, so that different parts give different keys, and numeric sort keys keep their order as bytes. */
final class KeyJoiner {

    /** DynamoDB's largest number has as many. */
    static final int MOST_DIGITS = 126;

    private static final Pattern DIGITS = Pattern.compile("(\\d+)(\\.0)?");
    private static final Pattern NUMBER = Pattern.compile("(-?)(\\d+)(\\.\\d+)?");

    private final FileOptions options;
    private final @Nullable Separator ofBucket;
    private final ByteString separator;
    private final int digits;

    /** Of the first sort key that is a number; 0 until there is one. */
    private int firstWholeDigits;

    private boolean begun;

    KeyJoiner(FileOptions options) {
        this.options = options;
        ofBucket = options.bucketSeparator;
        separator = ofBucket != null
                ? ofBucket.bytes()
                : RawText.bytes(Objects.requireNonNullElse(options.keySeparator, "/"));
        digits = Objects.requireNonNullElse(options.sortKeyDigits, 0);
        if (options.sortKeyType != null && ofBucket == null) {
            throw CommandFailure.usage(
                    "--sort-key-type needs a --bucket that has a separator; nothing was written",
                    "create one with 'kvctl bucket create NAME --separator /', and name it with --bucket");
        }
    }

    boolean pads() {
        return digits > 0 || options.sortKeyType == FileOptions.SortKeyType.number;
    }

    /** Whether the last of several parts decides the order of queries, and the user has not said how numbers are to sort. */
    boolean hasUnchosenOrder() {
        return ofBucket != null
                && options.keys.size() > 1
                && options.sortKeyDigits == null
                && options.sortKeyType == null;
    }

    /** The option --sort-key-type, which would escape the partition key, takes exactly two parts. */
    void checkEscapes(Row.Origin origin, List<ByteString> parts, RowSink sink) {
        if (ofBucket == null || options.sortKeyType != null || parts.size() != 2) {
            return;
        }
        char escape = PartitionFormat.escape(ofBucket.value());
        if (partitionKey(parts).toString(ISO_8859_1).indexOf(escape) >= 0) {
            Hazard.UNESCAPED_KEYS.stop(
                    sink,
                    origin,
                    "a partition key contains " + escape
                            + ", which the SDKs' handles and --partition escape, so they would not find its keys",
                    "for them, add --sort-key-type number or --sort-key-type text");
        }
    }

    /**
     * For files without types. The first row stands for its column, so that even a pipe is refused before its first write. In other rows, only
     * numbers of different lengths or with a sign show that the order of text may be unwanted.
     */
    void requireChosenOrder(Row.Origin origin, List<ByteString> parts) {
        if (!hasUnchosenOrder()) {
            return;
        }
        ByteString sortKey = parts.get(parts.size() - 1);
        if (!begun
                && parts.size() == 2
                && DIGITS.matcher(sortKey.toStringUtf8()).matches()
                && !PartitionFormat.isNumber(sortKey)) {
            throw CommandFailure.usage(
                    origin
                            + ": the sort key is a whole number. As text, queries would give 10 before 9, and the SDKs' handles would sort it above their numbers, so trim would delete those first",
                    "for numbers, add --sort-key-type number; for texts, add --sort-key-type text or --sort-key-digits");
        }
        begun = true;
        Matcher number = NUMBER.matcher(sortKey.toStringUtf8());
        if (number.matches()) {
            int wholeDigits = number.group(2).length();
            firstWholeDigits = firstWholeDigits == 0 ? wholeDigits : firstWholeDigits;
            if (wholeDigits != firstWholeDigits || !number.group(1).isEmpty()) {
                throw CommandFailure.usage(
                        origin + ": sort keys are numbers that would sort as text, so queries would give 10 before 9",
                        "pad them with zeros by --sort-key-type number or --sort-key-digits; if the order of text is right, add --sort-key-digits 0");
            }
        }
    }

    ByteString join(List<ByteString> parts) throws BadRowException {
        if (options.sortKeyType != null) {
            return asTheSdks(partitionKey(parts), parts.get(1));
        }
        ByteString key = ByteString.EMPTY;
        for (int i = 0; i < parts.size() - 1; i++) {
            ByteString part = i == 0 ? partitionKey(parts) : parts.get(i);
            ByteString ended = part.concat(separator);
            if (ended.toString(ISO_8859_1).indexOf(separator.toString(ISO_8859_1)) < part.size()) {
                throw containsSeparator(part, i == 0);
            }
            key = key.concat(ended);
        }
        ByteString last = parts.get(parts.size() - 1);
        return key.concat(pads() ? padded(last.toStringUtf8()) : last);
    }

    private ByteString partitionKey(List<ByteString> parts) {
        return options.hexPartitionKey
                ? ByteString.copyFromUtf8(HexFormat.of().formatHex(parts.get(0).toByteArray()))
                : parts.get(0);
    }

    private ByteString asTheSdks(ByteString partitionKey, ByteString sortKey) throws BadRowException {
        if (partitionKey.isEmpty()) {
            throw new BadRowException("the partition key is empty");
        }
        return PartitionFormat.prefix(partitionKey, separator.byteAt(0))
                .concat(
                        pads()
                                ? PartitionFormat.storedNumber(wholeNumber(sortKey.toStringUtf8()))
                                : PartitionFormat.storedText(sortKey));
    }

    private static long wholeNumber(String number) throws BadRowException {
        try {
            return Long.parseLong("0" + significantDigits(number, "--sort-key-type number"));
        } catch (NumberFormatException tooHigh) {
            throw new BadRowException("the sort key " + BadRowException.quote(number) + " is above " + Long.MAX_VALUE
                    + ", the highest number of --sort-key-type number");
        }
    }

    private BadRowException containsSeparator(ByteString part, boolean first) {
        return new BadRowException("the key's part " + BadRowException.quote(part.toStringUtf8())
                + " contains the separator "
                + (ofBucket != null ? ofBucket.toString() : RawText.of(separator.toByteArray()))
                + ", so two rows could get one key; "
                + (ofBucket == null
                        ? "choose another with --key-separator"
                        : "import into a bucket with another --separator"
                                + (first ? ", or add --hex-partition-key or --sort-key-type" : "")));
    }

    /** Takes digits, and the 7.0 of a column of floats. It refuses 1.000, which is one in some countries and a thousand in others. */
    private static String significantDigits(String number, String option) throws BadRowException {
        Matcher whole = DIGITS.matcher(number);
        if (!whole.matches()) {
            throw new BadRowException("the sort key " + BadRowException.quote(number)
                    + " is not made of digits alone, so " + option + " cannot keep its order");
        }
        return whole.group(1).replaceFirst("^0+", "");
    }

    private ByteString padded(String number) throws BadRowException {
        String significant = significantDigits(number, "--sort-key-digits");
        if (significant.length() > digits) {
            throw new BadRowException("the sort key " + BadRowException.quote(number) + " has " + significant.length()
                    + " digits, and --sort-key-digits is " + digits + "; empty the bucket, and import with more");
        }
        return ByteString.copyFromUtf8("0".repeat(digits - significant.length()) + significant);
    }
}
