package dev.quorate.benchmarks.scaling;

import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.proto.admin.v1.PauseTransfersRequest;
import dev.quorate.proto.admin.v1.ResumeTransfersRequest;
import dev.quorate.proto.admin.v1.StagedChange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Lets nodes join and leave a local cluster, and times the transfers. */
final class JoinTrial {
    private static final long POLL_MILLIS = 250;

    /**
     * The transfers of one plan.
     *
     * @param mostOfANode slots that the busiest node sends or receives
     * @param seconds from the commit until the last slot has its new owner
     */
    record Moved(int moves, int mostOfANode, double seconds) {
        double millisPerSlot() {
            return seconds * 1e3 / Math.max(1, mostOfANode);
        }
    }

    private final RunningCluster running;
    private final AdminConnection admin;
    private final String heap;
    private final Duration patience;
    private int lastNumber;

    JoinTrial(RunningCluster running, AdminConnection admin, String heap, Duration patience) {
        this.running = running;
        this.admin = admin;
        this.heap = heap;
        this.patience = patience;
        this.lastNumber = running.nodes().size();
    }

    /** Starts nodes, which stage their joining. One after the other, so that each gets the id of its folder. */
    List<ClusterFile.Node> start(int count) throws IOException, InterruptedException {
        List<ClusterFile.Node> added = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ClusterFile.Node node = running.cluster().prepare(++lastNumber, heap, "rack1", "1");
            running.cluster().start(List.of(node), patience);
            added.add(running.cluster().file().node(node.id()).orElseThrow());
        }
        await(
                "the new nodes are not reachable",
                () -> ClusterChanges.members(admin).stream()
                                .filter(member -> member.getReachable())
                                .count()
                        == running.nodes().size());
        return added;
    }

    void stageLeave(List<ClusterFile.Node> nodes) {
        for (ClusterFile.Node node : nodes) {
            StagedChange.Builder change = StagedChange.newBuilder().setNode(node.id());
            ClusterChanges.stage(
                    admin,
                    change.setLeave(StagedChange.Leave.getDefaultInstance()).build());
        }
    }

    void stageWeight(ClusterFile.Node node, double weight) {
        StagedChange.Builder change = StagedChange.newBuilder().setNode(node.id());
        ClusterChanges.stage(
                admin,
                change.setWeight(StagedChange.Weight.newBuilder().setWeight(weight))
                        .build());
    }

    /** Commits what is staged. */
    GetPlanResponse commit() {
        return ClusterChanges.commitCurrent(admin, ClusterChanges.plan(admin, ""))
                .plan();
    }

    int movesLeft() {
        return ClusterChanges.cluster(admin).getMoves();
    }

    void pause() {
        admin.change(stubs -> stubs.cluster().pauseTransfers(PauseTransfersRequest.getDefaultInstance()));
    }

    void resume() {
        admin.change(stubs -> stubs.cluster().resumeTransfers(ResumeTransfersRequest.getDefaultInstance()));
    }

    /** Fails if a change has taken longer than the user allows. */
    void requirePatience(double seconds, String state) {
        if (seconds > patience.toSeconds()) {
            throw tooLate(state);
        }
    }

    /** Commits what is staged, and waits until all slots have moved. */
    Moved move() throws InterruptedException {
        GetPlanResponse plan = commit();
        long beganNanos = System.nanoTime();
        await("slots still move", () -> movesLeft() == 0);
        int most = plan.getNodesList().stream()
                .mapToInt(node -> Math.max(node.getSlotsIn(), node.getSlotsOut()))
                .max()
                .orElse(0);
        return new Moved(plan.getMovesCount(), most, (System.nanoTime() - beganNanos) / 1e9);
    }

    /** Waits until the old copies are deleted, so that this work is no part of the next measurement. */
    void awaitPurge() throws InterruptedException {
        await("old copies are left", () -> running.metrics().sum("transfer_leftover_slots") == 0);
    }

    /** Stops nodes that have given their slots away, once they have left. */
    void discard(List<ClusterFile.Node> nodes) throws IOException, InterruptedException {
        await(
                "nodes have not left",
                () -> ClusterChanges.members(admin).size() == running.nodes().size() - nodes.size());
        for (ClusterFile.Node node : nodes) {
            running.cluster().discard(node);
        }
    }

    void await(String otherwise, BooleanSupplier done) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + patience.toNanos();
        while (!done.getAsBoolean()) {
            if (System.nanoTime() > giveUpAtNanos) {
                throw tooLate(otherwise);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private CommandFailure tooLate(String state) {
        return new CommandFailure(
                ExitCode.DEADLINE, state + " after " + patience.toSeconds() + " s", "allow more time with --patience");
    }
}
