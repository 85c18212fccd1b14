package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.UpdateBucketRequest;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.PutRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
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
        node.level = 8;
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
    @ValueSource(strings = {COPY, RESTORE})
    void aValueThatHasExpiredOnlyByTheClockOfKvctlIsStored(String command) {
        node.secondsAhead = -86_400;
        node.store("from", "living", "v", Instant.now().minusSeconds(3600));
        save();

        assertThat(kvctl(command).out()).startsWith("2 keys");
        assertThat(node.values("to", "living")).containsExactly("v");
    }

    @Test
    void anImportRefusesExpiriesWhileItsClockIsWrong() {
        save();
        node.secondsAhead = 86_400;

        Run refused = kvctl(IMPORT);

        assertThat(refused.exitCode()).isEqualTo(6);
        assertThat(refused.err()).contains("line 1", "behind the cluster's time", "set the clock");
        assertThat(node.received(PutRequest.class)).isEmpty();
    }

    private void save() {
        assertThat(kvctl("export rows.jsonl --bucket from").exitCode()).isZero();
        assertThat(kvctl("backup create backup --bucket from").exitCode()).isZero();
    }

    private Run kvctl(String command) {
        return Run.of(
                folder,
                Map.of("KVCTL_ENDPOINTS", node.endpoint(), "KVCTL_TIMEOUT", "30s", "HOME", folder.toString()),
                "",
                command.split(" "));
    }
}
