package dev.quorate.cli.snapshot;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.AwaitSnapshotRequest;
import dev.quorate.proto.admin.v1.AwaitSnapshotResponse;
import dev.quorate.proto.admin.v1.BeginSnapshotRequest;
import dev.quorate.proto.admin.v1.FinishSnapshotRequest;
import dev.quorate.proto.admin.v1.FinishSnapshotResponse;
import dev.quorate.proto.admin.v1.HoldSnapshotRequest;
import dev.quorate.proto.admin.v1.PartReport;
import dev.quorate.proto.admin.v1.RemoveSnapshotRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The parts with one id, from their beginning to the nodes' verdict. */
final class SnapshotAttempt {
    private static final int MOST_FINISHES = 3;
    private static final Duration BETWEEN_LINES = Duration.ofSeconds(5);

    private final SnapshotNodes nodes;
    private final String name;
    private final String id;
    private final Duration pause;
    private final Consumer<String> progress;
    private final SortedMap<String, PartReport> reports = SnapshotNames.byNode();
    private final SortedMap<String, String> absent = SnapshotNames.byNode();

    /** The nodes that may hold a part which will never be finished. */
    private final Set<String> toDiscard = new TreeSet<>(SnapshotNames.BY_NUMBER);

    private long shownNanos = System.nanoTime();

    SnapshotAttempt(SnapshotNodes nodes, String name, String id, Duration pause, Consumer<String> progress) {
        this.nodes = nodes;
        this.name = name;
        this.id = id;
        this.pause = pause;
        this.progress = progress;
    }

    /** Of the parts that count. */
    SortedMap<String, PartReport> reports() {
        return reports;
    }

    /** Why each other member has no part. */
    SortedMap<String, String> absent() {
        return absent;
    }

    void leaveOut(String node, String cause) {
        reports.remove(node);
        absent.put(node, cause);
    }

    /**
     * Returns when each member has taken its part, or has failed.
     *
     * @param hold for so long transactions wait for the cut of all parts
     * @return false if that was too short, so that the parts do not count
     */
    boolean take(Collection<String> members, boolean forUpload, Duration hold) throws InterruptedException {
        Set<String> flushed =
                step(members, HoldSnapshotRequest.Step.STEP_FLUSH, hold).keySet();
        // No part is cut before all nodes hold, and no node is released before all parts are cut (transactions.md M12).
        Set<String> holding =
                step(flushed, HoldSnapshotRequest.Step.STEP_HOLD, hold).keySet();
        Set<String> begun;
        SortedMap<String, Boolean> kept;
        try {
            begun = awaitCuts(begin(holding, forUpload), hold);
        } finally {
            kept = step(holding, HoldSnapshotRequest.Step.STEP_RELEASE, hold);
        }
        kept.keySet().retainAll(begun);
        if (kept.containsValue(false)) {
            return false;
        }
        await(kept.keySet());
        return true;
    }

    /** Leaves out the nodes that fail. */
    private SortedMap<String, Boolean> step(Collection<String> members, HoldSnapshotRequest.Step step, Duration hold)
            throws InterruptedException {
        HoldSnapshotRequest request = HoldSnapshotRequest.newBuilder()
                .setId(id)
                .setStep(step)
                .setHoldMillis((int) hold.toMillis())
                .build();
        SnapshotNodes.Answers<Boolean> answers = nodes.ask(
                members,
                step == HoldSnapshotRequest.Step.STEP_FLUSH ? "flush" : "answer",
                stub -> stub.holdSnapshot(request).getDone());
        answers.problems().forEach(this::leaveOut);
        return answers.given();
    }

    /** Returns the nodes whose parts are cut. It waits beyond the hold, since that lapses harmlessly in a cluster without transactions. */
    private Set<String> awaitCuts(Set<String> begun, Duration hold) throws InterruptedException {
        SortedMap<String, Boolean> cut = step(begun, HoldSnapshotRequest.Step.STEP_AWAIT_CUT, hold);
        while (cut.containsValue(false)) {
            List<String> busy =
                    cut.keySet().stream().filter(Predicate.not(cut::get)).toList();
            showIfDue("waiting for the memory tables of " + String.join(", ", busy) + " to reach the disk");
            cut = step(cut.keySet(), HoldSnapshotRequest.Step.STEP_AWAIT_CUT, hold);
        }
        return cut.keySet();
    }

    /** Returns the nodes that have begun. */
    private Set<String> begin(Collection<String> members, boolean forUpload) throws InterruptedException {
        toDiscard.addAll(members);
        BeginSnapshotRequest begin = BeginSnapshotRequest.newBuilder()
                .setName(name)
                .setId(id)
                .setForUpload(forUpload)
                .build();
        SnapshotNodes.Answers<?> begun = nodes.ask(members, "begin", stub -> stub.beginSnapshot(begin));
        begun.problems().forEach(this::leaveOut);
        // Another command may have finished a snapshot of this name since the members listed theirs.
        SnapshotNodes.named(name, nodes.list(begun.problems().keySet())).forEach((node, part) -> {
            if (part.getFinished()) {
                throw exists(name, node + " has another snapshot of the name " + name);
            }
        });
        return begun.given().keySet();
    }

    static CommandFailure exists(String name, String finding) {
        return CommandFailure.precondition(
                finding + "; no snapshot was taken", "choose another name, or first run: kvctl snapshot rm " + name);
    }

    /** Each round also asks the nodes that are done, which would otherwise discard their parts while a slow node copies. */
    private void await(Set<String> begun) throws InterruptedException {
        AwaitSnapshotRequest await = AwaitSnapshotRequest.newBuilder().setId(id).build();
        for (Set<String> asked = begun; !reports.keySet().containsAll(asked); ) {
            SnapshotNodes.Answers<AwaitSnapshotResponse> answers =
                    nodes.ask(asked, "answer", stub -> stub.awaitSnapshot(await));
            answers.problems().forEach(this::leaveOut);
            List<String> busy = new ArrayList<>();
            answers.given().forEach((node, answer) -> {
                if (answer.hasReport()) {
                    reports.put(node, answer.getReport());
                } else {
                    busy.add(node + " " + words(answer));
                }
            });
            asked = answers.given().keySet();
            if (!busy.isEmpty()) {
                showIfDue(reports.size() + " of " + asked.size() + " parts are taken; " + String.join(", ", busy));
            }
        }
    }

    private void showIfDue(String line) {
        if (System.nanoTime() - shownNanos >= BETWEEN_LINES.toNanos()) {
            progress.accept(line);
            shownNanos = System.nanoTime();
        }
    }

    private static String words(AwaitSnapshotResponse answer) {
        return answer.getTotalEntries() == 0
                ? "flushes its memory tables"
                : "has copied " + 100 * answer.getCopiedEntries() / answer.getTotalEntries() + " % of its tables";
    }

    /** Has the nodes judge the parts that count, and finish them if they form a snapshot. */
    SnapshotNodes.Answers<FinishSnapshotResponse> finish(boolean unsafe) throws InterruptedException {
        FinishSnapshotRequest request = FinishSnapshotRequest.newBuilder()
                .setName(name)
                .setId(id)
                .addAllReports(reports.values())
                .setUnsafe(unsafe)
                .build();
        // Once one node may have written its list, the others keep their parts, so that a later command can finish
        // them.
        toDiscard.removeAll(reports.keySet());
        SnapshotNodes.Answers<FinishSnapshotResponse> answers = finish(request, reports.keySet());
        if (isRejection(answers)) {
            toDiscard.addAll(reports.keySet());
        }
        return answers;
    }

    /** Repeats the call at the nodes where it fails, since the lists of the others name their parts. */
    SnapshotNodes.Answers<FinishSnapshotResponse> finish(FinishSnapshotRequest request, Collection<String> members)
            throws InterruptedException {
        SortedMap<String, FinishSnapshotResponse> given = SnapshotNames.byNode();
        Collection<String> left = members;
        for (int call = 1; ; call++) {
            SnapshotNodes.Answers<FinishSnapshotResponse> answers =
                    nodes.ask(left, "finish", stub -> stub.finishSnapshot(request));
            given.putAll(answers.given());
            if (answers.problems().isEmpty() || isRejection(answers) || call == MOST_FINISHES) {
                return new SnapshotNodes.Answers<>(given, answers.problems());
            }
            left = answers.problems().keySet();
            Thread.sleep(pause.toMillis());
        }
    }

    /** All nodes come to the same verdict, so one answer tells it. */
    static boolean isRejection(SnapshotNodes.Answers<FinishSnapshotResponse> answers) {
        return !answers.given().isEmpty()
                && answers.given().values().stream().noneMatch(FinishSnapshotResponse::hasFinished);
    }

    /** Call at the end, also after a failure or an interrupt. */
    void discardUnfinished() throws InterruptedException {
        RemoveSnapshotRequest remove = RemoveSnapshotRequest.newBuilder()
                .setName(name)
                .setUnfinishedId(id)
                .build();
        nodes
                .ask(toDiscard, "delete an unfinished part", stub -> stub.removeSnapshot(remove))
                .problems()
                .keySet()
                .stream()
                .filter(node -> !absent.containsKey(node))
                .forEach(node -> progress.accept(
                        "warning: " + node + " may keep an unfinished part, which it deletes within ten minutes"));
    }
}
