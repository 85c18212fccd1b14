package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.proto.admin.v1.StoredSnapshot;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code snapshot create}, {@code ls} and {@code rm} make of the nodes' answers. */
class SnapshotCommandsTest {
    private final FakeSnapshotCluster cluster = new FakeSnapshotCluster();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Run kvctl(String words) {
        return Run.of(folder, Map.of("KVCTL_ENDPOINTS", cluster.endpoint()), "", words.split(" "));
    }

    private Run create(String options, int exitCode) {
        Run run = kvctl(("snapshot create friday --pause 1ms " + options).strip());
        assertThat(run.exitCode()).as("%s", run).isEqualTo(exitCode);
        return run;
    }

    /** Of each node's part. */
    private List<String> states() {
        return cluster.nodes.stream()
                .map(node -> node.parts.get("friday"))
                .map(part -> part == null ? "none" : part.getFinished() ? "finished" : "unfinished")
                .toList();
    }

    @Test
    void printsEachPartAndRefusesTheSameNameAgain() {
        assertThat(create("--metrics-file q.prom", 0).out()).isEqualTo("""
                NODE  HOST       FOLDER                     SIZE
                n1    127.0.0.1  /data/n1/snapshots/friday  3.0 MiB
                n2    127.0.0.1  /data/n2/snapshots/friday  3.0 MiB
                n3    127.0.0.1  /data/n3/snapshots/friday  3.0 MiB
                """);
        assertThat(folder.resolve("q.prom"))
                .content()
                .endsWith("quorate_snapshot_last_success_seconds{cluster_id=\"" + FakeSnapshotCluster.ID
                        + "\"} 1700000000\n");

        assertThat(create("", 6).err()).contains("friday exists, and is complete", "kvctl snapshot rm friday");
        assertThat(cluster.node(1).begunIds).hasSize(1);
    }

    @Test
    void refusesANameThatLeadsOutOfTheFolder() {
        assertThat(kvctl("snapshot create ../lmdb").exitCode()).isEqualTo(2);
        assertThat(kvctl("snapshot rm ../lmdb").exitCode()).isEqualTo(2);
    }

    @Test
    void keepsTheOtherPartsAliveWhileASlowNodeCopies() {
        cluster.node(2).busyAwaits = 4;
        create("", 0);
        assertThat(cluster.nodes).allMatch(node -> node.awaits.get() == 5);
    }

    @Test
    void tooFewPartsAreRemovedUnlessTheOperatorAcceptsThem() throws InterruptedException {
        cluster.node(1).stop();
        cluster.node(3).failsToCopy = true;
        assertThat(create("--metrics-file q.prom", 5).err())
                .contains("writes to carts", "--unsafe")
                .containsPattern("n1: .*connect")
                .containsPattern("n3: .*its disk is full");
        assertThat(states()).containsOnly("none");
        assertThat(folder.resolve("q.prom")).doesNotExist();

        assertThat(create("--unsafe", 0).err()).contains("may lack acknowledged writes to carts");
        assertThat(states()).containsExactly("none", "finished", "none");
    }

    @Test
    void failsWithoutAnyPartEvenIfUnsafe() {
        cluster.nodes.forEach(node -> node.failsToCopy = true);
        assertThat(create("--unsafe", 5).err()).contains("no node has given a part", "its disk is full");
    }

    @Test
    void triesAgainWithANewIdUntilTheRingsAgree() {
        cluster.node(2).ring = attempt -> attempt < 3 ? 4 : 5;
        create("", 0);
        assertThat(cluster.node(1).begunIds).hasSize(3).doesNotHaveDuplicates();
        assertThat(states()).containsOnly("finished");
    }

    @Test
    void leavesOutANodeThatStaysBehind() {
        cluster.node(2).ring = attempt -> 4;
        assertThat(create("", 0).err()).contains("n2 has no part: it stays at ring 4");
        assertThat(states()).containsExactly("finished", "none", "finished");
    }

    @Test
    @Tag("full")
    void givesUpOnARingThatKeepsChangingAndBlamesNoNode() {
        cluster.nodes.forEach(node -> node.ring = attempt -> 2 * attempt);
        cluster.node(2).ring = attempt -> 2 * attempt - 1;
        assertThat(create("", 5).err()).contains("each of 8 attempts");
        assertThat(cluster.node(1).begunIds).hasSize(8);
        assertThat(states()).containsOnly("none");
    }

    @Test
    void doesNotWaitForMoves() {
        moveForEver();

        assertThat(create("--wait 1ms", 0).err()).doesNotContain("waiting");
        assertThat(states()).containsOnly("finished");
    }

    @Test
    void waitsForMovesIfTheRingKeepsChangingOrPartsAreTooFew() {
        moveForEver();
        cluster.nodes.forEach(node -> node.ring = attempt -> 2 * attempt);
        cluster.node(2).ring = attempt -> 2 * attempt - 1;
        assertThat(create("--wait 1ms", 8).err()).contains("7 moves are left");
        assertThat(cluster.node(1).begunIds).hasSize(6);

        cluster.node(2).failsToCopy = true;
        cluster.node(3).failsToCopy = true;
        assertThat(create("--wait 1ms", 8).err()).contains("7 moves are left");
        assertThat(cluster.node(1).begunIds).hasSize(7);
    }

    @Test
    void acceptsTooFewPartsOnlyAfterItHasWaitedForTheMoves() {
        moveForEver();
        cluster.node(2).failsToCopy = true;
        cluster.node(3).failsToCopy = true;

        assertThat(create("--unsafe --wait 1ms", 0).err())
                .contains(
                        "too few parts count while slots move, without n2, n3",
                        "waiting for up to",
                        "may lack acknowledged writes");
        assertThat(states()).containsExactly("finished", "none", "none");
    }

    private void moveForEver() {
        cluster.level = 12;
        cluster.moves.clear();
        cluster.moves.add(7);
    }

    @Test
    void takesNoPartWhileSlotsMoveAtTheFormerLevel() {
        cluster.moves.clear();
        cluster.moves.add(7);
        assertThat(create("--wait 1ms", 8).err()).contains("slots move", "7 moves are left", "--wait");
        assertThat(cluster.node(1).begunIds).isEmpty();

        cluster.moves.addAll(List.of(7, 0));
        assertThat(create("", 0).err()).contains("waiting for up to 10m");
        assertThat(cluster.node(1).begunIds).hasSize(1);
    }

    @Test
    void aNodeThatHasGotTheNameMeanwhileIsNotMerelyMissing() {
        FakeSnapshotCluster.Node node = cluster.node(3);
        node.beforeBegin = () -> node.parts.put(
                "friday",
                StoredSnapshot.newBuilder().setName("friday").setFinished(true).build());
        assertThat(create("", 6).err()).contains("n3 has another snapshot of the name friday");
        assertThat(states()).containsExactly("none", "none", "finished");
    }

    @Test
    void repeatsAFinishThatFails() {
        cluster.node(2).failingFinishes = 2;
        create("", 0);
        assertThat(states()).containsOnly("finished");
    }

    @Test
    void theSameCommandCompletesWhatANodeDidNotFinish() {
        cluster.node(2).failingFinishes = 3;
        assertThat(create("--metrics-file q.prom", 9).err())
                .contains("is incomplete. The lists on n1, n3 name parts", "it cannot write the list");
        assertThat(folder.resolve("q.prom")).doesNotExist();
        assertThat(kvctl("snapshot ls").out()).containsPattern("n2 +unfinished");

        assertThat(create("", 0).err()).contains("completing snapshot friday");
        assertThat(states()).containsOnly("finished");
        assertThat(cluster.node(2).begunIds).hasSize(1);
    }

    @Test
    void aSnapshotThatHasLostAPartIsNotCalledComplete() {
        create("", 0);
        cluster.node(2).parts.clear();
        assertThat(create("", 6).err()).contains("n2: its part is gone").doesNotContain("is complete");
    }

    @Test
    void anInterruptRemovesTheUnfinishedParts() throws InterruptedException {
        cluster.node(2).busyAwaits = Integer.MAX_VALUE;
        AtomicInteger exitCode = new AtomicInteger();
        Thread command =
                new Thread(() -> exitCode.set(kvctl("snapshot create friday").exitCode()));
        command.start();
        await().until(() -> cluster.node(2).awaits.get() > 0);
        command.interrupt();
        command.join();
        assertThat(exitCode).hasValue(130);
        assertThat(states()).containsOnly("none");
    }

    @Test
    void listsWhatEachNodeHoldsOrLacks() throws InterruptedException {
        cluster.node(2).failsToCopy = true;
        assertThat(kvctl("snapshot create monday").exitCode()).isZero();
        cluster.node(2).failsToCopy = false;
        create("", 0);
        cluster.node(2).parts.clear();
        cluster.node(3).stop();

        Run listed = kvctl("snapshot ls");
        assertThat(listed.exitCode()).isEqualTo(9);
        assertThat(listed.out().replaceAll("[0-9a-f]{16}", "ID").replaceAll(" +", " "))
                .isEqualTo("""
                NAME ID NODE STATE TIME FOLDER SIZE OWN
                friday ID n1 finished 2023-11-14T22:13:20Z /data/n1/snapshots/friday 3.0 MiB 1.0 MiB
                friday ID n2 missing - - - -
                friday ID n3 unknown - - - -
                monday ID n1 finished 2023-11-14T22:13:20Z /data/n1/snapshots/monday 3.0 MiB 1.0 MiB
                monday - n2 none - - - -
                monday ID n3 unknown - - - -
                """);
        assertThat(listed.err()).contains("would free 2.0 MiB on n1, 0 B on n2", "the parts of n3 are unknown");
        assertThat(kvctl("snapshot ls -o json").out())
                .contains("\"node\":\"n2\",\"state\":\"missing\"", "{\"node\":\"n1\",\"ownBytes\":2097152}");
    }

    @Test
    void removesAfterAYesAndNamesTheNodesThatItDidNotReach() throws InterruptedException {
        assertThat(kvctl("snapshot rm friday").exitCode()).isEqualTo(4);
        create("", 0);
        Run declined = Run.of(folder, Map.of(), "n\n", true, "snapshot", "rm", "friday", "-e", cluster.endpoint());
        assertThat(declined.err()).contains("is deleted on n1, n2, n3", "not confirmed");
        assertThat(states()).containsOnly("finished");

        cluster.node(3).stop();
        Run removed = kvctl("snapshot rm friday");
        assertThat(removed.exitCode()).isEqualTo(9);
        assertThat(removed.out()).isEqualTo("removed snapshot friday from n1, n2\n");
        assertThat(removed.err()).contains("may still have a part of friday:\n  n3: ");
        assertThat(states()).containsExactly("none", "none", "finished");
    }
}
