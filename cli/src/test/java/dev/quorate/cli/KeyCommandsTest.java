package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.Sibling;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyCommandsTest {
    @TempDir
    Path folder;

    private FakeNode node;

    @BeforeEach
    void start() {
        node = new FakeNode();
        node.maxRecordBytes = 10_240;
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Run kvctl(String... arguments) {
        return Run.of(folder, Map.of("KVCTL_ENDPOINTS", node.endpoint()), "from stdin\n", arguments);
    }

    private void holds(Sibling... siblings) {
        GetResponse.Builder found = GetResponse.newBuilder()
                .setContext(ByteString.copyFromUtf8("seen"))
                .setReport(FakeNode.report());
        for (Sibling sibling : siblings) {
            found.addSiblings(sibling);
        }
        node.found = found.build();
    }

    @Test
    void getPrintsOneValueAsItIs() {
        holds(FakeNode.sibling("world", "1.n1.7.1"));
        Run run = kvctl("get", "hello", "--bucket", "greetings", "-c", "one", "--pr", "1");
        assertThat(run).isEqualTo(new Run(0, "world\n", ""));
        assertThat(node.gets).singleElement().satisfies(request -> {
            assertThat(request.getBucket()).isEqualTo("greetings");
            assertThat(request.getKey()).isEqualTo(ByteString.copyFromUtf8("hello"));
            assertThat(request.getOptions().getConsistency()).isEqualTo(Consistency.CONSISTENCY_ONE);
            assertThat(request.getOptions().hasR()).isFalse();
            assertThat(request.getOptions().getPr()).isEqualTo(1);
        });
    }

    @Test
    void rawGetAddsNoNewline() {
        holds(FakeNode.sibling("two\nlines", "1.n1.7.1"));
        assertThat(kvctl("get", "hello", "--raw")).isEqualTo(new Run(0, "two\nlines", ""));
    }

    @Test
    void rawGetOfSeveralValuesPrintsNothingAndFails() {
        holds(FakeNode.sibling("moon", "1.n2.9.1"), FakeNode.sibling("world", "1.n1.7.1"));
        Run run = kvctl("get", "two words", "--raw");
        assertThat(run.exitCode()).isEqualTo(6);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("2 concurrent values", "kvctl key resolve 'two words' --pick N");
        assertThat(kvctl("get", "k", "-b", "carts").err()).contains("kvctl key resolve -b carts k --pick N");
    }

    @Test
    void keysAreTakenAsBase64AndFromFiles() throws Exception {
        Files.write(folder.resolve("key.bin"), new byte[] {0, (byte) 0xff});
        kvctl("get", "--key-as", "base64", "AP8=");
        kvctl("get", "--key-as", "base64", "AP8");
        kvctl("get", "--key-as", "file", "key.bin");
        kvctl("get", "--key-as", "file", "-");
        kvctl("mget", "--key-as", "base64", "AP8=");
        kvctl("put", "--key-as", "base64", "_-8=", "v");
        kvctl("del", "--key-as", "file", "key.bin");
        ByteString bytes = ByteString.copyFrom(new byte[] {0, (byte) 0xff});
        assertThat(node.gets)
                .extracting(GetRequest::getKey)
                .containsExactly(bytes, bytes, bytes, ByteString.copyFromUtf8("from stdin\n"));
        assertThat(node.puts)
                .extracting(PutRequest::getKey)
                .containsExactly(ByteString.copyFrom(new byte[] {(byte) 0xff, (byte) 0xef}));
        assertThat(node.deletes).extracting(DeleteRequest::getKey).containsExactly(bytes);
        assertThat(kvctl("get", "--key-as", "base64", "not base64!").exitCode()).isEqualTo(2);
        assertThat(kvctl("get", "--key-as", "file", "nowhere").err())
                .contains("cannot read nowhere: there is no such file");
    }

    @Test
    void standardInputIsGivenToOneArgumentOnly() {
        Run run = kvctl("put", "--key-as", "file", "-", "-");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("two arguments read standard input", "nothing was written");
        assertThat(node.puts).isEmpty();
    }

    @Test
    void aValueBeyondEveryLimitIsRefusedWithoutADoubt() throws Exception {
        Files.write(folder.resolve("film"), new byte[5_000_000]);
        Run run = kvctl("put", "k", "@film");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err())
                .contains("5000001 bytes", "10240", "nothing was written")
                .doesNotContain("may or may not");
        assertThat(node.puts).isEmpty();
    }

    @Test
    void outputFormatMayBeWrittenInAnyCase() {
        Run run = Run.of(folder, Map.of("KVCTL_ENDPOINTS", node.endpoint(), "KVCTL_OUTPUT", "JSON"), "", "get", "k");
        assertThat(run.out()).startsWith("{");
    }

    @Test
    void missingKeyExitsWithFourAndKeepsStandardOutputEmpty() {
        assertThat(kvctl("get", "nothing")).isEqualTo(new Run(4, "", "not found: nothing\n"));
    }

    @Test
    void keysThatAreNoneDoNotFillTheScreen() {
        assertThat(kvctl("get", "k".repeat(3000)).err()).hasSizeLessThan(200).startsWith("not found: kkk");
        assertThat(kvctl("get", "k".repeat(2048)).err()).contains("k".repeat(2048));
    }

    @Test
    void concurrentValuesAreNumberedByVersionWhateverOrderTheNodeSends() {
        holds(FakeNode.sibling("moon", "1.n2.9.1"), FakeNode.sibling("world", "1.n1.7.1"));
        Run run = kvctl("get", "hello");
        assertThat(run.exitCode()).isZero();
        assertThat(run.out()).isEqualTo("""
            #  VALUE  VERSION   WRITTEN
            1  world  1.n1.7.1  2023-11-14T22:13:20.123Z
            2  moon   1.n2.9.1  2023-11-14T22:13:20.123Z
            """);
        assertThat(run.err()).contains("2 concurrent values", "key resolve hello --pick N");
    }

    @Test
    void jsonOfAReadingIsStable() {
        holds(
                FakeNode.sibling("world", "1.n1.7.1"),
                Sibling.newBuilder()
                        .setValue(ByteString.copyFrom(new byte[] {(byte) 0xff, 0}))
                        .setVersionId("1.n2.9.1")
                        .build());
        Run run = kvctl("get", "hello", "-o", "json");
        assertThat(run.err()).isEmpty();
        assertThat(run.out())
                .isEqualTo(
                        "{\"bucket\":\"default\",\"key\":\"hello\",\"found\":true,\"siblings\":[{\"deleted\":false,\"value\":\"world\",\"valueBase64\":\"d29ybGQ=\",\"version\":\"1.n1.7.1\",\"written\":\"2023-11-14T22:13:20.123Z\"},{\"deleted\":false,\"valueBase64\":\"/wA=\",\"version\":\"1.n2.9.1\",\"written\":\"1970-01-01T00:00:00Z\"}],\"context\":\"c2Vlbg\",\"report\":{\"coordinator\":\"n1\",\"acknowledgements\":2,\"primaries\":2,\"required\":2,\"nodes\":[\"n1\",\"n3\"],\"fallbacks\":0,\"strict\":true,\"hinted\":[]}}\n");
    }

    @Test
    void jsonOfAMissingKeyStillHasTheContext() {
        holds();
        Run run = kvctl("get", "gone", "-o", "json");
        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(JsonParser.parseString(run.out())
                        .getAsJsonObject()
                        .get("found")
                        .getAsBoolean())
                .isFalse();
        assertThat(JsonParser.parseString(run.out())
                        .getAsJsonObject()
                        .get("context")
                        .getAsString())
                .isEqualTo("c2Vlbg");
    }

    @Test
    void contextPrintedByGetIsTheContextThatPutSends() {
        holds(FakeNode.sibling("world", "1.n1.7.1"));
        String token = kvctl("get", "hello", "--context-only").out().strip();
        assertThat(kvctl("put", "hello", "moon", "--context", token)).isEqualTo(new Run(0, "OK\n", ""));
        assertThat(node.puts)
                .singleElement()
                .satisfies(request -> assertThat(request.getContext()).isEqualTo(ByteString.copyFromUtf8("seen")));
    }

    @Test
    void putSendsItsOptions() {
        node.putReports.add(FakeNode.report().toBuilder().setAlone(true).build());
        Run run = kvctl(
                "put", "k", "v", "--w", "3", "--pw", "2", "-c", "all", "--if-absent", "--return-siblings", "--report");
        assertThat(run.exitCode()).isZero();
        assertThat(run.err()).startsWith("coordinator n1, 2 of 2 required answers (n1, n3), 2 of them owners\n");
        PutRequest request = node.puts.get(0);
        assertThat(request.getOptions().getW()).isEqualTo(3);
        assertThat(request.getOptions().getPw()).isEqualTo(2);
        assertThat(request.getOptions().getConsistency()).isEqualTo(Consistency.CONSISTENCY_ALL);
        assertThat(request.getOptions().getIfAbsent()).isTrue();
        kvctl("put", "k", "v", "--return-siblings");
        assertThat(node.puts.get(1).getOptions().getReturnSiblings()).isTrue();
    }

    @Test
    void putTakesValuesFromTextInputAndFiles() throws Exception {
        Files.write(folder.resolve("value.bin"), new byte[] {1, 0, 2});
        kvctl("put", "k", "-");
        kvctl("put", "k", "@value.bin");
        kvctl("put", "k", "@@literally");
        kvctl("put", "k", "");
        kvctl("put", "k", "--", "-5");
        assertThat(node.puts.stream().map(PutRequest::getValue))
                .containsExactly(
                        ByteString.copyFromUtf8("from stdin\n"),
                        ByteString.copyFrom(new byte[] {1, 0, 2}),
                        ByteString.copyFromUtf8("@literally"),
                        ByteString.EMPTY,
                        ByteString.copyFromUtf8("-5"));
    }

    @Test
    void jsonOfAWriteIsStable() {
        assertThat(kvctl("put", "k", "v", "-o", "json").out())
                .isEqualTo(
                        "{\"bucket\":\"default\",\"key\":\"k\",\"context\":\"YWZ0ZXI\",\"report\":{\"coordinator\":\"n1\",\"acknowledgements\":2,\"primaries\":2,\"required\":2,\"nodes\":[\"n1\",\"n3\"],\"fallbacks\":0,\"strict\":true,\"hinted\":[],\"overwrote\":false,\"rewritten\":false}}\n");
    }

    @Test
    void aRefusedWriteSaysThatNothingWasWritten() {
        node.failure =
                FakeNode.refusal(Status.Code.INVALID_ARGUMENT, "VALUE_TOO_LARGE", "11000 bytes, the limit is 10240");
        Run run = kvctl("put", "k", "v");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("10240", "nothing was written");
    }

    /** What a script writes whose variable was never set. */
    @Test
    void emptyContextsAreRefused() {
        for (String[] arguments : new String[][] {{"put", "k", "v", "--context", ""}, {"del", "k", "--context", " "}}) {
            Run run = kvctl(arguments);
            assertThat(run.exitCode()).isEqualTo(2);
            assertThat(run.err()).contains(" is empty", "next: ");
        }
        assertThat(node.puts).isEmpty();
        assertThat(node.deletes).isEmpty();
        assertThat(node.multiWrites).isEmpty();
    }

    @Test
    void deleteSendsTheContext() {
        assertThat(kvctl("del", "k", "--context", "c2Vlbg")).isEqualTo(new Run(0, "OK\n", ""));
        assertThat(node.deletes)
                .singleElement()
                .satisfies(request -> assertThat(request.getContext()).isEqualTo(ByteString.copyFromUtf8("seen")));
    }

    @Test
    void resolveWritesThePickedValueWithTheContextItRead() {
        holds(FakeNode.sibling("moon", "1.n2.9.1"), FakeNode.sibling("world", "1.n1.7.1"));
        assertThat(kvctl("key", "resolve", "hello", "--pick", "2").exitCode()).isZero();
        assertThat(kvctl("key", "resolve", "hello", "--pick", "1.n1.7.1").exitCode())
                .isZero();
        assertThat(kvctl("key", "resolve", "hello", "--value", "both").exitCode())
                .isZero();
        assertThat(node.puts.stream().map(put -> put.getValue().toString(StandardCharsets.UTF_8)))
                .containsExactly("moon", "world", "both");
        assertThat(node.puts)
                .allSatisfy(put -> assertThat(put.getContext()).isEqualTo(ByteString.copyFromUtf8("seen")));
    }

    @Test
    void valuesThatDidNotFitIntoTheAnswerAreAnnounced() {
        holds(FakeNode.sibling("moon", "1.n2.9.1"), FakeNode.sibling("world", "1.n1.7.1"));
        node.found = node.found.toBuilder().setPartial(true).build();
        assertThat(kvctl("get", "hello").err())
                .contains("hello holds more concurrent values than fit into one answer", "kvctl key resolve hello");
        assertThat(kvctl("mget", "hello").err()).contains("hello holds more concurrent values");
        assertThat(kvctl("get", "hello", "-o", "json").out()).contains("\"partial\":true");

        Run resolved = kvctl("key", "resolve", "hello", "--value", "both");
        assertThat(resolved.exitCode()).isEqualTo(9);
        assertThat(kvctl("get", "hello").exitCode()).isEqualTo(9);
        assertThat(kvctl("mget", "hello", "-o", "json").exitCode()).isEqualTo(9);
        assertThat(resolved.err()).contains("hello holds more concurrent values", "kvctl get hello");
        assertThat(kvctl("key", "resolve", "hello", "--pick", "1", "-o", "json").out())
                .contains("\"partial\":true");
    }

    @Test
    void resolveRefusesANumberThatIsNotThere() {
        holds(FakeNode.sibling("world", "1.n1.7.1"));
        Run run = kvctl("key", "resolve", "hello", "--pick", "2");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("no value '2'", "1.n1.7.1");
        assertThat(node.puts).isEmpty();
    }

    @Test
    void multiPutSaysOfEachKeyWhatBecameOfIt() throws Exception {
        Files.write(folder.resolve("film"), new byte[5_000_000]);
        Run run = kvctl("mput", "a=1", "broken=2", "b=@film", "c=3");
        assertThat(run.exitCode()).isEqualTo(9);
        assertThat(run.out()).isEqualTo("2 of 4 written\n");
        assertThat(run.err())
                .contains("failed: broken: 1 of 2 replicas answered [QUORUM_NOT_MET]", "failed: b: ", "limit of 10240")
                .doesNotContain("failed: a", "failed: c");
    }

    @Test
    void aKeyThatIsGivenTwiceIsWrittenInTurn() {
        assertThat(kvctl("mput", "a=1", "b=1", "a=2", "b=2", "c=1", "a=3"))
                .isEqualTo(new Run(0, "6 of 6 written\n", ""));
        assertThat(node.multiWrites)
                .extracting(MultiWriteRequest::getWritesCount)
                .containsExactly(2, 3, 1);
    }

    @Test
    @Tag("full")
    void moreThanACallMayHoldIsSplit() {
        List<String> keys = IntStream.range(0, 2500).mapToObj(i -> "k" + i).toList();
        List<String> put = new ArrayList<>(List.of("mput"));
        keys.forEach(key -> put.add(key + "=v"));
        assertThat(kvctl(put.toArray(String[]::new))).isEqualTo(new Run(0, "2500 of 2500 written\n", ""));
        assertThat(node.multiWrites)
                .extracting(MultiWriteRequest::getWritesCount)
                .containsExactly(1000, 1000, 500);

        List<String> get = new ArrayList<>(List.of("mget"));
        get.addAll(keys);
        assertThat(kvctl(get.toArray(String[]::new)).out().lines().skip(1).map(line -> line.split(" ")[0]))
                .containsExactlyElementsOf(keys);

        String large = "x".repeat(900_000);
        assertThat(kvctl("mput", "a=" + large, "b=" + large, "c=" + large).exitCode())
                .isZero();
        assertThat(node.multiWrites.subList(3, 5))
                .extracting(MultiWriteRequest::getWritesCount)
                .containsExactly(2, 1);
    }

    @Test
    @Tag("full")
    void whatWasNotSentIsNotInDoubt() {
        List<String> put = new ArrayList<>(List.of("mput"));
        IntStream.range(0, 3000).forEach(i -> put.add("k" + i + "=v"));
        node.breaksAfter = 1500;
        Run run = kvctl(put.toArray(String[]::new));
        assertThat(run.exitCode()).isEqualTo(9);
        assertThat(run.out()).isEqualTo("1500 of 3000 written\n");
        assertThat(run.err().lines())
                .filteredOn(line -> line.contains("may or may not have been written"))
                .hasSize(500);
        assertThat(run.err().lines())
                .filteredOn(line -> line.contains("not sent, so not written"))
                .hasSize(1000);
    }

    @ParameterizedTest
    @CsvSource({
        "UNAVAILABLE, NODE_DRAINING, 5",
        "FAILED_PRECONDITION, CLUSTER_MISMATCH, 6",
        "RESOURCE_EXHAUSTED, OVERLOADED, 5"
    })
    @Tag("full")
    void callThatIsRefusedAsAWholeLeavesNoKeyInDoubt(Status.Code code, String reason, int exitCode) {
        List<String> put = new ArrayList<>(List.of("mput"));
        IntStream.range(0, 1500).forEach(i -> put.add("k" + i + "=v"));
        node.failure = FakeNode.refusal(code, reason, "Nothing was done.");
        Run run = kvctl(put.toArray(String[]::new));
        assertThat(run.exitCode()).isEqualTo(exitCode);
        assertThat(run.out()).isEmpty();
        assertThat(run.err())
                .contains("Nothing was done. [" + reason + "]")
                .doesNotContain("may or may not", "failed: ");
    }

    @Test
    void paddingBelongsToTheKeysOfMultiPut() {
        assertThat(kvctl("mput", "--key-as", "base64", "AP8==v", "aGk==v").exitCode())
                .isZero();
        assertThat(node.multiWrites.get(0).getWritesList())
                .extracting(write -> write.getPut().getKey())
                .containsExactly(ByteString.copyFrom(new byte[] {0, (byte) 0xff}), ByteString.copyFromUtf8("hi"));
        assertThat(kvctl("mput", "--key-as", "base64", "AP8=v").err()).contains("nothing was written");
    }

    @Test
    void multiGetKeepsTheOrderOfTheCommandLineAndReportsPartialFailure() {
        holds(FakeNode.sibling("v", "1.n1.7.1"));
        Run run = kvctl("mget", "a", "broken", "b");
        assertThat(run.exitCode()).isEqualTo(9);
        assertThat(run.out()).isEqualTo("""
            KEY  VALUE  VERSION
            a    v      1.n1.7.1
            b    v      1.n1.7.1
            """);
        assertThat(run.err()).isEqualTo("failed: broken: 1 of 2 replicas answered [QUORUM_NOT_MET]\n");
    }

    @Test
    void binaryAndLongValuesDoNotSpoilTheTable() {
        holds(
                Sibling.newBuilder()
                        .setValue(ByteString.copyFrom(new byte[] {0, 10}))
                        .setVersionId("1.n1.7.1")
                        .build(),
                FakeNode.sibling("x".repeat(100), "1.n1.7.2"),
                FakeNode.sibling("", "1.n1.7.3"));
        assertThat(kvctl("get", "k").out().lines())
                .anySatisfy(line -> assertThat(line).startsWith("1  0x000a (2 bytes)  "))
                .anySatisfy(line -> assertThat(line).startsWith("2  " + "x".repeat(59) + "…  "))
                .anySatisfy(line -> assertThat(line).startsWith("3  (empty)  "));
    }
}
