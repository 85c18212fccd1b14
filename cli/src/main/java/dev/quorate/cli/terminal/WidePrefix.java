package dev.quorate.cli.terminal;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.Topology;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A prefix that lacks the separator of its buckets, and so covers other partition keys than the one that it spells: tenant1 covers tenant10. That can be
 * intended, so commands that read only warn, and those that write need {@link #OPTION}.
 *
 * @param buckets the names of those that have this separator
 */
public record WidePrefix(ByteString prefix, Separator separator, List<String> buckets) {
    public static final String OPTION = "--wide-prefix";
    public static final String OPTION_HELP =
            "Accept a --prefix that lacks the bucket's separator, and so covers several partition keys.";

    /** One for each separator of the chosen buckets that the prefix lacks. */
    public static List<WidePrefix> find(ByteString prefix, Topology topology, Predicate<String> chosen) {
        Map<Separator, List<String>> buckets = new LinkedHashMap<>();
        for (Topology.Bucket bucket : topology.getBucketsList()) {
            Separator separator = Separator.of(bucket.getSeparator());
            if (separator != null && chosen.test(bucket.getName()) && isWide(prefix, separator)) {
                buckets.computeIfAbsent(separator, first -> new ArrayList<>()).add(bucket.getName());
            }
        }
        return buckets.entrySet().stream()
                .map(each -> new WidePrefix(prefix, each.getKey(), each.getValue()))
                .toList();
    }

    /** An empty prefix is not, since it plainly stands for the whole bucket. */
    public static boolean isWide(ByteString prefix, Separator separator) {
        return !prefix.isEmpty()
                && IntStream.range(0, prefix.size()).noneMatch(at -> prefix.byteAt(at) == separator.value());
    }

    /** The prefix of only that partition key. */
    public Key narrowed() {
        return new Key(prefix.concat(separator.bytes()));
    }

    /** For a command with the option {@code --prefix}. */
    public String warning() {
        return warning(narrowOption());
    }

    /** For a command that would change those keys. */
    public CommandFailure refusal() {
        return CommandFailure.usage(
                coverage() + "; nothing was changed",
                "for all of them, add " + OPTION + ". " + narrowing(narrowOption()));
    }

    private String narrowOption() {
        return "use --prefix " + narrowed().argument();
    }

    /** @param cure how to get {@link #narrowed}, if a shell can be given that as text */
    public String warning(String cure) {
        return "warning: " + coverage() + ". " + narrowing(cure);
    }

    private String coverage() {
        Key key = new Key(prefix);
        return "the prefix " + key + " lacks the separator " + separator + " of " + String.join(", ", buckets)
                + ", so it covers every partition key that begins with " + key;
    }

    private String narrowing(String cure) {
        return "For only the partition key " + new Key(prefix) + ", "
                + (narrowed().isPlainArgument() ? cure : "end the prefix with the separator");
    }
}
