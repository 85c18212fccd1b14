package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.CreateIndexRequest;
import dev.quorate.proto.admin.v1.DropIndexRequest;
import dev.quorate.proto.admin.v1.FieldType;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Index;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.RebuildIndexRequest;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryIndexResponse;
import dev.quorate.proto.kv.v1.ScanResponse;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IndexCommandsTest {
    private static final String CREATE = "index create by-city -b users --partition city --sort age:number";

    @TempDir
    Path folder;

    private FakeBuckets node;

    @BeforeEach
    void start() throws IOException {
        node = new FakeBuckets();
        node.level = 12;
        kvctl("bucket create users --type linearizable");
        node.requests.clear();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({
        "city, /city, TEXT, city",
        "age:NUMBER, /age, NUMBER, age:number",
        "/address/zip:text, /address/zip, TEXT, /address/zip",
        "a/b~c:bytes, /a~1b~0c, BYTES, /a~1b~0c:bytes",
        "dc:title:text, /dc:title, TEXT, dc:title:text"
    })
    void aFieldIsANameOrAPointerAndIsShownAsItCanBeTyped(String typed, String path, String type, String shown) {
        assertThat(kvctl("index create i -b users --sort " + typed).out()).contains(" " + shown + " ");

        assertThat(node.received(CreateIndexRequest.class).get(0).getIndex().getSortList())
                .containsExactly(Index.Field.newBuilder()
                        .setPath(path)
                        .setType(FieldType.valueOf("FIELD_TYPE_" + type))
                        .build());
    }

    @Test
    void createWaitsThroughAnObstacleAndNamesTheSkippedKeys() {
        node.indexes.steps.add(index -> {});
        node.indexes.steps.add(index ->
                index.setBuiltPercent(40).setBuildObstacle("it waits for [n3]").setSkippedKeys(1200));

        Run created = kvctl(CREATE);

        assertThat(created.exitCode()).isZero();
        assertThat(created.err())
                .contains(
                        "stands still: it waits for [n3]", "40 % built, stalled", "100 % built", "skipped 1,200 keys");
        assertThat(created.out()).isEqualTo("""
                BUCKET  NAME     PARTITION  SORT        STATE  BUILT  SKIPPED KEYS
                users   by-city  city       age:number  ready  100%   1200
                """);
        assertThat(kvctl("index ls").err()).contains("skipped 1,200 keys");
    }

    @Test
    void lsShowsABuildThatNobodyWaitsFor() {
        node.indexes.lastStep = index -> index.setBuiltPercent(7).setBuildObstacle("it waits for [n3]");

        assertThat(kvctl(CREATE + " --no-wait").out()).contains("building");

        assertThat(kvctl("index ls -b users").out()).containsPattern("stalled +7% +0 +it waits for");
        assertThat(kvctl("index ls -b default -o json").out()).isEqualTo("{\"indexes\":[]}\n");
        assertThat(kvctl("index ls -o json").out()).isEqualTo("""
                {"indexes":[{"bucket":"users","name":"by-city","id":101,"partition":[{"path":"/city","type":"text"}],\
                "sort":[{"path":"/age","type":"number"}],"ready":false,"builtPercent":7,"skippedKeys":0,"buildObstacle":"it waits for [n3]"}]}
                """);
        assertThat(kvctl("bucket ls").out()).contains("INDEXES", "by-city(building)");
    }

    @Test
    void createReturnsOnlyWhenEachReachableNodeKnowsThatTheIndexIsReady() throws IOException {
        try (FakeBuckets late = new FakeBuckets()) {
            late.buckets.put(
                    "users",
                    node.buckets.get("users").toBuilder()
                            .addIndexes(Index.newBuilder().setName("by-city").setId(101))
                            .build());
            late.indexes.steps.addAll(Collections.nCopies(4, index -> {}));
            node.collection = GetClusterResponse.newBuilder()
                    .addMembers(
                            Member.newBuilder().setId("n2").setReachable(true).setAdminAddress(late.endpoint()))
                    .addMembers(Member.newBuilder().setId("n3").setReachable(false))
                    .build();

            assertThat(kvctl(CREATE).exitCode()).isZero();

            assertThat(late.buckets.get("users").getIndexes(0).getReady()).isTrue();
        }
    }

    @Test
    void anInterruptSaysThatTheBuildGoesOn() {
        Thread command = Thread.currentThread();
        node.indexes.steps.add(index -> command.interrupt());
        node.indexes.lastStep = index -> {};

        Run interrupted = kvctl(CREATE);

        assertThat(interrupted.exitCode()).isEqualTo(130);
        assertThat(interrupted.err()).contains("the build goes on without kvctl");
    }

    @Test
    void aDropEndsTheWait() {
        node.indexes.steps.add(index -> {});
        node.indexes.steps.add(index -> index.setName("another"));

        Run ended = kvctl(CREATE);

        assertThat(ended.exitCode()).isEqualTo(4);
        assertThat(ended.err()).contains("was dropped during its build");
    }

    @Test
    void rebuildAndDropAskAndNameTheId() {
        kvctl(CREATE);
        node.requests.clear();

        assertThat(answering("n", "index rebuild by-city -b users").exitCode()).isEqualTo(6);
        assertThat(answering("n", "index drop by-city -b users").exitCode()).isEqualTo(6);
        assertThat(node.requests).isEmpty();
        assertThat(answering("y", "index rebuild by-city -b users").out()).contains("ready");
        assertThat(answering("y", "index drop by-city -b users").exitCode()).isZero();

        assertThat(node.received(RebuildIndexRequest.class))
                .extracting(RebuildIndexRequest::getId)
                .containsExactly(101);
        assertThat(node.received(DropIndexRequest.class))
                .extracting(DropIndexRequest::getId)
                .containsExactly(102);
    }

    @Test
    void aBucketIsCreatedWithItsIndexes() {
        Run created = Run.of(
                folder,
                environment(),
                "",
                "bucket",
                "create",
                "orders",
                "--type=linearizable",
                "-o",
                "json",
                "--index",
                "by-day partition=status partition=day sort=total:number",
                "--index",
                "by-id sort=id");

        assertThat(created.out()).contains("\"indexes\":[{\"bucket\":\"orders\",\"name\":\"by-day\"");
        assertThat(kvctl("index ls").out())
                .containsPattern("by-day +status,day +total:number +ready")
                .containsPattern("by-id +- +id +ready");
    }

    @Test
    void aQueryTakesNegativeNumbersAndFollowsItsTokens() {
        page("t1", "a");
        page("t2");
        page("", "b");

        Run found = kvctl(
                "index query by-city Oslo -1.5 --start -40 --start-exclusive --end -1e1 --end-inclusive --reverse -b users"
                        + " --after k --after-value {}");

        assertThat(found).isEqualTo(new Run(0, "a\t{}\nb\t{}\n", ""));
        QueryIndexRequest.Builder expected = QueryIndexRequest.newBuilder()
                .setBucket("users")
                .setIndex("by-city")
                .addEqual(utf8("Oslo"))
                .addEqual(utf8("-1.5"))
                .setStart(utf8("-40"))
                .setStartExclusive(true)
                .setEnd(utf8("-1e1"))
                .setEndInclusive(true)
                .setReverse(true)
                .setLimit(1000)
                .setAfter(QueryIndexRequest.Position.newBuilder()
                        .setKey(utf8("k"))
                        .setValue(utf8("{}")));
        assertThat(node.received(QueryIndexRequest.class))
                .containsExactly(
                        expected.build(),
                        expected.setPageToken(utf8("t1")).build(),
                        expected.setPageToken(utf8("t2")).build());
    }

    /** The text of this token begins like the option -b. */
    @Test
    void aQueryThatStopsPrintsACommandThatContinuesIt() {
        ByteString token = ByteString.copyFrom(Base64.getUrlDecoder().decode("-bcd"));
        node.indexes.pages.add(() -> QueryIndexResponse.newBuilder()
                .addEntries(entry("a"))
                .setNextPageToken(token)
                .build());
        page("", "b");

        String next = kvctl("index query by-city Oslo --prefix A --limit 1 --keys-only -b users")
                .err()
                .replaceFirst(".*continue with: kvctl ", "")
                .strip();

        assertThat(kvctl(next)).isEqualTo(new Run(0, "b\n", ""));
        assertThat(node.received(QueryIndexRequest.class).get(1).getPageToken()).isEqualTo(token);
    }

    @Test
    void aCountAddsUpThePages() {
        node.indexes.pages.add(() -> QueryIndexResponse.newBuilder()
                .setCount(5)
                .setNextPageToken(utf8("t"))
                .build());
        node.indexes.pages.add(() -> QueryIndexResponse.newBuilder().setCount(2).build());

        assertThat(kvctl("index query by-city Oslo --count -b users -o json").out())
                .isEqualTo("{\"count\":7}\n");
        assertThat(node.received(QueryIndexRequest.class)).allMatch(QueryIndexRequest::getCountOnly);
    }

    @ParameterizedTest
    @CsvSource({"NOT_FOUND, INDEX_NOT_FOUND, 4", "FAILED_PRECONDITION, INDEX_NOT_READY, 6"})
    void aMissingAndAnUnfinishedIndexHaveTheirExitCodes(Status.Code code, String reason, int exitCode) {
        node.indexes.pages.add(() -> {
            throw FakeNode.refusal(code, reason, "no");
        });

        Run failed = kvctl("index query by-city Oslo -b users");

        assertThat(failed.exitCode()).isEqualTo(exitCode);
        assertThat(failed.err()).contains(reason, "kvctl index ls");
    }

    @ParameterizedTest
    @CsvSource({
        "index create i -b users, 2, needs a partition field or a sort field",
        "index create i --sort a, 2, --bucket",
        "index create a/b -b users --sort a, 2, index name 'a/b' is not",
        "index create i -b users --sort age:int, 2, which is not text",
        "index create i -b users --sort :number, 2, has no name",
        "index drop i -b users, 4, has no index i",
        "index rebuild i -b nowhere, 4, there is no bucket nowhere",
        "index ls -b nowhere, 4, there is no bucket nowhere",
        "index query i --start-exclusive, 2, needs --start",
        "index query i --end-inclusive, 2, needs --end",
        "index query i --start=, 2, --start is empty",
        "index query i --prefix a --end b, 2, --prefix excludes",
        "index query i --after k, 2, need each other",
        "index query i --count --limit 3, 2, exclude each other"
    })
    void badInputSendsNothing(String line, int exitCode, String message) {
        Run refused = kvctl(line);

        assertThat(refused.exitCode()).isEqualTo(exitCode);
        assertThat(refused.err()).contains(message);
        assertThat(node.requests).isEmpty();
    }

    /** A node of that level would create the bucket, and ignore its indexes. */
    @Test
    void aLowerLevelIsRefusedBeforeAnyChange() {
        node.level = 11;

        assertThat(List.of(
                        kvctl(CREATE),
                        kvctl("index query i -b users"),
                        Run.of(
                                folder,
                                environment(),
                                "",
                                "bucket",
                                "create",
                                "b",
                                "--type=linearizable",
                                "--index=i sort=a")))
                .allSatisfy(refused -> assertThat(refused.err()).contains("indexes need level 12"));
        assertThat(node.requests).isEmpty();
    }

    private void page(String token, String... keys) {
        node.indexes.pages.add(() -> QueryIndexResponse.newBuilder()
                .addAllEntries(Stream.of(keys).map(IndexCommandsTest::entry).toList())
                .setNextPageToken(utf8(token))
                .build());
    }

    private static ScanResponse.Entry entry(String key) {
        return ScanResponse.Entry.newBuilder()
                .setBucket("users")
                .setKey(utf8(key))
                .addSiblings(FakeNode.sibling("{}", "v"))
                .build();
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private Map<String, String> environment() {
        return Map.of("KVCTL_ENDPOINTS", node.endpoint());
    }

    private Run kvctl(String line) {
        return Run.of(folder, environment(), "", line.split(" "));
    }

    private Run answering(String answer, String line) {
        return Run.of(folder, environment(), answer + "\n", true, line.split(" "));
    }
}
