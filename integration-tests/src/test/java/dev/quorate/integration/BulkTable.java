package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.BulkData.Value;
import dev.quorate.integration.Programs.Ended;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs each command that writes many keys on each earlier state of a key, in one type of bucket, and compares the result with a model. */
final class BulkTable {
    private static final String FOREIGN_KEY = "only-in-the-target";

    /** The model: what becomes of a key, given the source's values and its own. */
    private enum Rule {
        FILL,
        KEEP,
        REPLACE;

        List<Value> result(List<Value> source, List<Value> earlier) {
            boolean written = switch (this) {
                case FILL -> earlier.isEmpty();
                case KEEP -> source.containsAll(earlier);
                case REPLACE -> true;
            };
            return written ? source : earlier;
        }
    }

    private final BulkData data;
    private final String type;
    private final String from;
    private final String to;
    private final Map<String, List<Value>> source = new TreeMap<>();
    private final Map<String, List<Value>> earlier = new TreeMap<>();

    BulkTable(BulkData data, String type) {
        this.data = data;
        this.type = type;
        this.from = "table-" + type;
        this.to = "table-to-" + type;
        Value permanent = new Value(1, 0);
        Value dated = data.dated(1, 0);
        Map<String, List<Value>> states = new TreeMap<>(Map.of(
                "absent", List.of(),
                "permanent", List.of(permanent),
                "dated", List.of(dated),
                "later", List.of(data.dated(1, 1)),
                "other", List.of(data.dated(2, 0))));
        if (BulkData.holdsSeveral(type)) {
            states.put("several", List.of(dated, data.dated(2, 7), new Value(3, 0)));
        }
        states.forEach((wanted, values) -> states.forEach((held, present) -> {
            if (!values.isEmpty()) {
                source.put(wanted + "-over-" + held, values);
                earlier.put(wanted + "-over-" + held, present);
            }
        }));
        earlier.put(FOREIGN_KEY, List.of(dated));
    }

    void check() throws IOException {
        String restored = " --bucket " + from + " --as " + to;
        data.succeeds("bucket create " + from + " --changes 1d --type " + type);
        data.succeeds("backup create @" + from + "-empty --bucket " + from);
        // A linearizable target needs versions above those of the source, which a restore gives it.
        data.succeeds("backup restore @" + from + "-empty" + restored);
        data.fill(from, source);
        data.succeeds("export @" + from + ".jsonl --bucket " + from);
        data.succeeds("backup create @" + from + "-full --bucket " + from);
        data.succeeds("backup create @" + from + "-changes --bucket " + from + " --since @" + from + "-empty");

        check(Rule.REPLACE, "import @" + from + ".jsonl --bucket " + to);
        check(Rule.KEEP, "bucket copy " + from + " " + to);
        check(Rule.REPLACE, "bucket copy " + from + " " + to + " --overwrite");
        check(Rule.FILL, "bucket copy " + from + " " + to + " --undelete");
        check(Rule.KEEP, "backup restore @" + from + "-full --resume" + restored);
        check(Rule.REPLACE, "backup restore @" + from + "-empty @" + from + "-changes --resume" + restored);

        // As after a wrong delete, the keys go back from the restored bucket into the one with the lower versions.
        data.fill(to, Map.of(FOREIGN_KEY, List.of()));
        data.succeeds("bucket empty " + from + " --yes");
        data.succeeds("bucket copy " + to + " " + from + " --undelete");
        assertThat(data.content(from)).as("%s after an undelete", type).isEqualTo(source);
    }

    private void check(Rule rule, String command) throws IOException {
        data.fill(to, earlier);
        Map<String, List<Value>> expected = new TreeMap<>(earlier);
        source.forEach((key, values) -> expected.put(key, rule.result(values, earlier.get(key))));
        boolean complete = expected.entrySet().containsAll(source.entrySet());

        Ended ended = data.kvctl(command);

        assertThat(data.content(to)).as("%s", ended).isEqualTo(expected);
        assertThat(ended.exitCode()).as("%s", ended).isEqualTo(complete ? 0 : 9);
    }
}
