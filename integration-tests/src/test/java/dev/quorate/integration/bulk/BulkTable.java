package dev.quorate.integration.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.bulk.BulkData.Value;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs each command that writes many keys on each earlier state of a key, in each type of bucket, and compares the result with a model. */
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
    /** By the type of the bucket. */
    private final Map<String, Map<String, List<Value>>> sources = new TreeMap<>();

    private final Map<String, Map<String, List<Value>>> earlier = new TreeMap<>();

    BulkTable(BulkData data) {
        this.data = data;
        BulkData.TYPES.forEach(this::addStates);
    }

    private void addStates(String type) {
        Value dated = data.dated(type, 1, 0);
        Map<String, List<Value>> states = new TreeMap<>(Map.of(
                "absent", List.of(),
                "permanent", List.of(new Value(1, 0)),
                "dated", List.of(dated),
                "later", List.of(data.dated(type, 1, 1)),
                "other", List.of(data.dated(type, 2, 0))));
        if (BulkData.holdsSeveral(type)) {
            states.put("several", List.of(dated, data.dated(type, 2, 7), new Value(3, 0)));
        }
        Map<String, List<Value>> source = new TreeMap<>();
        Map<String, List<Value>> target = new TreeMap<>(Map.of(FOREIGN_KEY, List.of(dated)));
        states.forEach((wanted, values) -> states.forEach((held, present) -> {
            if (!values.isEmpty()) {
                source.put(wanted + "-over-" + held, values);
                target.put(wanted + "-over-" + held, present);
            }
        }));
        sources.put(type, source);
        earlier.put(type, target);
    }

    void check() throws IOException {
        for (String type : BulkData.TYPES) {
            data.succeeds("bucket create from-" + type + " --changes 1d --type " + type);
            data.createTarget(type, "from-", "to-");
        }
        data.succeeds("backup create @empty" + BulkData.allTypes("from-"));
        data.fill("from-", sources);
        for (String type : BulkData.TYPES) {
            data.succeeds("export @" + type + ".jsonl --bucket from-" + type);
        }
        data.succeeds("backup create @full" + BulkData.allTypes("from-"));
        data.succeeds("backup create @changes --since @empty" + BulkData.allTypes("from-"));

        String restored = " --bucket from-TYPE --as to-TYPE --resume --parallel 1";
        check(Rule.REPLACE, "import @TYPE.jsonl --bucket to-TYPE --parallel 1");
        check(Rule.KEEP, "bucket copy from-TYPE to-TYPE");
        check(Rule.FILL, "bucket copy from-TYPE to-TYPE --undelete");
        check(Rule.KEEP, "backup restore @full" + restored);
        check(Rule.REPLACE, "backup restore @empty @changes --keep-settings" + restored);
        check(Rule.REPLACE, "bucket copy from-TYPE to-TYPE --overwrite");
        checkUndelete();
    }

    private void check(Rule rule, String command) throws IOException {
        data.fill("to-", earlier);
        for (String type : BulkData.TYPES) {
            Map<String, List<Value>> expected = new TreeMap<>(earlier.get(type));
            sources.get(type).forEach((key, values) -> expected.put(key, rule.result(values, expected.get(key))));
            boolean complete = expected.entrySet().containsAll(sources.get(type).entrySet());

            Ended ended = data.kvctl(command.replace("TYPE", type));

            assertThat(data.content("to-" + type)).as("%s", ended).isEqualTo(expected);
            assertThat(ended.exitCode()).as("%s", ended).isEqualTo(complete ? 0 : 9);
        }
    }

    /** As after a wrong delete, the keys go back from the copy into the bucket with the lower versions. */
    private void checkUndelete() throws IOException {
        Map<String, Map<String, List<Value>>> deletes = new TreeMap<>();
        sources.forEach((type, source) -> {
            deletes.put(type, new TreeMap<>(source));
            deletes.get(type).replaceAll((key, values) -> List.of());
        });
        data.fill("from-", deletes);
        for (String type : BulkData.TYPES) {
            data.succeeds("bucket copy to-" + type + " from-" + type + " --undelete");
            assertThat(data.content("from-" + type)).as(type).isEqualTo(data.content("to-" + type));
        }
    }
}
