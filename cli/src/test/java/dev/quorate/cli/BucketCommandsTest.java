package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.BucketSettings;
import dev.quorate.proto.admin.v1.DropBucketRequest;
import dev.quorate.proto.admin.v1.Link;
import dev.quorate.proto.admin.v1.ListLinksResponse;
import dev.quorate.proto.admin.v1.UpdateBucketRequest;
import dev.quorate.proto.kv.v1.PutRequest;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BucketCommandsTest {
    @TempDir
    Path folder;

    private FakeBuckets node;

    @BeforeEach
    void start() throws IOException {
        node = new FakeBuckets();
        node.add("carts");
        node.store("carts", "alice", "book");
        node.store("carts", "alice", "lamp");
        node.store("carts", "bob", "pen");
        node.store("carts", "carol", "ink");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Map<String, String> environment() {
        return Map.of("KVCTL_ENDPOINTS", node.endpoint());
    }

    private Run kvctl(String line) {
        return Run.of(folder, environment(), "", line.split(" "));
    }

    @Test
    void createSendsEverySettingAndLsShowsIt() {
        Run created = kvctl("bucket create s --id 9 --n 2 --r 1 --w 2 --read-mode sloppy --write-mode strict"
                + " --blind-writes overwrite-seen --read-repair blocking --ttl 90m --longest-life 30d -o json");

        assertThat(created)
                .isEqualTo(new Run(
                        0,
                        "{\"name\":\"s\",\"id\":9,\"n\":2,\"r\":1,\"w\":2,\"readMode\":\"sloppy\",\"writeMode\":\"strict\","
                                + "\"blindWrites\":\"overwrite-seen\",\"readRepair\":\"blocking\",\"ttlSeconds\":5400,"
                                + "\"longestLifeSeconds\":2592000,\"compressed\":false,\"type\":\"siblings\"}\n",
                        "warning: s has N=2, and survives fewer failures than the cluster's 3 replicas allow. To raise it: kvctl bucket set s --n 3\n"
                                + withoutReplacements("s has R=1 and W=2")));
        assertThat(kvctl("bucket ls").out()).isEqualTo("""
                NAME     ID  N  R  W  READS   WRITES  BLIND WRITES    READ REPAIR  TTL  MAXIMUM TTL  TYPE
                carts    2   3  2  2  strict  sloppy  overwrite-seen  async        -    -            siblings
                default  1   3  2  2  strict  sloppy  overwrite-seen  async        -    -            siblings
                s        9   2  1  2  sloppy  strict  overwrite-seen  blocking     90m  30d          siblings
                """);
        assertThat(kvctl("bucket ls -o json").out()).startsWith("{\"buckets\":[{\"name\":\"carts\",");
    }

    @Test
    void createRemindsOfLinkedClusters() {
        node.links = ListLinksResponse.newBuilder()
                .addLinks(Link.newBuilder().setName("west"))
                .build();
        assertThat(kvctl("bucket create s").err()).contains("the link to west is down", "kvctl link status");
    }

    @ParameterizedTest
    @CsvSource({
        "create a/b, 2, is not 1 to 64 of",
        "create b --dictionary missing, 2, does not exist",
        "create b --n 0, 2, --n must be at least 1",
        "create b --ttl never, 2, write --ttl none",
        "create b --max-ttl 10ms, 2, --max-ttl must be whole seconds",
        "set carts, 2, no setting is named",
        "set nowhere --w 3, 4, there is no bucket nowhere",
        "drop default --yes, 2, cannot be dropped",
        "drop nowhere --yes, 4, there is no bucket nowhere",
        "copy carts carts, 2, the same bucket",
        "copy carts nowhere, 4, kvctl bucket create nowhere"
    })
    void wrongArgumentsChangeNothing(String line, int exitCode, String message) {
        Run run = kvctl("bucket " + line);
        assertThat(run.err()).contains(message);
        assertThat(run.exitCode()).isEqualTo(exitCode);
        assertThat(node.requests).isEmpty();
    }

    @Test
    void setSendsOnlyWhatIsNamedAndNoneAsZero() {
        assertThat(kvctl("bucket set carts --ttl none").err()).isEmpty();
        assertThat(node.received(UpdateBucketRequest.class).get(0).getSettings())
                .isEqualTo(BucketSettings.newBuilder()
                        .setExpireAfter(com.google.protobuf.Duration.getDefaultInstance())
                        .build());
    }

    @Test
    void setAsksInATerminalBeforeAFeedLosesChanges() {
        assertThat(declining("bucket set carts --changes 3d").exitCode()).isZero();

        assertThat(declining("bucket set carts --changes 1d").err())
                .contains("loses its older changes", "not confirmed");
        assertThat(declining("bucket set carts --changes none").err())
                .contains("all its cursors expire", "not confirmed");
        assertThat(node.received(UpdateBucketRequest.class)).hasSize(1);
    }

    private Run declining(String line) {
        return Run.of(folder, environment(), "n\n", true, line.split(" "));
    }

    @Test
    void setWarnsWhenReadsNoLongerOverlapWithWrites() {
        assertThat(kvctl("bucket set carts --r 1 --w 3").err())
                .contains("reads may miss older writes: R=1 plus the former W=2 is not above N=3")
                .endsWith("""
                          kvctl bucket set carts --r 2 --w 3
                          kvctl repair start --wait
                          kvctl bucket set carts --r 1
                        """);
        assertThat(kvctl("bucket set carts --r 2 --w 3").err()).isEmpty();
        assertThat(kvctl("bucket set carts --r 1").err()).isEqualTo(withoutReplacements("carts has R=1 and W=3"));
        assertThat(kvctl("bucket set carts --w 2").err()).contains("from now on: R=1 plus W=2");
    }

    @ParameterizedTest
    @CsvSource({"true, carts, 0", "true, yes, 6", "true, '', 6", "false, carts, 2"})
    void dropShowsTheSizeAndWantsTheName(boolean interactive, String typed, int exitCode) {
        Run run = Run.of(folder, environment(), typed, interactive, "bucket", "drop", "carts", "--count-for", "1m");
        assertThat(run.err()).contains("bucket carts (id 2) holds 3 keys, 27 B\n");
        assertThat(run.exitCode()).isEqualTo(exitCode);
        assertThat(node.received(DropBucketRequest.class))
                .hasSize(exitCode == 0 ? 1 : 0)
                .allMatch(drop -> drop.getId() == 2);
    }

    @Test
    void dropGoesOnWhenCountingStopsOrFails() {
        for (int i = 0; i < 2000; i++) {
            node.store("carts", "k" + i, "v");
        }
        assertThat(kvctl("bucket drop carts --count-for 1ms").err())
                .contains("holds at least ", "counting stopped after 1ms");
        node.pagesLeft = 1;
        Run run = kvctl("bucket drop carts --yes --count-for 1m -o json");
        assertThat(run.err()).contains("at least 2 keys", "counting failed: ", "dropped");
        assertThat(run.out()).contains("\"countedAll\":false");
    }

    @Test
    void copyKeepsSiblingsAndRemainingLivesAndWritesNothingTheSecondTime() throws IOException {
        Instant expiry = Instant.now().plusSeconds(600);
        node.store("carts", "session", "dave", expiry);
        node.store("carts", "over", "erin", Instant.now().minusSeconds(1));
        try (FakeBuckets west = new FakeBuckets()) {
            west.add("carts");
            String copy = "bucket copy carts carts --to-endpoints " + west.endpoint();

            assertThat(kvctl(copy)).isEqualTo(new Run(0, "4 keys copied, 1 expired\n", ""));
            assertThat(west.values("carts", "alice")).containsExactly("book", "lamp");
            assertThat(west.siblings("carts", ByteString.copyFromUtf8("session"))
                            .get(0)
                            .getExpireTime()
                            .getSeconds())
                    .isBetween(expiry.getEpochSecond() - 1, Instant.now().getEpochSecond() + 601);

            west.requests.clear();
            assertThat(kvctl(copy + " --overwrite").out()).isEqualTo("0 keys copied, 4 already there, 1 expired\n");
            assertThat(west.received(PutRequest.class)).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void copyPrintsCountsAsPlainDigitsForScripts() {
        node.pageKeys = 300;
        node.add("many");
        node.add("to");
        for (int key = 0; key < 1000; key++) {
            node.store("many", "k" + key, "v");
        }

        assertThat(kvctl("bucket copy many to").out()).isEqualTo("1000 keys copied\n");
        assertThat(kvctl("bucket copy many to").out()).isEqualTo("0 keys copied, 1000 already there\n");
    }

    @Test
    void copyCompletesHalfAKeyAndReplacesOtherValuesOnlyOnRequest() {
        node.add("to");
        node.store("to", "alice", "book");
        node.store("to", "bob", "newer");

        Run run = kvctl("bucket copy carts to -o json");

        assertThat(run.exitCode()).isEqualTo(9);
        assertThat(run.out())
                .isEqualTo("{\"copied\":2,\"same\":0,\"expired\":0,\"different\":1,\"failed\":0,\"unconfirmed\":0}\n");
        assertThat(run.err()).contains("not copied: bob", "--overwrite");
        assertThat(node.values("to", "alice")).containsExactly("book", "lamp");
        assertThat(node.values("to", "bob")).containsExactly("newer");

        assertThat(kvctl("bucket copy carts to --overwrite").exitCode()).isZero();
        assertThat(node.values("to", "bob")).containsExactly("pen");
    }

    @Test
    void copyRepeatsPassingFailuresAndReportsLastingOnes() {
        node.add("to");
        node.refusals.put("alice", FakeNode.refusal(Status.Code.RESOURCE_EXHAUSTED, "OVERLOADED", "busy"));
        node.refusals.put("bob", FakeNode.refusal(Status.Code.INVALID_ARGUMENT, "VALUE_TOO_LARGE", "too large"));

        assertThat(kvctl("bucket copy carts to"))
                .isEqualTo(new Run(9, "2 keys copied, 1 failed\n", "failed: bob: too large [VALUE_TOO_LARGE]\n"));
        assertThat(node.values("to", "alice")).containsExactlyInAnyOrder("book", "lamp");
    }

    @Test
    void copyContinuesAfterTheLastPageThatItStored() {
        node.add("to");
        node.pagesLeft = 1;
        Run failed = kvctl("bucket copy carts to --retries 0");
        assertThat(failed.exitCode()).isEqualTo(5);
        assertThat(failed.err()).contains("so far: 2 keys copied");

        String command = failed.err().substring(failed.err().indexOf("bucket copy carts to --retries 0 --resume "));
        assertThat(kvctl(command.strip())).isEqualTo(new Run(0, "1 key copied\n", ""));
    }

    @Test
    void copyGivesNothingToAClusterWhoseLevelIsTooLow() throws IOException {
        node.store("carts", "session", "dave", Instant.now().plusSeconds(600));
        try (FakeBuckets old = new FakeBuckets()) {
            old.level = 10;
            Run run = kvctl("bucket copy carts default --to-endpoints " + old.endpoint());
            assertThat(run.exitCode()).isEqualTo(1);
            assertThat(run.err()).contains("has level 10", "kvctl cluster upgrade");
            assertThat(old.values("default", "bob")).isEmpty();
            assertThat(old.values("default", "session")).isEmpty();
        }
    }

    private static String withoutReplacements(String quorums) {
        return "warning: while " + quorums
                + ", the cluster replaces no dead node by itself. To avoid that, give the bucket R and W of 2 or more, and ask for the consistency 'one' in its requests\n";
    }
}
