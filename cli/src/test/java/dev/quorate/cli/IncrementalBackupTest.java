package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.Bucket;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IncrementalBackupTest {
    @TempDir
    Path folder;

    private FakeBuckets source;
    private FakeBuckets target;

    @BeforeEach
    void start() throws IOException {
        source = new FakeBuckets();
        target = new FakeBuckets();
        source.pageKeys = 30;
        source.add("carts");
        Bucket.Builder carts = source.buckets.get("carts").toBuilder();
        carts.getSettingsBuilder().getChangesBuilder().setSeconds(3600);
        source.buckets.put("carts", carts.build());
        List.of("a", "b", "c").forEach(key -> source.store("carts", key, "old"));
        source.store("default", "gone", "old");
        assertThat(create("mon").exitCode()).isZero();
        source.deleteAllKeys();
        source.store("default", "new", "v");
        source.feed.add("a");
        source.feed.add("b", "first");
        source.feed.add("b", "one", "two");
    }

    @AfterEach
    void stop() {
        source.close();
        target.close();
    }

    @Test
    void changesApplyInOrderAndABucketWithoutAFeedIsSavedInFull() {
        assertThat(create("tue --since mon").err())
                .contains("default is saved in full: it has no change feed")
                .doesNotContain("carts is saved");
        Run restored = restore("tue mon");
        assertThat(restored.out()).isEqualTo("5 keys written to carts, default, 1 deleted\n");
        assertThat(target.buckets.get("carts").getSettings().getChanges().getSeconds())
                .isEqualTo(3600);
        assertRestored();
    }

    @Test
    @Tag("full")
    void onlyAnIncrementHasAFormatThatEarlierReleasesRefuse() {
        create("tue --since mon");
        assertThat(folder.resolve("mon/backup.json")).content().contains("quorate.backup.v1");
        assertThat(folder.resolve("tue/backup.json")).content().contains("quorate.backup.v3");
    }

    @Test
    @Tag("full")
    void aGapAForkAndADamagedIncrementAreRefusedBeforeAnyWrite() throws IOException {
        create("tue --since mon");
        create("wed --since tue");
        create("fork --since mon");
        assertThat(on(target, "backup", "verify", "wed", "mon", "tue").out()).containsPattern("carts +3 changed");
        assertThat(on(target, "backup", "verify", "mon", "wed").exitCode()).isEqualTo(6);
        assertThat(restore("mon wed").err()).contains("gap", "builds on the backup tue");
        assertThat(restore("wed tue").err()).contains("gap", "builds on the backup mon");
        assertThat(restore("mon tue fork").err()).contains("build on the same backup");
        Files.delete(folder.resolve("tue/changes-2-0000.zst"));
        assertThat(restore("mon tue wed").err()).contains("changes-2-0000.zst does not exist");
        assertThat(target.requests).isEmpty();
    }

    @Test
    @Tag("full")
    void anInterruptedIncrementAndItsInterruptedRestoreContinue() {
        source.feed.failAt(2);
        assertThat(create("tue --since mon --part-bytes 1").exitCode()).isEqualTo(5);
        assertThat(create("tue").err()).contains("began with --since mon");
        assertThat(create("tue --since mon").out()).startsWith("an increment of 4 keys");
        target.putsLeft.set(6);
        assertThat(restore("mon tue").exitCode()).isEqualTo(5);
        target.putsLeft.set(100);
        assertThat(restore("mon tue").err()).contains("continuing after 6 keys");
        assertRestored();
    }

    @Test
    @Tag("full")
    void aRestoreWithoutItsJournalRepeatsTheWholeChain() {
        create("tue --since mon");
        restore("mon tue");
        assertThat(restore("mon tue --resume").exitCode()).isZero();
        assertRestored();
    }

    @Test
    @Tag("full")
    void aCursorThatExpiresHalfwayGivesAFullCopyOnWhichTheChainGoesOn() {
        source.store("carts", "a", "scanned");
        source.feed.expireAt(2);
        assertThat(create("tue --since mon --part-bytes 1").err()).contains("carts is saved in full", "expired");
        assertThat(folder.resolve("tue/changes-2-0000.zst")).doesNotExist();
        source.feed.add("d", "later");
        create("wed --since tue");
        restore("mon tue wed");
        assertThat(carts()).isEqualTo("[[scanned], [], [], [later]]");
    }

    @Test
    @Tag("full")
    void aBucketThatWasCreatedAgainHasNoneOfItsFormerKeys() {
        source.buckets.put(
                "carts", source.buckets.get("carts").toBuilder().setId(9).build());
        source.store("carts", "d", "new");
        assertThat(create("tue --since mon").err()).contains("carts is saved in full", "no cursor");
        restore("mon tue");
        assertThat(carts()).isEqualTo("[[], [], [], [new]]");
    }

    @Test
    @Tag("full")
    void aMissingNodeStopsAnIncrementUnlessThatIsAllowed() {
        source.feed.missingNodes.add("n3");
        Run refused = create("tue --since mon");
        assertThat(refused.exitCode()).isEqualTo(5);
        assertThat(refused.err()).contains("n3", "--allow-missing-nodes");
        assertThat(create("tue --since mon --allow-missing-nodes").exitCode()).isZero();
        assertThat(restore("mon tue").err()).contains("was made without n3");
        assertRestored();
    }

    @Test
    @Tag("full")
    void aReaderMakesIncrementsTooButNotOnTheBackupOfAnotherCluster() {
        source.denies = true;
        create("full");
        assertThat(create("tue --since full -o json").out()).contains("\"incrementalBuckets\":[\"carts\"]");
        assertThat(on(target, "backup", "create", "other", "--since", "mon").err())
                .contains("is a backup of cluster");
    }

    @Test
    @Tag("full")
    void aRestoreIntoAnEmptyBucketReadsOnlyTheKeysWhoseWriteWasRefused() {
        target.unreadable.put("a", FakeNode.refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "no read"));
        target.refusals.put("b", FakeNode.refusal(Status.Code.INVALID_ARGUMENT, "CONTEXT_REQUIRED", "read first"));
        assertThat(restore("mon").exitCode()).isZero();
        assertThat(carts()).isEqualTo("[[old], [old], [old], []]");
    }

    @Test
    void writesThatAStoppingNodeHasAnsweredAreNotSentAgain() {
        target.drains = true;
        assertThat(restore("mon").out()).isEqualTo("4 keys written to carts, default\n");
    }

    @Test
    void aKeyThatAClientWritesDuringARestoreStaysAsItIs() {
        target.beforeWrite = () -> {
            target.beforeWrite = () -> {};
            target.store("carts", "b", "newer");
        };
        assertThat(restore("mon").out()).contains("1 kept with other values");
        assertThat(carts()).isEqualTo("[[old], [newer], [old], []]");
    }

    private void assertRestored() {
        assertThat(carts()).isEqualTo("[[], [one, two], [old], []]");
        assertThat(target.values("default", "gone")).isEmpty();
        assertThat(target.values("default", "new")).containsExactly("v");
    }

    private String carts() {
        return Stream.of("a", "b", "c", "d")
                .map(key -> target.values("carts", key))
                .toList()
                .toString();
    }

    private Run create(String arguments) {
        return on(source, ("backup create --retries 0 " + arguments).split(" ", -1));
    }

    private Run restore(String arguments) {
        return on(target, ("backup restore --retries 0 " + arguments).split(" ", -1));
    }

    private Run on(FakeBuckets cluster, String... arguments) {
        return Run.of(folder, Map.of("KVCTL_ENDPOINTS", cluster.endpoint(), "HOME", folder.toString()), "", arguments);
    }
}
