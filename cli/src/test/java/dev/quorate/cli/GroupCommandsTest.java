package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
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

/** What the commands do with a bucket that has a separator. */
class GroupCommandsTest {
    private static final String CONTINUE = "continue with: kvctl ";

    @TempDir
    Path folder;

    private FakeBuckets node;

    @BeforeEach
    void start() throws IOException {
        node = new FakeBuckets();
        assertThat(kvctl("bucket create chats --separator /").exitCode()).isZero();
        List.of("a/1", "a/2", "a/3", "a/4", "a/5", "b/1").forEach(key -> node.store("chats", key, "v" + key));
        node.requests.clear();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Run kvctl(String line) {
        return kvctl("", line);
    }

    private Run kvctl(String in, String line) {
        Map<String, String> environment = Map.of(
                "KVCTL_ENDPOINTS",
                node.endpoint(),
                "XDG_CACHE_HOME",
                folder.toString(),
                "XDG_STATE_HOME",
                folder.toString());
        return Run.of(folder, environment, in, line.split(" "));
    }

    private Run continued(Run stopped) {
        return kvctl(stopped.err()
                .substring(stopped.err().indexOf(CONTINUE) + CONTINUE.length())
                .strip());
    }

    @ParameterizedTest
    @CsvSource({"#, #, #", "0x00, 0x00, 0x00", "0XFF, 0xff, 0xff", "0x3a, :, :", "-, -, 0x2d"})
    void aSeparatorIsShownAsTheOptionTakesIt(String given, String json, String cell) {
        assertThat(kvctl("bucket create s -o json --separator " + given).out())
                .contains("\"separator\":\"" + json + "\"");
        assertThat(kvctl("bucket ls").out())
                .contains("SEPARATOR  TYPE")
                .containsPattern("(?m)^s .* " + cell + " +siblings$");
    }

    @ParameterizedTest
    @CsvSource({
        "bucket create s --separator ::, has 2 bytes",
        "bucket create s --separator §, has 2 bytes",
        "bucket create s --separator=, has 0 bytes",
        "query a/ --limit 0, --limit must be at least 1",
        "query a/ --count --limit 5, --count and --limit exclude each other",
        "query a/ --after=, --after is empty",
        "del --prefix a/ --end= --yes -b chats, --end is empty",
        "del a/1 --start a/1 -b chats, --start needs --prefix",
        "del --prefix a/ --start a/1 --yes, default has none",
        "import - -b chats --key-separator :, the bucket has the separator /",
        "import - -b chats --sort-key-type text, needs exactly two --key-column",
        "import - -b chats --key-column a --key-column b --sort-key-type text --sort-key-digits 5, exclude each other",
        "import - -b chats --sort-key-digits 5, need two --key-column"
    })
    void aMistakeIsNamedAndSendsNothing(String line, String message) {
        Run run = kvctl(line);

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains(message);
        assertThat(node.requests).isEmpty();
    }

    @Test
    void aQueryThatTheBucketCannotServeIsNotOfferedAgain() {
        Run run = kvctl("query a/");

        assertThat(run.exitCode()).isEqualTo(6);
        assertThat(run.err()).contains("WRONG_BUCKET_TYPE").doesNotContain(CONTINUE);
    }

    @Test
    void aQueryGoesOnAfterEmptyPages() {
        assertThat(kvctl("query a/ -b chats --start a/4 -c local-quorum"))
                .isEqualTo(new Run(0, "a/4\tva/4\na/5\tva/5\n", ""));
        assertThat(node.received(QueryRequest.class))
                .hasSize(3)
                .allMatch(request -> request.getOptions().getConsistency() == Consistency.CONSISTENCY_LOCAL_QUORUM);
        assertThat(kvctl("query a/ -b chats --end a/2 -o json").out())
                .isEqualTo(kvctl("scan --prefix a/1 -b chats -o json")
                        .out()
                        .replaceFirst("\"context\":\"[^\"]*", "\"context\":\""));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCountAddsUpItsPagesWhetherTheNodeCountsOrLists(boolean counts) {
        node.counts = counts;

        assertThat(kvctl("query a/ -b chats --count")).isEqualTo(new Run(0, "5\n", ""));
        assertThat(kvctl("query --partition a -b chats --count --start a/4 -o json")
                        .out())
                .isEqualTo("{\"count\":2}\n");
        assertThat(kvctl("del --prefix a/ --dry-run -b chats").out()).isEqualTo("5 keys would be deleted\n");
        assertThat(kvctl("del --prefix a/ --end a/3 --dry-run -b chats").out()).isEqualTo("2 keys would be deleted\n");
        assertThat(node.received(QueryRequest.class))
                .hasSize(4 * 3)
                .allMatch(request -> request.getCountOnly() && request.getKeysOnly());
    }

    @Test
    void atItsLimitOrAFailureAQueryPrintsTheCommandThatContinues() {
        Run first = kvctl("-o table query a/ -b chats --reverse --keys-only --limit 3 --start a/1 --after a/6");
        node.pagesLeft = 0;
        Run failed = continued(first);

        assertThat(first)
                .isEqualTo(
                        new Run(
                                0,
                                "a/5\na/4\na/3\n",
                                "stopped after 3 keys; " + CONTINUE
                                        + "--output table query a/ --bucket chats --reverse --keys-only --limit 3 --start a/1 --after a/3\n"));
        assertThat(failed.exitCode()).isEqualTo(5);
        assertThat(continued(failed)).isEqualTo(new Run(0, "a/2\na/1\n", ""));
    }

    @Test
    void aQueryContinuesBehindAKeyThatCannotBeTyped() {
        node.store("chats", ByteString.copyFromUtf8("a/\0"), FakeNode.sibling("", ""));

        Run first = kvctl("query a/ -b chats --end a/2 --keys-only --limit 1");

        assertThat(first.out()).isEqualTo("YS8A (base64)\n");
        assertThat(continued(first).out()).isEqualTo("a/1\n");
    }

    @Test
    void delRemovesOnlyTheRange() {
        Run deleted = kvctl("del --prefix a/ --start a/3 --end a/5 --yes -b chats");

        assertThat(deleted)
                .isEqualTo(new Run(
                        0,
                        "2 keys deleted\n",
                        "bucket chats holds 2 keys with the prefix a/, from a/3 on, below a/5\n"));
        assertThat(kvctl("scan -b chats --keys-only").out()).isEqualTo("a/1\na/2\na/5\nb/1\n");
    }

    @Test
    void aDryRunFindsTheKeysThatNodesWouldRefuse() {
        node.level = 11;
        Run run = kvctl(
                "key,value\nplain,1\n/1,2\nc/" + "x".repeat(481) + ",3\nc/" + "x".repeat(480) + ",4\nc/,5\n",
                "import - -b chats --dry-run");

        assertThat(run.out()).isEqualTo("2 rows would be imported, 3 failed\n");
        assertThat(run.err())
                .contains(
                        "does not begin with a partition key and the separator /",
                        "has 481 bytes",
                        "kvctl cluster upgrade");
    }

    @Test
    void longSortKeysAreImportedAndAreRestoredOnlyFromLevel12On() {
        node.level = 12;
        String key = "c/" + "x".repeat(2046);
        assertThat(kvctl("key,value\n" + key + ",1\n", "import - -b chats").exitCode())
                .isZero();
        assertThat(kvctl("backup create all").exitCode()).isZero();

        node.level = 11;
        Run refused = kvctl("backup restore all --bucket chats --as copy");
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.err()).contains("has 2046 bytes", "nothing was written", "kvctl cluster upgrade");

        node.level = 12;
        assertThat(kvctl("backup restore all --bucket chats --as copy").exitCode())
                .isZero();
        assertThat(kvctl("scan -b copy --keys-only").out()).contains(key);
    }

    @Test
    void onlyABackupWithASeparatorHasTheFormatThatEarlierReleasesRefuse() {
        kvctl("backup create all");
        kvctl("backup create plain --exclude chats");

        assertThat(folder.resolve("all/backup.json")).content().contains("quorate.backup.v4");
        assertThat(folder.resolve("plain/backup.json"))
                .content()
                .contains("quorate.backup.v1")
                .doesNotContain("separator");
    }

    @Test
    void aBackupContinuesAlthoughItsFirstSeparatorCameMeanwhile() {
        node.buckets.remove("chats");
        node.deleteAllKeys();
        node.pagesLeft = 0;
        assertThat(kvctl("backup create backup --retries 0 --parallel 1").exitCode())
                .isEqualTo(5);
        kvctl("bucket create later --separator /");

        assertThat(kvctl("backup create backup").err()).contains("continuing the backup");
        assertThat(folder.resolve("backup/backup.json")).content().contains("quorate.backup.v4");
    }

    @Test
    void aBackupWithoutTheRightsOfAnAdminKeepsTheSeparator() {
        node.denies = true;
        kvctl("backup create backup --bucket chats");
        node.denies = false;

        assertThat(kvctl("backup restore backup --bucket chats --as again").out())
                .startsWith("6 keys written");
        assertThat(node.received(CreateBucketRequest.class))
                .singleElement()
                .matches(request ->
                        request.getBucket().getSeparator().toStringUtf8().equals("/"));
    }

    @Test
    @Tag("full")
    void aRestoreAddsASeparatorThatAllKeysHaveAndRemovesNone() {
        node.store("default", "a:1/2", "v");
        node.store("default", "a:2", "v");
        kvctl("backup create backup");
        kvctl("bucket create slashes --separator /");
        kvctl("bucket create colons --separator :");
        kvctl("bucket create plain");

        assertThat(kvctl("backup restore backup --bucket chats --as plain").err())
                .contains("plain has no separator, and the separator / in the backup");
        assertThat(kvctl("backup restore backup --bucket chats --as colons").exitCode())
                .isEqualTo(6);
        assertThat(kvctl("backup restore backup --bucket default --as slashes").err())
                .contains("cannot take the key a:2");
        assertThat(node.received(PutRequest.class)).isEmpty();
        assertThat(kvctl("backup restore backup --bucket default --as colons").out())
                .startsWith("2 keys written");
    }

    @Test
    void aCopySaysWhatBecomesOfTheSeparator() {
        assertThat(kvctl("bucket copy chats other").err()).contains("kvctl bucket create other --separator /");
        assertThat(kvctl("bucket copy chats default --separator /").err())
                .contains("default has no separator, which cannot be changed");
        assertThat(node.received(PutRequest.class)).isEmpty();
        assertThat(kvctl("bucket copy chats default").err()).contains("the copy cannot be queried");
        assertThat(node.values("default", "b/1")).containsExactly("vb/1");
    }
}
