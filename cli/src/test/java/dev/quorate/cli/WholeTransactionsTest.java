package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.kv.v1.BucketType;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What backups, exports and copies do when transactions write meanwhile. A transaction here moves the one value of {@code carts} to another key. */
class WholeTransactionsTest {
    private static final Path SAVED = Path.of("src/test/backups").toAbsolutePath();

    @TempDir
    Path folder;

    private FakeBuckets source;
    private FakeBuckets target;
    private String holder = "a";

    @BeforeEach
    void start() throws IOException {
        source = new FakeBuckets();
        target = new FakeBuckets();
        source.level = 12;
        source.pageKeys = 30;
        source.feed.set = false;
        createCarts();
    }

    private void createCarts() {
        source.add("carts");
        Bucket.Builder carts = source.buckets.get("carts").toBuilder();
        source.buckets.put(
                "carts", carts.setType(BucketType.BUCKET_TYPE_LINEARIZABLE).build());
        source.store("carts", holder, "coin");
        source.store("default", "other", "v");
    }

    @AfterEach
    void stop() {
        source.close();
        target.close();
    }

    @Test
    void aQuietBucketNeedsNoFeedAndNoPause() {
        Run made = create("mon");

        assertThat(made.err()).doesNotContain("transaction");
        assertThat(source.locks.pauseSeconds).isEmpty();
        assertThat(folder.resolve("mon/backup.json")).content().contains("quorate.backup.v5");
        assertThat(restored("mon")).containsExactly("a");
    }

    @Test
    void aBucketWithTransactionsIsFollowedFromTheStartAndReleasedAtTheEnd() {
        moveTo("b");
        atScan(8, () -> moveTo("c"));
        Run made = create("mon");

        assertThat(made.err()).contains("were paused for").doesNotContain("scanned again");
        assertThat(source.feed.held).isFalse();
        assertThat(on(source, "backup verify mon").out()).contains("then 2 changes");
        assertThat(restored("mon")).containsExactly("c");
    }

    @Test
    @Tag("full")
    void aBucketThatTurnsOutBusyIsScannedAgainAndItsFirstScanIsVoid() {
        atScan(16, () -> moveTo("b"));

        assertThat(create("mon").err()).contains("carts is scanned again");
        assertThat(restored("mon")).containsExactly("b");
        assertThat(target.values("default", "other")).containsExactly("v");
    }

    @Test
    @Tag("full")
    void soIsOneThatWasCreatedMeanwhile() {
        source.buckets.remove("carts");
        source.deleteAllKeys();
        atScan(1, () -> {
            createCarts();
            moveTo("b");
        });

        assertThat(create("mon").err()).contains("carts is scanned again");
        assertThat(restored("mon")).containsExactly("b");
    }

    @Test
    @Tag("full")
    void soIsOneWhoseFeedHasLostChanges() {
        moveTo("b");
        atScan(16, () -> {
            source.feed.expireAt(source.feed.events.size() + 1);
            moveTo("c");
        });

        assertThat(create("mon --part-bytes 1").err()).contains("no longer has all changes");
        assertThat(restored("mon")).containsExactly("c");
    }

    @Test
    @Tag("full")
    void withoutAQuietPassTheBackupStaysUnfinishedAndCanBeContinued() {
        moveTo("b");
        atScan(1, () -> moveTo("c"));
        source.locks.duringPause = () -> moveTo(holder.equals("a") ? "b" : "a");
        Run failed = create("mon --metrics-file backup.prom");

        assertThat(failed.exitCode()).isEqualTo(9);
        assertThat(failed.err()).contains("carts did not stay quiet", "--max-pause", "the same command continues");
        assertThat(source.locks.pauseSeconds).hasSize(8).containsOnly(1L);
        assertThat(folder.resolve("backup.prom")).doesNotExist();
        assertThat(folder.resolve("mon/backup.json")).doesNotExist();

        source.locks.duringPause = () -> {};
        assertThat(create("mon").err()).contains("continuing").doesNotContain("scanned again");
        assertThat(restored("mon")).containsExactly(holder);
    }

    @Test
    @Tag("full")
    void pausesThatOutlastADefaultTimeoutNeedAnOption() {
        moveTo("b");
        atScan(1, () -> moveTo("c"));
        source.locks.duringPause = () -> moveTo(holder.equals("a") ? "b" : "a");

        assertThat(create("mon --max-pause 9s").exitCode()).isEqualTo(2);
        assertThat(create("mon --max-pause 500ms").exitCode()).isEqualTo(2);
        assertThat(create("mon --max-pause 5s").err()).contains("pauses of up to 5 s");
        assertThat(source.locks.pauseSeconds).containsExactly(1L, 2L, 4L, 5L, 5L, 5L, 5L, 5L);
    }

    @Test
    @Tag("full")
    void anIncrementEndsInTheSameWayAndMayLackAMinority() {
        source.feed.set = true;
        Bucket.Builder carts = source.buckets.get("carts").toBuilder();
        carts.getSettingsBuilder().getChangesBuilder().setSeconds(3600);
        source.buckets.put("carts", carts.build());
        create("mon");
        moveTo("b");
        atScan(1, () -> moveTo("c"));
        source.feed.missingNodes.addAll(List.of("n2", "n3"));
        assertThat(create("tue --since mon --allow-missing-nodes").exitCode()).isEqualTo(5);

        source.feed.missingNodes.remove("n2");
        assertThat(create("tue --since mon").err()).contains("were paused for").doesNotContain("warning");
        assertThat(source.locks.unread).containsExactly("n3");
        assertThat(restored("mon tue")).containsExactly("c");
    }

    @Test
    @Tag("full")
    void whileTwoNodesAreDownAnOptionGivesABackupThatSaysWhatItIs() {
        moveTo("b");
        atScan(1, () -> moveTo("c"));
        source.feed.missingNodes.addAll(List.of("n2", "n3"));
        assertThat(create("mon").err()).contains("all but 1 node", "--allow-partial-transactions");

        assertThat(create("mon --allow-partial-transactions").err()).contains("was begun without");
        assertThat(create("tue --allow-partial-transactions").exitCode()).isZero();
        assertThat(on(target, "backup restore tue").err()).contains("can hold a part of a transaction");
    }

    @Test
    @Tag("full")
    void theRunThatRemovesStraySiblingsKeepsWhatClientsHaveWritten() {
        moveTo("b");
        atScan(8, () -> moveTo("c"));
        create("mon");
        var lost = FakeNode.refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered");
        target.refusals.put("other", lost);
        target.afterPut = () -> {
            if (!target.values("carts", "c").isEmpty()
                    && !target.values("default", "other").isEmpty()) {
                target.unreadable.put("other", lost);
            }
        };
        assertThat(on(target, "backup restore mon --parallel 1").err()).contains("--resume --all-owners");
        target.afterPut = () -> {};
        target.unreadable.clear();
        target.store("carts", "b", "of a client");

        assertThat(on(target, "backup restore mon --resume --all-owners").exitCode())
                .isZero();
        assertThat(target.values("carts", "b")).containsExactly("of a client");
    }

    @Test
    @Tag("full")
    void anIncrementOnAPartialBackupSavesTheBucketInFull() {
        source.feed.set = true;
        Bucket.Builder carts = source.buckets.get("carts").toBuilder();
        carts.getSettingsBuilder().getChangesBuilder().setSeconds(3600);
        source.buckets.put("carts", carts.build());
        create("mon --allow-partial-transactions");
        moveTo("b");

        assertThat(create("tue --since mon").err())
                .contains("carts is saved in full: the earlier backup may hold a part");
        assertThat(restored("mon tue")).containsExactly("b");
    }

    @Test
    @Tag("full")
    void aPartialBackupStaysOneWhenItIsContinued() {
        source.pagesLeft = 1;
        assertThat(create("mon --allow-partial-transactions").exitCode()).isEqualTo(5);

        Run continued = create("mon");
        assertThat(continued.exitCode()).isEqualTo(9);
        assertThat(continued.err()).contains("continuing", "may hold a part of a transaction");
        assertThat(folder.resolve("mon/backup.json")).content().contains("quorate.backup.v2");
    }

    @Test
    @Tag("full")
    void anIncrementOnAFeedThatWasOnlyHeldSavesTheBucketInFull() {
        moveTo("b");
        create("mon");
        atScan(20, () -> moveTo("c"));

        assertThat(create("tue --since mon").err())
                .contains("carts is saved in full: it has no change feed")
                .doesNotContain("scanned again");
        assertThat(restored("mon tue")).containsExactly("c");
    }

    @Test
    @Tag("full")
    void theOldestLevelGetsNoSuccessUnlessPartsAreAllowed() {
        source.level = 11;

        Run made = create("mon --metrics-file backup.prom");
        assertThat(made.exitCode()).isEqualTo(9);
        assertThat(made.err()).contains("may hold a part of a transaction", "--allow-partial-transactions");
        assertThat(folder.resolve("backup.prom")).doesNotExist();
        assertThat(create("tue --allow-partial-transactions").exitCode()).isZero();
        assertThat(folder.resolve("mon/backup.json")).content().contains("quorate.backup.v2");
        assertThat(on(target, "backup restore mon").err()).contains("can hold a part of a transaction");
        Run refused = on(source, "export --bucket carts");
        assertThat(refused.exitCode()).isEqualTo(6);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err()).contains("could hold a part of a transaction", "--allow-partial-transactions");
        assertThat(on(source, "export --bucket carts --allow-partial-transactions")
                        .exitCode())
                .isZero();
    }

    /** Never rewrite these folders, since they stand for backups that users have. */
    @ParameterizedTest
    @CsvSource({"format-2, a", "format-5, c"})
    void theBackupsOfEachFormatRestore(String saved, String key) {
        assertThat(restored(SAVED.resolve(saved).toString())).containsExactly(key);
    }

    @Test
    @Tag("full")
    void anAdminWhoDoesNotReachTheAdminPortGetsNoSuccess() throws IOException {

        try (FakeBuckets gone = new FakeBuckets()) {
            source.adminAddress = gone.endpoint();
        }
        Run made = create("mon --metrics-file backup.prom");

        assertThat(made.exitCode()).isEqualTo(9);
        assertThat(made.err()).contains("lacks the users, indexes and settings");
        assertThat(folder.resolve("backup.prom")).doesNotExist();
        assertThat(restored("mon")).containsExactly("a");
    }

    @Test
    void aBucketThatIsDroppedMeanwhileMakesNoSuccess() {
        atScan(16, () -> source.buckets.remove("carts"));

        Run made = create("mon --metrics-file backup.prom");

        assertThat(made.exitCode()).isEqualTo(9);
        assertThat(made.err()).contains("may hold a part of a transaction, because carts was dropped");
        assertThat(folder.resolve("mon/backup.json")).exists();
        assertThat(folder.resolve("backup.prom")).doesNotExist();
    }

    @Test
    @Tag("full")
    void aBucketThatIsNewerThanTheCatalogButOlderThanTheCountsIsScanned() {
        Bucket carts = source.buckets.remove("carts");
        source.locks.beforeCount = () -> source.buckets.put("carts", carts);
        moveTo("b");

        assertThat(create("mon").err()).contains("carts is scanned again");
        assertThat(restored("mon")).containsExactly("b");
    }

    @Test
    @Tag("full")
    void aFeedThatStaysAheadEndsTheCommand() {
        moveTo("b");
        atScan(1, () -> IntStream.range(0, 16).forEach(move -> moveTo(move % 2 == 0 ? "a" : "c")));

        Run failed = create("mon --pass-millis 0");

        assertThat(failed.exitCode()).isEqualTo(9);
        assertThat(failed.err()).contains("its changes were not read to their end");
        assertThat(create("mon").exitCode()).isZero();
        assertThat(restored("mon")).containsExactly("c");
    }

    @Test
    void anExportIsWholeOrCreatesNoFile() {
        assertThat(on(source, "export quiet.jsonl --bucket carts").exitCode()).isZero();
        source.beforeScan = source.locks.stored::incrementAndGet;
        Run torn = on(source, "export torn.jsonl --bucket carts");

        assertThat(torn.exitCode()).isEqualTo(9);
        assertThat(torn.err()).contains("transactions wrote to carts", "kvctl backup create");
        assertThat(folder.resolve("torn.jsonl")).doesNotExist();
        assertThat(on(source, "export torn.jsonl --bucket carts --allow-partial-transactions")
                        .exitCode())
                .isZero();
        assertThat(on(source, "export --bucket default").exitCode()).isZero();
    }

    @Test
    @Tag("full")
    void aCopyThatIsContinuedIsJudgedFromItsFirstRun() {
        source.add("copy");
        source.pageKeys = 1;
        source.pagesLeft = 1;
        Run stopped = on(source, "bucket copy carts copy --undelete --retries 0");
        String again =
                stopped.err().replaceAll("(?s).*continue with: kvctl ", "").strip();
        assertThat(again).contains("--resume", "--counts=");

        assertThat(on(source, again).exitCode()).isZero();
        assertThat(on(source, again.replaceAll(" --counts=\\S+", "")).exitCode())
                .isEqualTo(9);
        source.locks.stored.incrementAndGet();
        Run torn = on(source, again);
        assertThat(torn.exitCode()).isEqualTo(9);
        assertThat(torn.err()).contains("copy may hold a part of a transaction");
    }

    private synchronized void moveTo(String key) {
        source.deleteAllKeys();
        source.store("default", "other", "v");
        source.store("carts", key, "coin");
        source.feed.add(holder);
        source.feed.add(key, "coin");
        source.locks.stored.incrementAndGet();
        holder = key;
    }

    /** Each scan of a backup has one page for each of its sixteen ranges. The first page from now on has the number 1. */
    private void atScan(int page, Runnable task) {
        AtomicInteger pages = new AtomicInteger();
        source.beforeScan = () -> {
            if (pages.incrementAndGet() == page) {
                task.run();
            }
        };
    }

    private Run create(String arguments) {
        return on(source, "backup create --retries 0 --parallel 1 " + arguments);
    }

    /** The keys of carts that have a value. */
    private List<String> restored(String folders) {
        Run run = on(target, "backup restore --retries 0 " + folders);
        assertThat(run.exitCode()).as("%s", run).isZero();
        return Stream.of("a", "b", "c")
                .filter(key -> !target.values("carts", key).isEmpty())
                .toList();
    }

    private Run on(FakeBuckets cluster, String words) {
        return Run.of(
                folder,
                Map.of("KVCTL_ENDPOINTS", cluster.endpoint(), "HOME", folder.toString()),
                "",
                words.split(" ", -1));
    }
}
