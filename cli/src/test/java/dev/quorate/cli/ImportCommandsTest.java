package dev.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.terminal.Terminal;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ImportCommandsTest {
    @TempDir
    Path folder;

    private FakeBuckets node;

    @BeforeEach
    void start() throws IOException {
        node = new FakeBuckets();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Map<String, String> environment() {
        return Map.of("KVCTL_ENDPOINTS", node.endpoint());
    }

    private Run kvctl(String in, String command) {
        return Run.of(folder, environment(), in, command.split(" "));
    }

    private void loseTheNextAnswerFor(String key) {
        node.refusals.put(
                key, FakeNode.refusal(io.grpc.Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered"));
    }

    @Test
    @Tag("full")
    void theLaterRowWinsAlthoughWritesAreRepeated() {
        StringBuilder rows = new StringBuilder("key,value\n");
        for (int row = 0; row < 4500; row++) {
            rows.append("k").append(row % 1500).append(',').append(row).append('\n');
        }
        List.of("k0", "k700", "k1499").forEach(this::loseTheNextAnswerFor);
        assertThat(kvctl(rows.toString(), "import --parallel 2").exitCode()).isZero();
        for (int key = 0; key < 1500; key++) {
            assertThat(node.values("default", "k" + key)).containsExactly(Integer.toString(3000 + key));
        }
    }

    @Test
    void aFirstAttemptThatAppearsAfterTheLaterRowIsRemoved() throws IOException {
        assertThat(importTwoRowsAndThen(0, () -> node.store("default", "k", "first")))
                .doesNotContain("warning");
        assertThat(node.values("default", "k")).containsExactly("second");
    }

    @Test
    void keysThatStayInDoubtAreCounted() throws IOException {
        assertThat(importTwoRowsAndThen(
                        9,
                        () -> node.unreadable.put(
                                "k",
                                FakeNode.refusal(
                                        io.grpc.Status.Code.UNAVAILABLE, "NOT_ENOUGH_REPLICAS_ALIVE", "2 of 3"))))
                .contains("2 rows imported", "the writes of 1 key were repeated", "--all-owners");
    }

    /** The first write has an unknown outcome. The input ends after the action. */
    private String importTwoRowsAndThen(int expectedCode, Runnable action) throws IOException {
        loseTheNextAnswerFor("k");
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, UTF_8);
        CompletableFuture<Integer> exitCode;
        try (PipedOutputStream rows = new PipedOutputStream()) {
            Terminal terminal =
                    new Terminal(new PipedInputStream(rows), out, out, Run.patient(environment()), folder, false);
            exitCode = CompletableFuture.supplyAsync(
                    () -> Kvctl.run(terminal, "import", "--format", "jsonl"), task -> new Thread(task).start());
            for (String value : List.of("first", "second")) {
                rows.write(("{\"key\":\"k\",\"value\":\"" + value + "\"}\n").getBytes(UTF_8));
                rows.flush();
                await().until(() -> node.values("default", "k").equals(List.of(value)));
            }
            action.run();
        }
        assertThat(exitCode.join()).as("%s", said).isEqualTo(expectedCode);
        return said.toString(UTF_8);
    }

    @Test
    void anInterruptedImportWritesOnlyTheRestWhenItIsRunAgain() {
        String rows = "key,value\na,1\nb,2\nc,3\n";
        node.putsLeft.set(2);
        Run first = kvctl(rows, "import --retries 0 --parallel 1");
        assertThat(first.exitCode()).isEqualTo(5);
        assertThat(first.err()).contains("stopped after: 2 rows imported", "line 4: c:", "again");
        node.putsLeft.set(1);
        assertThat(kvctl(rows, "import").out()).isEqualTo("1 row imported, 2 already there\n");
    }

    @Test
    void aDryRunReportsTheSameRowsAndWritesNothing() {
        node.maxRecordBytes = 8;
        String rows = "key,value\na,12345678\n,x\nb,fits\n";
        Run dry = kvctl(rows, "import --dry-run");
        assertThat(dry.out()).isEqualTo("1 row would be imported, 2 failed\n");
        assertThat(kvctl(rows, "import --max-errors 0").err())
                .contains("nothing was read after standard input, line 2");
        assertThat(node.received(PutRequest.class)).isEmpty();
        for (Run run : List.of(dry, kvctl(rows, "import"))) {
            assertThat(run.exitCode()).isEqualTo(9);
            assertThat(run.err())
                    .contains("line 2: a: key and value together have 9 bytes", "line 3: the key is empty");
        }
        assertThat(node.values("default", "b")).containsExactly("fits");
    }

    @Test
    void aSecondRunRemovesAValueThatWasStoredTwice() {
        node.store("default", "a", "1");
        node.store("default", "a", "1");
        assertThat(kvctl("key,value\na,1", "import --all-owners").exitCode()).isZero();
        assertThat(node.values("default", "a")).containsExactly("1");
    }

    @Test
    void aHazardInTheLastRowOfTheLastFileIsFoundBeforeAnyWrite() throws IOException {
        Files.writeString(folder.resolve("first.csv"), "key,value\na,1\n");
        Files.writeString(folder.resolve("last.csv"), "key,value\nb,2\nTotal,3\n");

        Run refused = kvctl("", "import first.csv last.csv");

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("last.csv, line 3", "nothing was written", "--accept odd-keys");
        assertThat(kvctl("", "import last.csv --dry-run").exitCode()).isEqualTo(2);
        assertThat(node.received(PutRequest.class)).isEmpty();
        assertThat(kvctl("", "import first.csv last.csv --accept odd-keys").out())
                .isEqualTo("3 rows imported\n");
    }

    @Test
    void numbersAsSortKeysNeedAChoiceAlsoInAPipe() {
        kvctl("", "bucket create messages --separator /");
        String rows = "room,id,value\ndev,1,old\n";
        String command = "import -b messages --key-column room --key-column id";

        assertThat(kvctl(rows, command).exitCode()).isEqualTo(2);
        assertThat(node.received(PutRequest.class)).isEmpty();
        assertThat(kvctl(rows, command + " --sort-key-type number").exitCode()).isZero();
        assertThat(node.values("messages", "dev/00000000000000000001")).containsExactly("old");
    }

    @Test
    void aBucketShortensLivesOnlyByChoice() {
        kvctl("", "bucket create sessions --ttl 30m");
        Run refused = kvctl("key,value\na,1\n", "import -b sessions");
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("default TTL", "--accept shorter-ttl");

        assertThat(kvctl("key,value,ttl\nb,1,60\n", "import -b sessions").exitCode())
                .isZero();
        assertThat(kvctl("key,value,ttl\nc,1,60\n", "import -b sessions --accept shorter-ttl")
                        .exitCode())
                .isZero();

        // Nodes refuse an expire_time beyond the maximum TTL, and cut a kept expiry.
        assertThat(node.writeOptions).map(WriteOptions::hasExpireTime).containsExactly(true, false);
    }

    @Test
    void rowsReplaceWholeSetsOnlyByChoice() {
        kvctl("", "bucket create tags --type set");

        Run refused = kvctl("key,value\na,red\na,blue\n", "import -b tags");

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("--accept whole-sets");
        assertThat(node.writeOptions).isEmpty();
        assertThat(kvctl("{\"key\":\"a\",\"siblings\":[{\"value\":\"red\"}]}", "import -b tags")
                        .exitCode())
                .isZero();
    }

    @Test
    void anEmptyInputGetsAWarning() {
        assertThat(kvctl("", "import").err()).contains("the input has no rows");
    }

    @Test
    void theRateIsKept() {
        long beganNanos = System.nanoTime();
        assertThat(kvctl("key,value\n" + "a,1\n".repeat(50), "import --rate 100")
                        .exitCode())
                .isZero();
        assertThat(Duration.ofNanos(System.nanoTime() - beganNanos)).isGreaterThan(Duration.ofMillis(450));
    }

    @Test
    void aTruncatedOrMissingFileIsFoundBeforeAnyWrite() throws IOException {
        node.store("default", "a", "1");
        assertThat(kvctl("", "export whole.gz").exitCode()).isZero();
        node.deleteAllKeys();
        byte[] whole = Files.readAllBytes(folder.resolve("whole.gz"));
        Files.write(folder.resolve("cut.gz"), Arrays.copyOf(whole, whole.length - 3));
        assertThat(kvctl("", "import whole.gz cut.gz").err()).contains("cut.gz: the gzip data is truncated");
        assertThat(kvctl("", "import whole.gz absent").err()).contains("absent: no such file");
        assertThat(node.received(PutRequest.class)).isEmpty();
    }

    @Test
    void theManifestOfDynamoDbNamesTheFiles() throws IOException {
        Path data = Files.createDirectories(folder.resolve("s3/AWSDynamoDB/01-a/data"));
        Files.writeString(data.resolveSibling("manifest-files.json"), """
                {"itemCount":1,"dataFileS3Key":"AWSDynamoDB/01-a/data/one.json.gz"}
                {"itemCount":0,"dataFileS3Key":"AWSDynamoDB/01-a/data/empty.json.gz"}
                """);
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(data.resolve("one.json.gz")))) {
            out.write("{\"Item\":{\"id\":{\"S\":\"a\"}}}\n".getBytes(UTF_8));
        }
        assertThat(kvctl("", "import s3 --key-attribute id").err()).contains("empty.json.gz: no such file");
        new GZIPOutputStream(Files.newOutputStream(data.resolve("empty.json.gz"))).close();
        assertThat(kvctl("", "import s3 --key-attribute id").exitCode()).isZero();
        assertThat(node.values("default", "a")).containsExactly("{\"id\":\"a\"}");
    }

    @Test
    void rowsGoBackToTheirBucketsAndAreNotMergedIntoOne() {
        node.add("carts");
        node.store("default", "a", "1");
        node.store("carts", "a", "2");
        String all = kvctl("", "export --all-buckets").out();
        node.deleteAllKeys();
        assertThat(kvctl(all, "import -b carts").err()).contains("line 2", "would replace each other");
        assertThat(kvctl(all, "import").exitCode()).isZero();
        assertThat(kvctl("", "export --all-buckets").out()).isEqualTo(all).hasLineCount(2);
    }

    @Test
    void aTableKeepsTextAndNamesWhatItCannotHold() {
        node.store("default", "a", " \"x\",\t\r\n", Instant.now().plus(Duration.ofDays(1)));
        node.store("default", "b", "1");
        node.store("default", "b", "2");
        for (String file : List.of("keys.csv", "keys.tsv.gz")) {
            Run export = kvctl("", "export " + file);
            assertThat(export.exitCode()).isEqualTo(9);
            assertThat(export.err()).contains("b: a table cannot hold siblings");
            assertThat(kvctl("", "import " + file).out()).isEqualTo("0 rows imported, 1 already there\n");
            assertThat(kvctl("", "export " + file).err()).contains("already exists");
        }
    }

    @Test
    void anIncompleteExportWarnsOfTheFormulasThatItHasPrinted() {
        List.of("a", "b", "c").forEach(key -> node.store("default", key, "=1+1"));
        node.pagesLeft = 1;

        Run broken = kvctl("", "export --format csv --retries 0");

        assertThat(broken.out()).contains("=1+1");
        assertThat(broken.err()).contains("the output is incomplete", "--escape-formulas");
    }

    @Test
    void formulasStayExactWithAWarningUnlessTheyAreEscaped() {
        node.store("default", "@a", "=1+1");
        node.store("default", "b", "-2+3");
        node.store("default", "c", "\t+A1");
        node.store("default", "number", "-2.5e3");
        node.store("default", "text", "a=b");
        for (String format : List.of("csv", "tsv")) {
            Run exact = kvctl("", "export --format " + format);
            assertThat(exact.exitCode()).isZero();
            assertThat(exact.err()).contains("has 4 cells", "--escape-formulas");
            assertThat(kvctl(exact.out(), "import --format " + format).out())
                    .isEqualTo("0 rows imported, 5 already there\n");

            Run escaped = kvctl("", "export --escape-formulas --format " + format);
            assertThat(escaped.out())
                    .contains("'@a", "'=1+1", "'-2+3", "'\t+A1")
                    .doesNotContain("'-2.5e3", "'a=b");
            assertThat(escaped.err()).doesNotContain("warning");
        }
        assertThat(kvctl("", "export").err()).doesNotContain("warning");
        assertThat(kvctl("", "export --escape-formulas").err()).contains("needs the format csv or tsv");
    }

    @Test
    void anExportThatFailsLeavesNoFile() {
        List.of("a", "b", "c").forEach(key -> node.store("default", key, "1"));
        node.pagesLeft = 1;
        assertThat(kvctl("", "export keys.jsonl --retries 0").exitCode()).isEqualTo(5);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void manyKeysAreDeletedOnlyAfterAConfirmation() {
        List.of("a1", "a2", "b").forEach(key -> node.store("default", key, "1"));
        assertThat(kvctl("yes\n", "del --prefix a").err()).contains("holds 2 keys with the prefix a", "--yes");
        assertThat(kvctl("", "del --prefix a --dry-run --yes").out()).isEqualTo("2 keys would be deleted\n");
        assertThat(Run.of(folder, environment(), "yes\n", true, "bucket", "empty", "default")
                        .err())
                .contains("holds 3 keys", "not confirmed");
        for (String wrong : List.of(
                "del",
                "del --prefix= --yes",
                "del b --prefix a --yes",
                "del b --dry-run",
                "del --prefix a --yes --w 1")) {
            assertThat(kvctl("", wrong).exitCode()).as(wrong).isEqualTo(2);
        }
        assertThat(node.requests).hasOnlyElementsOfType(ScanRequest.class);
    }

    @Test
    void aMisplacedUrlIsNotRepeatedWithItsPassword() {
        for (String command :
                List.of("import %s", "import --form=%s", "import --rate %s", "imprt --from %s", "import --from %s/x")) {
            Run run = kvctl("", "--debug " + command.formatted("redis://:se@cret@" + node.endpoint()));
            assertThat(run.exitCode()).isEqualTo(2);
            assertThat(run.out() + run.err()).doesNotContain("cret");
        }
    }
}
