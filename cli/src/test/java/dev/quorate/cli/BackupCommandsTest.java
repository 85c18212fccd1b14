package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.BucketSettings;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.Link;
import dev.quorate.proto.admin.v1.LinkState;
import dev.quorate.proto.admin.v1.ListLinksResponse;
import dev.quorate.proto.admin.v1.TokenHash;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.testing.FreePorts;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupCommandsTest {
    private static final int KEYS = 100;
    /** Gives each scan four pages. Tests that do not depend on pages get one, which saves most of their calls. */
    private static final int PAGE_KEYS = 30;

    @TempDir
    Path folder;

    private final Instant expiry = Instant.now().plusSeconds(3600);
    private FakeBuckets source;
    private FakeBuckets target;
    private Path backup;

    @BeforeEach
    void start() throws IOException {
        source = new FakeBuckets();
        target = new FakeBuckets();
        source.pageKeys = Integer.MAX_VALUE;
        target.pageKeys = PAGE_KEYS;
        backup = folder.resolve("backup");
        source.add("carts");
        for (int i = 0; i < KEYS; i++) {
            source.store("carts", "k" + i, "v" + i);
        }
        source.store("carts", "k0", "sibling", expiry);
        source.store("default", "k0", "");
    }

    @AfterEach
    void stop() {
        source.close();
        target.close();
    }

    @Test
    void restoreBringsBackSiblingsExpiryAndSettings() throws IOException {
        source.pageKeys = PAGE_KEYS;
        on(source, "bucket", "set", "carts", "--ttl", "1d", "--blind-writes", "reject");
        source.store("carts", "ended", "v", Instant.now().minusSeconds(1));
        Run created = create("--metrics-file", "backup.prom");
        assertThat(created.out()).startsWith("102 keys in 2 buckets");
        assertThat(folder.resolve("backup.prom"))
                .content()
                .containsPattern("(?m)^quorate_backup_last_success_seconds\\{.*} \\d{10}$");
        assertThat(files()).allMatch(file -> file.toString().matches(".*(backup.json|\\.zst)"));
        for (Path file : files()) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
        assertThat(on(target, "backup", "verify", "backup").out()).contains("intact: 102 keys");

        Run restored = restore();
        assertThat(restored.out()).isEqualTo("101 keys written to carts, default, 1 expired\n");
        assertRestored("carts");
        assertThat(target.values("default", "k0")).containsExactly("");
        assertThat(target.siblings("carts", ByteString.copyFromUtf8("k0"))
                        .get(1)
                        .getExpireTime()
                        .getSeconds())
                .isEqualTo(expiry.getEpochSecond());
        assertThat(target.buckets.get("carts").getSettings())
                .isEqualTo(source.buckets.get("carts").getSettings());
        // The default expiry would have ended the values that have none.
        assertThat(target.requests
                        .subList(
                                0,
                                target.requests.lastIndexOf(
                                        target.received(PutRequest.class).get(0)))
                        .toString())
                .doesNotContain("86400");
    }

    @Test
    void restoreThroughAForwardedClientPortAsksForTheAdminAddresses() throws IOException {
        create();
        target.adminAddress = "127.0.0.1:" + FreePorts.next();

        assertThat(restore().err())
                .contains(target.adminAddress, "admin addresses must be reachable")
                .doesNotContain("dev up");
    }

    @Test
    void bucketWithKeysIsRefusedAndAnotherNameWorks() {
        source.pageKeys = PAGE_KEYS;
        create();
        Run refused = on(source, "backup", "restore", "backup", "--bucket", "carts");
        assertThat(refused.exitCode()).isEqualTo(6);
        assertThat(refused.err()).contains("carts has 100 keys", "--as");
        assertThat(source.received(PutRequest.class)).isEmpty();

        assertThat(restore("--bucket", "carts", "--as", "friday").out()).isEqualTo("100 keys written to friday\n");
        assertRestored("friday");
        assertThat(target.values("default", "k0")).isEmpty();
        assertThat(restore("--bucket", "carts", "--as", "friday").exitCode()).isEqualTo(6);
        assertThat(restore("--bucket", "cart").err()).contains("no bucket cart, only carts, default");
    }

    @Test
    @Tag("full")
    void interruptedBackupContinuesAndHasEachKeyOnce() {
        source.pageKeys = PAGE_KEYS;
        source.pagesLeft = 30;
        Run broken = create("--parallel", "1", "--part-bytes", "1", "--retries", "0", "--metrics-file", "backup.prom");
        assertThat(broken.exitCode()).isEqualTo(5);
        assertThat(broken.err()).contains("the same command continues");
        assertThat(folder.resolve("backup.prom")).doesNotExist();
        assertThat(restore().err()).contains("is unfinished");
        assertThat(on(target, "backup", "create", "backup").err()).contains("unfinished backup of cluster");

        source.requests.clear();
        Run continued = create();
        assertThat(continued.err()).contains("continuing the backup");
        assertThat(continued.out()).startsWith("101 keys");
        assertThat(source.requests).hasSize(16 * 4 - 30);
        assertThat(restore().exitCode()).isZero();
        assertRestored("carts");
        assertThat(create().err()).contains("holds a finished backup");
    }

    @Test
    @Tag("full")
    void failedPageIsAskedForAgain() {
        source.pageKeys = PAGE_KEYS;
        source.pagesLeft = 5;
        assertThat(create("--parallel", "1").out()).startsWith("101 keys");
    }

    @Test
    @Tag("full")
    void interruptedRestoreContinues() {
        create();
        target.putsLeft.set(50);
        assertThat(restore("--parallel", "1", "--retries", "0").err()).contains("the same command continues");
        target.putsLeft.set(Integer.MAX_VALUE);

        Map<String, String> otherMachine = Map.of("KVCTL_ENDPOINTS", target.endpoint());
        assertThat(Run.of(folder, otherMachine, "", "backup", "restore", "backup")
                        .err())
                .contains("--resume");
        Run continued = restore();
        assertThat(continued.exitCode()).isZero();
        assertThat(continued.err()).contains("continuing after");
        assertRestored("carts");
        assertThat(restore("--resume").out()).contains("0 keys written", "101 already there");
        assertRestored("carts");
    }

    @Test
    @Tag("full")
    void restoreBeginsAgainIfItsKeysWereDeletedMeanwhile() {
        create();
        target.putsLeft.set(50);
        restore("--parallel", "1", "--retries", "0");
        target.putsLeft.set(Integer.MAX_VALUE);
        target.deleteAllKeys();

        assertThat(restore().exitCode()).isZero();
        assertRestored("carts");
    }

    /** By then the bucket may be in use, and the rest of the restore would bring back keys that were deleted. */
    @Test
    @Tag("full")
    void restoreIsNotContinuedUnaskedAfterADay() throws IOException {
        create();
        target.putsLeft.set(50);
        restore("--parallel", "1", "--retries", "0");
        target.putsLeft.set(Integer.MAX_VALUE);
        try (Stream<Path> journals = Files.list(folder.resolve(".local/state/quorate"))) {
            Files.setLastModifiedTime(
                    journals.findFirst().orElseThrow(),
                    FileTime.from(Instant.now().minus(Duration.ofHours(25))));
        }
        target.requests.clear();

        assertThat(restore().err()).contains("nothing was written", "--resume");
        assertThat(target.received(PutRequest.class)).isEmpty();
        assertThat(restore("--resume").exitCode()).isZero();
        assertRestored("carts");
    }

    /** With R=1, a value that only two replicas have could be missed. */
    @Test
    @Tag("full")
    void bucketGetsItsLargeWBeforeItIsFilledAndItsSmallRAfterwards() {
        on(source, "bucket", "set", "carts", "--w", "3", "--r", "1");
        create();
        target.putsLeft.set(50);

        restore("--bucket", "carts", "--parallel", "1", "--retries", "0");
        assertThat(target.buckets.get("carts").getSettings())
                .extracting(BucketSettings::getR, BucketSettings::getW)
                .containsExactly(2, 3);

        target.putsLeft.set(Integer.MAX_VALUE);
        restore("--bucket", "carts");
        assertThat(target.buckets.get("carts").getSettings())
                .extracting(BucketSettings::getR, BucketSettings::getW)
                .containsExactly(1, 3);
    }

    @Test
    void backupThatAnAdminBeganIsNotFinishedWithoutUsersAndSettings() {
        source.pagesLeft = 5;
        create("--parallel", "1", "--retries", "0");
        source.denies = true;

        assertThat(create("--retries", "0").err()).contains("cannot read users and settings", "unfinished");
        assertThat(backup.resolve("backup.json")).doesNotExist();
    }

    @Test
    void backupIsNotContinuedWithAnotherBucketOfTheSameName() {
        source.pagesLeft = 5;
        create("--parallel", "1", "--retries", "0");
        source.buckets.remove("carts");
        source.add("carts");

        assertThat(create().err()).contains("carts was dropped and created again");
    }

    @Test
    void damageIsFoundBeforeAnythingIsWritten() throws IOException {
        create();
        Path part = files().get(files().size() - 1);
        byte[] intact = Files.readAllBytes(part);
        byte[] flipped = intact.clone();
        flipped[flipped.length / 2] ^= 1;
        Files.write(part, flipped);
        assertRefused(part + " is damaged");
        Files.write(part, Arrays.copyOf(intact, intact.length - 1));
        assertRefused("bytes instead of " + intact.length);
        Files.delete(part);
        assertRefused(part + " does not exist");
        Files.writeString(
                backup.resolve("backup.json"),
                Files.readString(backup.resolve("backup.json")).replace("carts", "darts"));
        assertRefused("backup.json is damaged");
    }

    @Test
    void clusterThatCannotTakeTheValuesIsRefused() {
        create();
        target.maxRecordBytes = 8;
        assertThat(restore().err()).contains("9 bytes, and this cluster takes at most 8");
        target.maxRecordBytes = 1 << 20;
        on(target, "bucket", "create", "carts", "--longest-life", "1d");
        assertThat(restore().err()).contains("at most 86400 s", "does not expire");
        assertThat(target.received(PutRequest.class)).isEmpty();
    }

    @Test
    void usersAreAddedButNoneIsReplacedAndAClosedClusterStaysClosed() {
        for (String name : List.of("anonymous", "ops", "shop")) {
            source.users.put(
                    name,
                    User.newBuilder()
                            .setName(name)
                            .addTokens(TokenHash.newBuilder().setSha256(ByteString.copyFrom(new byte[32])))
                            .build());
        }
        User ops = User.newBuilder().setName("ops").setAdmin(true).build();
        target.users.put("ops", ops);
        create();
        Run restored = restore();
        assertThat(restored.out()).contains("1 user added");
        assertThat(restored.err()).contains("the tokens of shop are those of the backup");
        assertThat(target.users).isEqualTo(Map.of("ops", ops, "shop", source.users.get("shop")));
    }

    @Test
    @Tag("full")
    void theRunThatRemovesStraySiblingsBringsNoRemovedUserBack() {
        source.users.put("contractor", User.newBuilder().setName("contractor").build());
        source.deleteAllKeys();
        source.store("carts", "k", "v");
        create();
        var lost = FakeNode.refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered");
        target.refusals.put("k", lost);
        target.afterPut = () -> {
            if (!target.values("carts", "k").isEmpty()) {
                target.unreadable.put("k", lost);
            }
        };
        assertThat(on(target, "backup", "restore", "backup").err()).contains("--resume --all-owners");
        target.afterPut = () -> {};
        target.unreadable.clear();
        assertThat(target.users.remove("contractor")).isNotNull();

        Run again = on(target, "backup", "restore", "backup", "--resume", "--all-owners");

        assertThat(again.exitCode()).isZero();
        assertThat(target.users).isEmpty();
        assertThat(again.err()).contains("the user contractor was removed");
    }

    @Test
    void aRemovedUserReturnsToItsOwnClusterOnlyByChoice() {
        source.users.put("contractor", User.newBuilder().setName("contractor").build());
        create();
        source.users.clear();
        source.deleteAllKeys();

        Run restored = on(source, "backup", "restore", "backup");

        assertThat(restored.exitCode()).isZero();
        assertThat(restored.err()).contains("the user contractor was removed since the backup", "--only-users");
        assertThat(source.users).isEmpty();
        assertThat(on(source, "backup", "restore", "backup", "--only-users").out())
                .isEqualTo("1 user added\n");
        source.users.clear();
        assertThat(on(source, "backup", "restore", "backup", "--resume", "--users")
                        .out())
                .contains("1 user added");
    }

    @Test
    void localKeysGoIntoABucketThatLinksCarryOnlyByChoice() {
        on(source, "bucket", "set", "carts", "--local");
        create();
        target.add("carts");

        assertThat(restore().err()).contains("carts is local in the backup", "nothing was written");
        assertThat(target.requests).isEmpty();
        assertThat(restore("--keep-settings").exitCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "2, 2, --retries=0, UNSPECIFIED",
        "1, 2, --retries=0, QUORUM",
        "2, 1, --retries=0, ALL",
        "2, 1, --allow-missing-nodes, UNSPECIFIED"
    })
    @Tag("full")
    void aBackupReadsEnoughOwnersToFindEveryWrite(String r, String w, String option, String consistency) {
        on(source, "bucket", "set", "carts", "--r", r, "--w", w);

        assertThat(create(option).exitCode()).isZero();

        assertThat(source.received(ScanRequest.class))
                .map(scan -> scan.getOptions().getConsistency().name())
                .containsOnly("CONSISTENCY_" + consistency);
    }

    @Test
    void aBucketThatIsDroppedMeanwhileIsNoSuccess() {
        source.beforeScan = () -> source.buckets.remove("carts");

        assertThat(create().exitCode()).isEqualTo(9);
    }

    @Test
    void aBackupOfOnlyTheKeysSucceedsOnlyByChoice() {
        source.denies = true;
        Run created = create();
        assertThat(created.exitCode()).isEqualTo(9);
        assertThat(created.err()).contains("no users", "backup is no admin", "--allow-keys-only");
        assertThat(on(source, "backup", "create", "other", "--allow-keys-only").exitCode())
                .isZero();
        assertThat(restore().err()).contains("only N, R and W");
        assertRestored("carts");
    }

    @Test
    void folderWithOtherFilesIsRefused() throws IOException {
        Files.writeString(Files.createDirectory(backup).resolve("notes.txt"), "mine");
        assertThat(create().err()).contains("is not empty", "notes.txt");
        assertThat(files()).hasSize(1);
    }

    @Test
    void bucketWithAllReplicasOfASingleNodeGetsAllOfTheNewCluster() {
        source.replicas = 1;
        on(source, "bucket", "create", "orders", "--r", "1", "--w", "1");
        create();

        assertThat(restore().err()).contains("orders has N=3, not 1").doesNotContain("warning");
        assertThat(target.buckets.get("orders").getSettings())
                .extracting(BucketSettings::getR, BucketSettings::getW)
                .containsExactly(2, 2);
    }

    @Test
    void smallNThatWasChosenStaysAndIsNamed() {
        assertThat(on(source, "bucket", "create", "cache", "--n", "1").err()).contains("warning: cache has N=1");
        create("--bucket", "cache");

        assertThat(restore().err()).contains("warning: cache has N=1", "kvctl bucket set cache --n 3");
        assertThat(target.buckets.get("cache").getN()).isOne();
    }

    @Test
    @Tag("full")
    void bucketThatCannotBeReadCanBeLeftOut() {
        on(source, "bucket", "create", "cache", "--n", "1", "--r", "1");
        source.unavailableBucket = "cache";
        assertThat(on(source, "backup", "create", "whole", "--retries", "0").err())
                .contains("add --exclude cache");
        assertThat(create("--exclude", "cash").err()).contains("no bucket cash");

        assertThat(create("--exclude", "cache").out()).contains("101 keys in 2 buckets", "without cache");
        assertThat(restore().err()).contains("the backup was made without cache");
        assertRestored("carts");
        assertThat(target.buckets).doesNotContainKey("cache");
    }

    @Test
    @Tag("full")
    void interruptedBackupOfSomeBucketsContinuesOnlyWithTheSameOnes() {
        source.pageKeys = PAGE_KEYS;
        source.add("cache");
        // Each scan has four pages, so three scans end before the failure.
        source.pagesLeft = 14;
        create("--bucket", "carts,default", "--parallel", "1", "--part-bytes", "1", "--retries", "0");

        assertThat(create().err()).contains("began with --bucket carts,default");
        source.requests.clear();
        assertThat(create("--exclude", "cache").out()).startsWith("101 keys");
        assertThat(source.requests).hasSize((16 * 2 - 3) * 4);
    }

    @Test
    void restoreCreatesABucketWithItsDictionaryAndLocalFromTheStart() throws IOException {
        Files.writeString(folder.resolve("words"), "a dictionary");
        on(source, "bucket", "create", "eu", "--dictionary", "words", "--local");
        create();

        restore("--bucket", "eu");
        assertThat(target.received(CreateBucketRequest.class))
                .singleElement()
                .matches(request -> request.getBucket().getSettings().getLocal());
        on(target, "bucket", "dictionary", "eu", "--out", "saved");
        assertThat(folder.resolve("saved")).hasContent("a dictionary");
        on(target, "bucket", "set", "eu", "--no-local");
        assertThat(target.buckets.get("eu").getSettings().getLocal()).isFalse();
    }

    @Test
    void restoreWarnsOfABucketThatALinkDoesNotCarry() {
        create();
        target.links = ListLinksResponse.newBuilder()
                .addLinks(Link.newBuilder()
                        .setName("west")
                        .setState(LinkState.LINK_STATE_UP)
                        .addSkippedBuckets(Link.SkippedBucket.newBuilder()
                                .setName("carts")
                                .setReason("west has no such bucket")
                                .setProblem(true)
                                .setCure("create it")))
                .build();

        assertThat(restore().err())
                .contains("warning: the link to west does not carry carts: west has no such bucket. Next: create it");
    }

    private void assertRefused(String cause) {
        for (Run run : List.of(on(target, "backup", "verify", "backup"), restore())) {
            assertThat(run.exitCode()).isEqualTo(1);
            assertThat(run.err()).contains(cause);
        }
        assertThat(target.requests).isEmpty();
    }

    private void assertRestored(String bucket) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(target.values(bucket, "k" + i)).isEqualTo(source.values("carts", "k" + i));
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(backup)) {
            return files.sorted().toList();
        }
    }

    private Run create(String... options) {
        return on(
                source,
                Stream.concat(Stream.of("backup", "create", "backup"), Stream.of(options))
                        .toArray(String[]::new));
    }

    private Run restore(String... options) {
        return on(
                target,
                Stream.concat(Stream.of("backup", "restore", "backup"), Stream.of(options))
                        .toArray(String[]::new));
    }

    private Run on(FakeBuckets cluster, String... arguments) {
        return Run.of(folder, Map.of("KVCTL_ENDPOINTS", cluster.endpoint(), "HOME", folder.toString()), "", arguments);
    }
}
