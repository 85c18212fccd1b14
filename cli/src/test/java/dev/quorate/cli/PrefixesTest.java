package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.UpdateUserRequest;
import dev.quorate.proto.kv.v1.PutRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that take a prefix, in a bucket where one partition key begins with another. */
class PrefixesTest {
    private static final String WARNING =
            "warning: the prefix t1 lacks the separator / of orders, so it covers every partition key that begins with t1";

    @TempDir
    Path folder;

    private FakeBuckets node;

    @BeforeEach
    void start() throws IOException {
        node = new FakeBuckets();
        assertThat(kvctl("bucket create orders --separator /").exitCode()).isZero();
        List.of("t1/a", "t1/b", "t1/c", "t10/a", "t2/a").forEach(key -> node.store("orders", key, "v"));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Run kvctl(String line) {
        Map<String, String> environment = Map.of(
                "KVCTL_ENDPOINTS", node.endpoint(),
                "XDG_CACHE_HOME", folder.toString(),
                "XDG_STATE_HOME", folder.toString());
        return Run.of(folder, environment, "", line.split(" "));
    }

    private static String after(String text, Run run) {
        return run.err()
                .substring(run.err().indexOf(text) + text.length())
                .lines()
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "export -b orders --prefix PREFIX",
                "export --all-buckets --prefix PREFIX",
                "user add shop --read orders/PREFIX",
                "user add shop --write */PREFIX"
            })
    @Tag("full")
    void onlyAPrefixWithoutTheSeparatorGetsAWarning(String line) {
        for (String prefix : List.of("t1", "t1/", "t1/a")) {
            Run run = kvctl(line.replace("PREFIX", prefix));

            assertThat(run.exitCode()).as("%s", run).isZero();
            if (prefix.equals("t1")) {
                assertThat(run.err()).containsOnlyOnce(WARNING).contains("t1/");
            } else {
                assertThat(run.err()).doesNotContain("partition key");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "del --prefix t1 --yes",
                "export --prefix t1",
                "export -b orders",
                "user add shop --read default/t1 --write orders --read *"
            })
    void aWholeBucketOrOneWithoutASeparatorGetsNone(String line) {
        Run run = kvctl(line);

        assertThat(run.exitCode()).isZero();
        assertThat(run.err()).doesNotContain("warning");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "del -b orders --dry-run",
                "del -b orders --yes",
                "bucket copy orders default",
                "bucket copy default orders"
            })
    void keysOfOtherPartitionsAreChangedOnlyByChoice(String line) {
        Run refused = kvctl(line + " --prefix t1");

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("lacks the separator /", "add --wide-prefix", "use --prefix t1/");
        assertThat(node.writeOptions).isEmpty();
        assertThat(kvctl(line + " --prefix t1/").exitCode()).isZero();
        assertThat(kvctl(line + " --prefix t1 --wide-prefix").exitCode()).isZero();
    }

    @Test
    void theWarningOfARightHasTheCommandThatNarrowsIt() {
        kvctl("user add shop");
        Run granted = kvctl("user set shop --write orders/t1");
        node.requests.clear();

        assertThat(granted.err()).contains(WARNING);
        assertThat(kvctl(after("run: kvctl ", granted)).err()).doesNotContain("warning");
        assertThat(node.received(UpdateUserRequest.class)).singleElement().satisfies(request -> {
            assertThat(request.getRevokedRights(0).getPrefix().toStringUtf8()).isEqualTo("t1");
            assertThat(request.getGrantedRights(0).getPrefix().toStringUtf8()).isEqualTo("t1/");
            assertThat(request.getGrantedRights(0).getWrite()).isTrue();
        });
    }

    @Test
    void aSeparatorThatCannotBeTypedIsNamedInWords() {
        kvctl("bucket create logs --separator 0x1f");

        assertThat(kvctl("export -b logs --prefix t1/").err())
                .contains("lacks the separator 0x1f of logs", "end the prefix with the separator");
    }

    @Test
    void aNewBucketWarnsOfTheRightsThatWereGrantedBeforeIt() {
        kvctl("user add wide --read later/t1");
        kvctl("user add narrow --read later/t1/ --read other/t1 --write later");

        assertThat(kvctl("bucket create later --separator /").err())
                .contains("warning: a right of wide has a prefix without the separator /");
    }

    @Test
    void aCopyBringsBackOnePartitionKeyAlsoIfItIsContinued() {
        kvctl("bucket create live --separator /");
        node.pagesLeft = 1;

        Run stopped = kvctl("bucket copy orders live --undelete --prefix t1/ --retries 0");

        assertThat(stopped.exitCode()).isEqualTo(5);
        assertThat(kvctl(after("continue with: kvctl ", stopped)).exitCode()).isZero();
        assertThat(kvctl("scan -b live --keys-only").out()).isEqualTo("t1/a\nt1/b\nt1/c\n");
    }

    @ParameterizedTest
    @CsvSource({"t1/a, t1%2Fa/", "50%, 50%25/", "t, t/"})
    @Tag("full")
    void aPartitionIsEscapedAsByTheHandles(String name, String prefix) {
        kvctl("bucket create live --separator /");
        List.of("1", "2").forEach(sortKey -> node.store("orders", prefix + sortKey, "v"));
        String keys = prefix + "1\n" + prefix + "2\n";
        String option = " --partition " + name;

        assertThat(kvctl("scan -b orders --keys-only" + option).out()).isEqualTo(keys);
        assertThat(kvctl("export -b orders --format csv" + option).out().lines())
                .containsExactly("key,value,expires", prefix + "1,v,", prefix + "2,v,");
        Run first = kvctl("query -b orders --keys-only --limit 1" + option);
        assertThat(first.out() + kvctl(after("continue with: kvctl ", first)).out())
                .isEqualTo(keys);
        assertThat(kvctl("bucket copy orders live --undelete" + option).exitCode())
                .isZero();
        assertThat(kvctl("scan -b live --keys-only").out()).isEqualTo(keys);
        assertThat(kvctl("del -b orders --yes --end " + prefix + "2" + option).out())
                .isEqualTo("1 key deleted\n");
        assertThat(kvctl("del -b orders --yes" + option).out()).isEqualTo("1 key deleted\n");
        assertThat(kvctl("scan -b orders --keys-only").out()).isEqualTo("t1/a\nt1/b\nt1/c\nt10/a\nt2/a\n");
    }

    @Test
    void aWatchFindsTheEscapedPartition() {
        kvctl("bucket create carts --separator /");
        List.of("t1/a/1", "t1%2Fa/1").forEach(key -> node.store("carts", key, "v"));

        assertThat(kvctl("watch -b carts --existing --until-complete --partition t1/a")
                        .out())
                .isEqualTo("put\tt1%2Fa/1\tv\n");
    }

    @ParameterizedTest
    @CsvSource({
        "del -b orders --yes --partition=, 2, --partition is empty",
        "del -b orders --yes --partition t1 --prefix t2/, 2, exclude each other",
        "del t2/a -b orders --partition t1, 2, exclude each other",
        "del -b orders --yes --partition t1 --if-current, 2, applies to one KEY",
        "del --yes --partition t1, 2, default has none",
        "bucket copy orders default --partition=, 2, --partition is empty",
        "export --all-buckets --partition t1, 2, exclude each other",
        "scan --all-buckets --partition t1, 2, exclude each other",
        "query t2/ -b orders --partition t1, 2, exclude each other",
        "query -b orders, 2, Missing required parameter",
        "query -b other --partition t1, 4, there is no bucket other"
    })
    void aPartitionThatIsUnclearIsRefused(String line, int exitCode, String message) {
        Run run = kvctl(line);

        assertThat(run.err()).contains(message);
        assertThat(run.exitCode()).isEqualTo(exitCode);
        assertThat(kvctl("scan -b orders --keys-only").out()).hasLineCount(5);
    }

    @Test
    void aCopyRefusesAnEmptyPrefix() {
        Run run = kvctl("bucket copy orders default --overwrite --prefix=");

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("--prefix is empty");
        assertThat(node.received(PutRequest.class)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "scan -b carts",
                "scan --all-buckets --keys-only",
                "query -b carts --partition t1/a",
                "watch -b carts --existing --until-complete"
            })
    void documentsHaveThePartitionKeyAndTheSortKey(String line) {
        kvctl("bucket create carts --separator /");
        List.of("t1%2Fa/00000000000000000017", "t1%2Fa/x/17").forEach(key -> node.store("carts", key, "v"));

        assertThat(kvctl(line + " -o json").out().replace('"', '\''))
                .contains("'partitionKey':'t1/a','sortKey':17", "'partitionKey':'t1/a','sortKey':'x/17'");
    }

    @Test
    void documentsOfABucketWithoutASeparatorHaveNeither() {
        node.store("default", "t1/a", "v");

        assertThat(kvctl("scan -o json").out()).contains("t1/a").doesNotContain("partitionKey", "sortKey");
    }
}
