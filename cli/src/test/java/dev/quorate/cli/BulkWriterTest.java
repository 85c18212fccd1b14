package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import dev.quorate.proto.admin.v1.UpdateBucketRequest;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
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

/** What imports, copies and restores have in common, and the options in which they differ. Each writes the key k of "from" into "to". */
class BulkWriterTest {
    private static final String IMPORT = "import rows.jsonl --bucket to";
    private static final String COPY = "bucket copy from to";
    private static final String RESTORE = "backup restore backup --bucket from --as to";
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    @TempDir
    Path folder;

    private final Instant expiry = Instant.now().plusSeconds(3600);
    private FakeBuckets node;

    @BeforeEach
    void start() throws IOException {
        node = new FakeBuckets();
        node.add("from");
        node.add("to");
        node.store("from", "k", "v", expiry);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {IMPORT, COPY, RESTORE})
    @Tag("full")
    void aKeyIsWrittenAgainAfterAnUnknownOutcomeAndCheckedOnAllOwners(String command) {
        save();
        node.unacknowledged.add("k");

        assertThat(kvctl(command).exitCode()).isZero();

        assertThat(node.received(PutRequest.class))
                .hasSize(2)
                .allMatch(put -> put.getOptions().getMode() == Mode.MODE_STRICT);
        assertThat(node.values("to", "k")).containsExactly("v");
        assertThat(node.readOptions.getConsistency()).isEqualTo(Consistency.CONSISTENCY_ALL);
    }

    @ParameterizedTest
    @ValueSource(strings = {IMPORT, COPY, RESTORE + " --resume"})
    void anEqualKeyIsNotWrittenButItsReadRepairsTheOwners(String command) {
        save();
        node.store("to", "k", "v", expiry);

        assertThat(kvctl(command).out()).contains("1 already there");

        assertThat(node.received(PutRequest.class)).isEmpty();
        assertThat(node.readOptions.getBlockingRepair()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {-5, 5})
    void aCopyReportsAnotherExpiryAndReplacesItOnRequest(int seconds) {
        node.store("to", "k", "v", expiry.plusSeconds(seconds));

        Run kept = kvctl(COPY);
        assertThat(kept.exitCode()).isEqualTo(9);
        assertThat(kept.err()).contains("not copied: k", "expiry", "--overwrite");

        assertThat(kvctl(COPY + " --overwrite").exitCode()).isZero();
        assertThat(node.siblings("to", KEY))
                .singleElement()
                .matches(value -> value.getExpireTime().getSeconds() == expiry.getEpochSecond());
    }

    @Test
    void aCopyAcceptsAnExpiryThatItsOriginalLacksOnlyInABucketWithADefaultTtl() {
        node.store("from", "permanent", "v");
        node.store("to", "permanent", "v", expiry);
        assertThat(kvctl(COPY).exitCode()).isEqualTo(9);

        kvctl("bucket set to --ttl 1h");
        assertThat(kvctl(COPY).exitCode()).isZero();
    }

    @Test
    void anUndeleteBringsBackOnlyAbsentKeysAndGivesThemNoDefaultTtl() {
        node.store("from", "k", "resolved since");
        node.store("to", "k", "v", expiry);
        node.store("from", "deleted", "v");

        assertThat(kvctl(COPY + " --undelete").out()).isEqualTo("1 key copied, 1 kept with other values\n");

        assertThat(node.values("to", "k")).containsExactly("v");
        assertThat(node.received(PutRequest.class))
                .singleElement()
                .matches(put -> put.getOptions().hasKeptExpiry()
                        && !put.getOptions().getKeptExpiry().hasExpireTime());
    }

    @Test
    void aRestoreNamesTheSettingsThatItChangesAndHowToUndoThat() {
        save();
        kvctl("bucket set to --ttl 30m --blind-writes reject");

        assertThat(kvctl(RESTORE).err())
                .contains("--ttl none instead of 30m", "kvctl bucket set to --blind-writes reject --ttl 30m");
        assertThat(node.buckets.get("to").getSettings().getExpireAfter().getSeconds())
                .isZero();
    }

    @Test
    void aRestoreThatKeepsSettingsDoesNotTouchThemEvenIfItIsInterrupted() {
        save();
        kvctl("bucket set to --ttl 30m");
        node.putsLeft.set(0);
        node.requests.clear();
        assertThat(kvctl(RESTORE + " --keep-settings --retries 0").exitCode()).isEqualTo(5);
        kvctl("bucket set to --ttl 1h");
        node.putsLeft.set(1);

        assertThat(kvctl(RESTORE + " --keep-settings").exitCode()).isZero();

        assertThat(node.received(UpdateBucketRequest.class)).hasSize(1);
        assertThat(node.values("to", "k")).containsExactly("v");
    }

    @ParameterizedTest
    @ValueSource(strings = {IMPORT, COPY, RESTORE})
    @Tag("full")
    void aValueThatHasExpiredOnlyByTheClockOfKvctlIsStored(String command) {
        node.secondsAhead = -86_400;
        node.store("from", "living", "v", Instant.now().minusSeconds(3600));
        save();

        assertThat(kvctl(command).out()).matches("2 (keys|rows) [^,]*");
        assertThat(node.values("to", "living")).containsExactly("v");
    }

    @Test
    void anImportCountsATimeToLiveFromTheClustersTime() throws IOException {
        node.secondsAhead = 86_400;
        Files.writeString(folder.resolve("rows.jsonl"), "{\"key\":\"k\",\"value\":\"v\",\"ttl\":3600}\n");

        assertThat(kvctl(IMPORT).exitCode()).isZero();

        assertThat(node.siblings("to", KEY).get(0).getExpireTime().getSeconds())
                .isCloseTo(expiry.getEpochSecond() + 86_400, within(600L));
    }

    @Test
    void anImportSendsMilliseconds() throws IOException {
        Instant sent = Instant.parse("2100-01-01T00:00:00.250Z");
        node.secondsAhead = Instant.parse("2099-12-31T00:00:00Z").getEpochSecond() - expiry.getEpochSecond();
        Files.writeString(
                folder.resolve("rows.jsonl"),
                "{\"key\":\"k\",\"value\":\"v\",\"expires\":\"2100-01-01T00:00:00.2491Z\"}\n");

        assertThat(kvctl(IMPORT).exitCode()).isZero();

        assertThat(node.siblings("to", KEY).get(0).getExpireTime())
                .isEqualTo(Timestamps.fromMillis(sent.toEpochMilli()));
    }

    @ParameterizedTest
    @ValueSource(strings = {IMPORT, COPY, RESTORE + " --resume"})
    @Tag("full")
    void aMissingRightExitsWithTheCodeForDenied(String command) {
        save();
        node.refusals.put("k", FakeNode.refusal(Status.Code.PERMISSION_DENIED, "RIGHT_MISSING", "may not write"));

        assertThat(kvctl(command).exitCode()).isEqualTo(7);
    }

    @Test
    void aCopyWithARateWritesNoMoreThanTheKeysOfASecondAtOnce() {
        assertThat(kvctl(COPY + " --rate 200").exitCode()).isZero();

        assertThat(node.received(ScanRequest.class)).isNotEmpty().allMatch(scan -> scan.getPageSize() == 200);
    }

    @ParameterizedTest
    @CsvSource({
        "latest, import rows.jsonl --bucket typed",
        "latest, bucket copy from typed --overwrite",
        "latest, del --prefix k --yes --bucket typed",
        "set, import rows.jsonl --bucket typed --accept whole-sets",
        "set, del --prefix k --yes --bucket typed"
    })
    @Tag("full")
    void aRepeatedWriteComesAfterTheAttemptThatMayStillBeApplied(String type, String command) throws IOException {
        prepareTyped(type);
        if (command.startsWith("del")) {
            node.store("typed", "k", "old");
        }
        node.writeErrors.add(FakeNode.refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered"));

        assertThat(kvctl(command).exitCode()).isZero();

        assertThat(windows()).startsWith("0-10000504", "10000504-10001004");
        List<WriteOptions> attempts = node.writeOptions.subList(0, 2);
        assertThat(attempts).extracting(WriteOptions::getAttempt).containsExactly(1, 2);
        assertThat(attempts.get(1).getRequestId()).isEqualTo(attempts.get(0).getRequestId());
        assertThat(attempts.get(0).getRequestId().isEmpty()).isEqualTo(type.equals("latest"));
    }

    /** So many writes of an import have an unknown outcome, and after the first another client writes the key. */
    private Run importBesideAnotherClient(String type, int unknownOutcomes) throws IOException {
        node.level = 12;
        prepareTyped(type);
        for (int i = 0; i < unknownOutcomes; i++) {
            node.writeErrors.add(
                    FakeNode.refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered"));
        }
        node.onWriteError = () -> {
            node.store("typed", "k", "paid");
            node.onWriteError = () -> {};
        };
        return kvctl("import rows.jsonl --bucket typed --accept whole-sets");
    }

    @ParameterizedTest
    @ValueSource(strings = {"latest", "set"})
    void aWriteInDoubtGoesAgainAsTheSameCallAndNoOtherWriteFollows(String type) throws IOException {
        assertThat(importBesideAnotherClient(type, 1).exitCode()).isZero();

        assertThat(node.writeOptions).extracting(WriteOptions::getAttempt).containsExactly(1, 2);
        assertThat(node.writeOptions.get(1).getRequestId())
                .isNotEmpty()
                .isEqualTo(node.writeOptions.get(0).getRequestId());
        assertThat(node.writeOptions.get(1).getCallAgeMillis()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"siblings, 1", "counter, 1", "latest, 4", "set, 4"})
    @Tag("full")
    void aWriteThatStaysInDoubtIsNotMadeAnewOverTheValueOfAnotherClient(String type, int attempts) throws IOException {
        Run run = importBesideAnotherClient(type, attempts);

        assertThat(run.err()).contains("another client has changed it");
        assertThat(run.exitCode()).isEqualTo(9);
        assertThat(node.writeOptions).hasSize(attempts);
        assertThat(node.values("typed", "k")).containsExactly("paid");
    }

    @Test
    @Tag("full")
    void aWriteThatTheOwnersCannotSettleIsMadeAnewIfNoOtherValueHasAppeared() throws IOException {
        node.level = 12;
        prepareTyped("latest");
        node.store("typed", "k", "old");
        for (int i = 0; i < 4; i++) {
            node.writeErrors.add(FakeNode.refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "cannot tell"));
        }

        assertThat(kvctl("import rows.jsonl --bucket typed").exitCode()).isZero();

        assertThat(node.writeOptions).extracting(WriteOptions::getAttempt).containsExactly(1, 2, 3, 4, 1);
        assertThat(node.values("typed", "k")).containsExactly("v");
    }

    @ParameterizedTest
    @CsvSource({"v, v", "paid, v paid"})
    void theLastCheckRemovesACopyOfTheRowAndLeavesTheValueOfAnotherClient(String appearing, String left)
            throws IOException {
        node.level = 12;
        prepareTyped("siblings");
        node.unacknowledged.add("k");
        node.afterPut = () -> {
            if (node.received(PutRequest.class).size() == 2) {
                node.store("typed", "k", appearing);
            }
        };

        assertThat(kvctl("import rows.jsonl --bucket typed").exitCode()).isZero();

        assertThat(node.values("typed", "k")).containsExactly(left.split(" "));
    }

    /** The first write has an unknown outcome, and another client writes the key before the next attempt reads it. */
    private Run undeleteBesideAnotherClient(String type) throws IOException {
        prepareTyped(type);
        node.writeErrors.add(FakeNode.refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered"));
        node.onWriteError = () -> node.store("typed", "k", "other");
        return kvctl("bucket copy from typed --undelete --no-writers");
    }

    @Test
    void aSetsWriteInDoubtIsRepeatedAndNotReportedAsKept() throws IOException {
        Run copy = undeleteBesideAnotherClient("set");

        assertThat(windows()).containsExactly("0-10000504", "10000504-10001004");
        assertThat(node.writeOptions.get(1).getRequestId())
                .isEqualTo(node.writeOptions.get(0).getRequestId());
        assertThat(copy.out()).isEqualTo("1 key copied\n");
        // Below level 12, the last check cannot tell the other item from an earlier attempt.
        assertThat(copy.err()).contains("the writes of 1 key were repeated");
        assertThat(copy.exitCode()).isEqualTo(9);
    }

    @Test
    void aLatestValueThatAWriteInDoubtMayReplaceIsNotReportedAsKept() throws IOException {
        Run copy = undeleteBesideAnotherClient("latest");

        assertThat(copy.err()).contains("unknown outcome");
        assertThat(copy.exitCode()).isEqualTo(9);
        assertThat(windows()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"latest, --undelete", "counter, --undelete", "latest, ''"})
    void aCopyLeavesAWriteThatComesAfterItsRead(String type, String option) throws IOException {
        prepareTyped(type);
        String copy = "bucket copy from typed " + option;
        assertThat(kvctl(copy).err()).contains("level 11", "nothing was written", "--no-writers");
        assertThat(node.writeOptions).isEmpty();
        node.level = 12;
        node.beforeWrite = () -> node.store("typed", "k", "7");

        Run run = kvctl(copy);

        assertThat(run.out()).isEqualTo("0 keys copied, 1 kept with other values\n");
        assertThat(node.values("typed", "k")).containsExactly("7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"latest", "counter"})
    @Tag("full")
    void aRestoreLeavesAWriteThatComesAfterItsRead(String type) throws IOException {
        prepareTyped(type);
        node.store("typed", "k", "1");
        kvctl("backup create backup --bucket typed");
        node.deleteAllKeys();
        String restore = "backup restore backup --bucket typed";
        assertThat(kvctl(restore).err()).contains("level 11", "nothing was written", "--no-writers");
        assertThat(node.writeOptions).isEmpty();
        node.level = 12;
        node.beforeWrite = () -> node.store("typed", "k", "7");

        assertThat(kvctl(restore).out()).contains("1 kept with other values");

        assertThat(node.values("typed", "k")).containsExactly("7");
    }

    @ParameterizedTest
    @CsvSource({
        "11, CONSISTENCY_ALL, import rows.jsonl --bucket typed",
        "12, CONSISTENCY_QUORUM, import rows.jsonl --bucket typed",
        "12, CONSISTENCY_QUORUM, bucket copy from typed",
        "12, CONSISTENCY_QUORUM, del --prefix k --yes --bucket typed",
        "12, CONSISTENCY_ALL, import rows.jsonl --bucket typed --all-owners"
    })
    void countersNeedAllOwnersOnlyWhileTheirPutsAddUp(int level, Consistency read, String command) throws IOException {
        node.level = level;
        prepareTyped("counter");
        node.store("typed", "k2", "1");

        assertThat(kvctl(command).exitCode()).isZero();

        assertThat(node.readOptions.getConsistency()).isEqualTo(read);
    }

    @Test
    void belowLevel12OnlyARestoreUnderANewNameHasNoWriters() throws IOException {
        prepareTyped("latest");
        node.store("typed", "k", "v");
        kvctl("backup create backup --bucket typed");
        node.deleteAllKeys();
        node.buckets.remove("typed");
        String restore = "backup restore backup --bucket typed";

        assertThat(kvctl(restore).exitCode()).isOne();
        assertThat(node.buckets).doesNotContainKey("typed");
        assertThat(kvctl(restore + " --as friday").exitCode()).isZero();
        assertThat(kvctl(restore + " --no-writers").exitCode()).isZero();
    }

    @Test
    void aBackfillWhoseAnswerWasLostCountsAsCopiedAndOverwritingNeedsNone() throws IOException {
        node.level = 12;
        prepareTyped("latest");
        node.unacknowledged.add("k");

        assertThat(kvctl("bucket copy from typed").out()).isEqualTo("1 key copied\n");
        node.store("from", "other", "v");
        assertThat(kvctl("bucket copy from typed --overwrite").exitCode()).isZero();

        assertThat(node.writeOptions).map(WriteOptions::getBackfill).containsExactly(true, false);
    }

    @Test
    void aMissedWindowIsRepeatedWithoutARetry() throws IOException {
        prepareTyped("latest");
        ErrorInfo missed = ErrorInfo.newBuilder()
                .setReason("OVERLOADED")
                .putMetadata("needed_millis", "20000000")
                .build();
        node.writeErrors.add(StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(Code.UNAVAILABLE_VALUE)
                .addDetails(Any.pack(missed))
                .build()));

        assertThat(kvctl("import rows.jsonl --bucket typed --retries 0").exitCode())
                .isZero();

        assertThat(windows()).hasSize(2).last().asString().startsWith("0-2000");
    }

    /** The node's timestamps stand at 10,000,000, far ahead of its time, so that the windows do not depend on the moment. */
    private void prepareTyped(String type) throws IOException {
        node.leadMillis = 9_999_999;
        assertThat(kvctl("bucket create typed --type " + type).exitCode()).isZero();
        Files.writeString(
                folder.resolve("rows.jsonl"),
                "{\"key\":\"k\",\"value\":\"" + (type.equals("counter") ? "7" : "v") + "\"}\n");
    }

    private List<String> windows() {
        return node.writeOptions.stream()
                .map(WriteOptions::getWindow)
                .map(window -> window.getAfterMillis() + "-" + window.getUntilMillis())
                .toList();
    }

    private void save() {
        assertThat(kvctl("export rows.jsonl --bucket from").exitCode()).isZero();
        assertThat(kvctl("backup create backup --bucket from").exitCode()).isZero();
    }

    private Run kvctl(String command) {
        return Run.of(
                folder, Map.of("KVCTL_ENDPOINTS", node.endpoint(), "HOME", folder.toString()), "", command.split(" "));
    }
}
