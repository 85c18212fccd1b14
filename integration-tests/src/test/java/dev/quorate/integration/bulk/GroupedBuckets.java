package dev.quorate.integration.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.process.Complaints;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.PassingFailures;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.StalledPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Takes buckets with a separator through the commands of kvctl that write, scan, watch or locate keys. A word that begins with {@code @} names a file in the folder. */
record GroupedBuckets(Cluster cluster, Path folder) {
    private static final String ITEM = "{\"Item\":{\"customer\":{\"S\":\"%s\"},\"id\":{\"N\":\"%d\"}}}\n";
    private static final String FROM_DYNAMODB =
            "import @orders.json -b orders --key-attribute customer --key-attribute id --value-attribute id";

    void check() throws IOException {
        aRestoredTableOfDynamoDbHasNineBeforeTen();
        everyTypeIsQueriedAndLosesARange();
        copiesKeepOrChangeTheSeparator();
        theKeysOfAGroupAreFoundInOnePlace();
        rightsForAPartitionKeyEndThere();
    }

    private void aRestoredTableOfDynamoDbHasNineBeforeTen() throws IOException {
        succeeds("bucket create orders --type linearizable --separator # --changes 1d");
        Files.writeString(
                folder.resolve("orders.json"),
                Stream.of(10, 100, 9)
                        .map(id -> ITEM.formatted("alice", id) + ITEM.formatted("bob", id))
                        .collect(Collectors.joining()));
        Complaints.assertComplains(kvctl(FROM_DYNAMODB), 2, "--sort-key-digits");
        succeeds(FROM_DYNAMODB + " --sort-key-digits 4");
        succeeds("backup create @full --bucket orders");
        Files.writeString(folder.resolve("orders.json"), ITEM.formatted("alice", 11));
        succeeds(FROM_DYNAMODB + " --sort-key-digits 4");
        succeeds("del --prefix alice# --start alice#0100 --yes -b orders");
        assertThat(succeeds("backup create @increment --bucket orders --since @full")
                        .err())
                .doesNotContain("in full");

        succeeds("backup restore @full @increment --bucket orders --as orders-restored");

        assertThat(lines("query alice# -b orders-restored"))
                .containsExactly("alice#0009\t9", "alice#0010\t10", "alice#0011\t11");
        assertThat(lines("query bob# --reverse --limit 2 --keys-only -b orders-restored"))
                .containsExactly("bob#0100", "bob#0010");
        assertThat(lines("export -b orders-restored")).hasSize(6);
        assertThat(lines("watch -b orders --prefix alice# --existing --until-complete"))
                .isNotEmpty()
                .allMatch(line -> line.contains("alice#"))
                .anyMatch(line -> line.contains("alice#0009"));
        // The wait is for a lease that a failed attempt was granted too late.
        Ended locked =
                PassingFailures.outlastProgram(() -> kvctl("lock locks#nightly -b orders --ttl 90s --wait 2m -- true"));
        assertThat(locked.exitCode()).as("%s", locked).isZero();
    }

    private void everyTypeIsQueriedAndLosesARange() throws IOException {
        Files.writeString(
                folder.resolve("numbers.csv"),
                IntStream.range(0, 12)
                        .mapToObj(row -> "g" + row % 2 + "/" + row / 2 + ",7\n")
                        .collect(Collectors.joining("", "key,value\n", "")));
        for (String type : List.of("siblings", "latest", "linearizable", "counter", "set")) {
            String bucket = "grouped-" + type;
            succeeds("bucket create " + bucket + " --separator / --type " + type);
            succeeds("import @numbers.csv --accept whole-sets -b " + bucket);

            assertThat(lines("del --prefix g1/ --start g1/1 --end g1/4 --yes -b " + bucket))
                    .containsExactly("3 keys deleted");

            assertThat(lines("query g1/ --reverse --after g1/5 -b " + bucket)).containsExactly("g1/4\t7", "g1/0\t7");
            assertThat(lines("query g1/ --count -b " + bucket)).containsExactly("3");
            assertThat(lines("del --prefix g0/ --yes -b " + bucket)).containsExactly("6 keys deleted");
        }
        Complaints.assertComplains(kvctl("query g1 -b grouped-latest"), 2, "separator");
        Complaints.assertComplains(kvctl("del --prefix g1/ --end g2/0 --yes -b grouped-latest"), 2, "prefix");
        assertThat(lines("scan --keys-only -b grouped-latest")).containsExactlyInAnyOrder("g1/0", "g1/4", "g1/5");
    }

    private void copiesKeepOrChangeTheSeparator() throws IOException {
        succeeds("bucket copy grouped-linearizable same");
        assertThat(lines("query g1/ --keys-only -b same")).containsExactly("g1/0", "g1/4", "g1/5");
        succeeds("bucket copy grouped-linearizable flat --separator none");
        assertThat(kvctl("query g1/ -b flat").err()).contains("WRONG_BUCKET_TYPE");
        Files.writeString(folder.resolve("odd.csv"), "key,value\nodd,7\n");
        succeeds("import @odd.csv -b flat");

        Complaints.assertComplains(kvctl("bucket copy flat regrouped --separator /"), 9, "odd");

        assertThat(lines("query g1/ --keys-only -b regrouped")).containsExactly("g1/0", "g1/4", "g1/5");
    }

    private void theKeysOfAGroupAreFoundInOnePlace() {
        List<String> hashes = Stream.of("g1/0", "g1/4")
                .map(key -> succeeds("key where " + key + " -b same -o json")
                        .out()
                        .replaceAll("(?s).*\"hash\":\"(\\w+)\".*", "$1"))
                .toList();

        assertThat(hashes.get(1)).startsWith(hashes.get(0).substring(0, 8));
        assertThat(lines("scan --keys-only -b same --hash " + hashes.get(1))).containsExactly("g1/4");
        assertThat(succeeds("key inspect g1/4 -b same -o json").out()).contains("\"value\":\"7\"");
        // Nodes remember only the last minute.
        succeeds("query g1/ -b same");
        assertThat(succeeds("key hot --limit 100").out()).containsPattern("QUERIES/S +SHARE +SLOT +OWNERS +GROUP\n");
    }

    private void rightsForAPartitionKeyEndThere() {
        String token = succeeds("user add alice --read orders/alice#").out().strip();

        assertThat(as(token, "query alice# --keys-only -b orders").out())
                .isEqualTo("alice#0009\nalice#0010\nalice#0011\n");
        Complaints.assertComplains(as(token, "query bob# -b orders"), 7, "RIGHT_MISSING");
        assertThat(as(token, "del --prefix alice# --end alice#0010 --yes -b orders")
                        .exitCode())
                .isNotZero();
        assertThat(lines("query alice# -b orders")).hasSize(3);
    }

    private Ended as(String token, String command) {
        Map<String, String> environment = Map.of(
                "KVCTL_ENDPOINTS",
                cluster.seeds(),
                "KVCTL_CA",
                cluster.operator().publicAuthority().toString(),
                "KVCTL_TOKEN",
                token,
                "KVCTL_TIMEOUT",
                "30s");
        return InProcessKvctl.run(folder, environment, words(command));
    }

    private List<String> lines(String command) {
        return succeeds(command).out().lines().toList();
    }

    private Ended succeeds(String command) {
        Ended ended = cluster.operator().succeeds(cluster.seeds(), words(command));
        if (command.startsWith("bucket ") || command.startsWith("user ")) {
            StalledPeers.awaitChanges(cluster);
        }
        return ended;
    }

    private Ended kvctl(String command) {
        return cluster.kvctl(words(command));
    }

    private String[] words(String command) {
        return Stream.of(command.split(" "))
                .map(word ->
                        word.startsWith("@") ? folder.resolve(word.substring(1)).toString() : word)
                .toArray(String[]::new);
    }
}
