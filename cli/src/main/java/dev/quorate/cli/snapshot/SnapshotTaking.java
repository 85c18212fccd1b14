package dev.quorate.cli.snapshot;

import dev.quorate.cli.cluster.MoveProgress;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.cli.terminal.Secrets;
import dev.quorate.files.DurationText;
import dev.quorate.proto.admin.v1.FinishSnapshotRequest;
import dev.quorate.proto.admin.v1.FinishSnapshotResponse;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.ListSnapshotsResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.PartReport;
import dev.quorate.proto.admin.v1.SnapshotVerdict;
import dev.quorate.proto.admin.v1.StoredSnapshot;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes a snapshot in as many attempts as the changes of the ring demand, or completes one whose command was interrupted. */
final class SnapshotTaking {
    private static final int MOST_ATTEMPTS = 8;

    /** A node is left out if it lacks a ring that another one had so many attempts ago. */
    private static final int ATTEMPTS_TO_CATCH_UP = 3;

    /** The later attempts wait for the end of the moves, which may be what changes the ring. */
    private static final int MAX_ATTEMPTS_DURING_MOVES = 6;

    private static final int ID_BYTES = 8;

    private static final Duration FIRST_HOLD = Duration.ofSeconds(1);
    private static final Duration MAX_HOLD = Duration.ofSeconds(30);

    /**
     * @param patience for moving slots, over all attempts
     * @param pause before an attempt or a call is repeated
     */
    record Order(String name, boolean unsafe, boolean forUpload, Duration patience, Duration pause) {}

    private final Order order;
    private final AdminConnection admin;
    private final GlobalOptions options;
    private final Consumer<String> progress;
    private final List<Long> newestRings = new ArrayList<>();
    private Duration waited = Duration.ZERO;
    private SnapshotNodes nodes;
    private Duration hold = FIRST_HOLD;
    private boolean holdLapsed;
    private boolean awaitsMoves;

    /** With --unsafe, moves that outlast the wait do not prevent the snapshot. */
    private boolean hasGivenUpWaiting;

    private String causeOfRepetition = "";

    SnapshotTaking(Order order, AdminConnection admin, GlobalOptions options, Consumer<String> progress) {
        this.order = order;
        this.admin = admin;
        this.options = options;
        this.progress = progress;
        this.nodes = new SnapshotNodes(options, ClusterChanges.cluster(admin), progress);
    }

    /** The machine of a node that has a part. */
    String host(String node) {
        return nodes.host(node);
    }

    TakenSnapshot take() throws InterruptedException {
        try {
            SnapshotNodes.Answers<ListSnapshotsResponse> listed = nodes.list(nodes.all());
            if (SnapshotNodes.named(order.name(), listed).values().stream().anyMatch(StoredSnapshot::getFinished)) {
                if (order.forUpload()) {
                    throw SnapshotAttempt.exists(order.name(), "the nodes have a snapshot " + order.name());
                }
                return complete(listed);
            }
            for (int number = 1; number <= MOST_ATTEMPTS; number++) {
                if (number > 1) {
                    progress.accept(causeOfRepetition + ": attempt " + number + " of " + MOST_ATTEMPTS);
                    Thread.sleep(order.pause().toMillis());
                }
                awaitsMoves |= number > MAX_ATTEMPTS_DURING_MOVES;
                TakenSnapshot taken = attempt(awaitNoObstacle());
                if (taken != null) {
                    return taken;
                }
            }
            if (holdLapsed) {
                throw new CommandFailure(
                        ExitCode.UNAVAILABLE,
                        "the nodes did not cut their parts within " + DurationText.rounded(hold)
                                + ", for which transactions wait; no snapshot was taken",
                        "look for a slow disk with 'kvctl cluster status', and run the command again");
            }
            throw new CommandFailure(
                    ExitCode.UNAVAILABLE,
                    "the ring changed during each of " + MOST_ATTEMPTS + " attempts; no snapshot was taken",
                    "run the command again when the changes of nodes, buckets and users have ended");
        } finally {
            nodes.close();
        }
    }

    private GetClusterResponse awaitNoObstacle() throws InterruptedException {
        GetClusterResponse cluster = ClusterChanges.cluster(admin);
        boolean bearsMoves = !cluster.hasGrowth() && cluster.getLevel() >= Levels.SNAPSHOTS_DURING_MOVES;
        if ((bearsMoves && (!awaitsMoves || hasGivenUpWaiting)) || !moves(cluster)) {
            return cluster;
        }
        String obstacle = cluster.hasGrowth() ? "the replicas are being raised" : "slots move";
        progress.accept("no snapshot can be taken while " + obstacle + ": waiting for up to "
                + DurationText.rounded(order.patience()));
        MoveProgress moving = new MoveProgress(options);
        try {
            moving.await(admin, order.patience().minus(waited));
        } catch (CommandFailure failure) {
            // It also waits for nodes that hand over their hints, which are no obstacle here.
            hasGivenUpWaiting = bearsMoves && order.unsafe();
            if (!hasGivenUpWaiting && moves(ClusterChanges.cluster(admin))) {
                throw new CommandFailure(
                        failure.exitCode(),
                        "no snapshot was taken, because " + obstacle + ": " + failure.text(),
                        "allow more time with --wait; 'kvctl cluster transfers' shows what the moves wait for",
                        failure);
            }
        }
        waited = Collections.min(List.of(waited.plus(moving.took()), order.patience()));
        return ClusterChanges.cluster(admin);
    }

    private static boolean moves(GetClusterResponse cluster) {
        return cluster.getMoves() > 0 || cluster.hasGrowth();
    }

    /** Null if another attempt may succeed. */
    private @Nullable TakenSnapshot attempt(GetClusterResponse cluster) throws InterruptedException {
        nodes.close();
        nodes = new SnapshotNodes(options, cluster, progress);
        String id = Secrets.randomHex(new SecureRandom(), ID_BYTES);
        SnapshotAttempt attempt = new SnapshotAttempt(nodes, order.name(), id, order.pause(), progress);
        List<String> owners = new ArrayList<>();
        for (Member member : cluster.getMembersList()) {
            if (ClusterChanges.takesPart(member) && member.getStatus() != MemberStatus.MEMBER_STATUS_JOINING) {
                if (member.getVacant()) {
                    attempt.leaveOut(member.getId(), "the cluster has given up its disk");
                } else {
                    owners.add(member.getId());
                }
            }
        }
        try {
            if (holdLapsed) {
                hold = Collections.min(List.of(hold.multipliedBy(2), MAX_HOLD));
            }
            holdLapsed = !attempt.take(owners, order.forUpload(), hold);
            if (holdLapsed) {
                causeOfRepetition = "transactions went on before all parts were cut";
                return null;
            }
            causeOfRepetition = "the ring has changed meanwhile";
            leaveOutLaggards(attempt);
            if (attempt.reports().isEmpty()) {
                throw new CommandFailure(
                        ExitCode.UNAVAILABLE,
                        "no node has given a part, so no snapshot was taken:" + SnapshotNames.lines(attempt.absent()),
                        "correct that, and run the command again");
            }
            SnapshotNodes.Answers<FinishSnapshotResponse> answers =
                    attempt.finish(order.unsafe() && (hasGivenUpWaiting || !moves(cluster)));
            if (!SnapshotAttempt.isRejection(answers)) {
                return taken(answers, attempt.absent());
            }
            FinishSnapshotResponse verdict = answers.given().values().iterator().next();
            if (verdict.getVerdict() == SnapshotVerdict.SNAPSHOT_VERDICT_TOO_FEW_PARTS && moves(cluster)) {
                // The parts of some owners count only when their moves have ended.
                awaitsMoves = true;
                SortedMap<String, String> lacking = lacking(verdict, attempt.absent());
                causeOfRepetition = "too few parts count while slots move"
                        + (lacking.isEmpty() ? "" : ", without " + String.join(", ", lacking.keySet()));
            } else {
                requireRepeatable(verdict, attempt.absent());
            }
            return null;
        } finally {
            attempt.discardUnfinished();
        }
    }

    private void leaveOutLaggards(SnapshotAttempt attempt) {
        if (newestRings.size() >= ATTEMPTS_TO_CATCH_UP) {
            long due = newestRings.get(newestRings.size() - ATTEMPTS_TO_CATCH_UP);
            new TreeMap<>(attempt.reports()).forEach((node, report) -> {
                if (report.getRingVersion() < due) {
                    attempt.leaveOut(
                            node,
                            "it stays at ring " + ClusterChanges.ring(report.getRingVersion())
                                    + ", and other nodes have reached " + ClusterChanges.ring(due));
                }
            });
        }
        newestRings.add(attempt.reports().values().stream()
                .mapToLong(PartReport::getRingVersion)
                .max()
                .orElse(0));
    }

    private static void requireRepeatable(FinishSnapshotResponse verdict, Map<String, String> absent) {
        switch (verdict.getVerdict()) {
            case SNAPSHOT_VERDICT_RINGS_DIFFER, SNAPSHOT_VERDICT_SLOTS_MOVE -> {}
            case SNAPSHOT_VERDICT_TOO_FEW_PARTS -> {
                SortedMap<String, String> causes = lacking(verdict, absent);
                throw new CommandFailure(
                        ExitCode.UNAVAILABLE,
                        "no snapshot was taken, because it could lack acknowledged writes to "
                                + String.join(", ", verdict.getIncompleteBucketsList()) + " without these nodes:"
                                + SnapshotNames.lines(causes),
                        "run the command again when they are READY, or accept that with --unsafe");
            }
            default ->
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "no snapshot was taken, for a reason that this kvctl does not know (verdict "
                                + verdict.getVerdictValue() + ")",
                        "use the kvctl of the nodes' release");
        }
    }

    /** The nodes whose parts do not count, with the causes. */
    private static SortedMap<String, String> lacking(FinishSnapshotResponse verdict, Map<String, String> absent) {
        SortedMap<String, String> causes = missing(verdict, absent);
        verdict.getRecoveringList().forEach(node -> causes.put(node, "it is recovering some of its slots"));
        return causes;
    }

    private static SortedMap<String, String> missing(FinishSnapshotResponse verdict, Map<String, String> causes) {
        SortedMap<String, String> missing = SnapshotNames.byNode();
        verdict.getMissingList()
                .forEach(
                        node -> missing.put(node, causes.getOrDefault(node, "it gave none when the parts were taken")));
        return missing;
    }

    private TakenSnapshot taken(SnapshotNodes.Answers<FinishSnapshotResponse> answers, Map<String, String> absent) {
        SortedMap<String, StoredSnapshot> parts = SnapshotNames.byNode();
        SortedMap<String, String> failed = new TreeMap<>(answers.problems());
        answers.given().forEach((node, answer) -> {
            if (answer.hasFinished()) {
                parts.put(node, answer.getFinished());
            } else {
                failed.put(node, "it has not accepted the parts: " + answer.getVerdict());
            }
        });
        // The store's marker decides whether the other parts suffice.
        if (order.forUpload() && !parts.isEmpty()) {
            FinishSnapshotResponse verdict =
                    Objects.requireNonNull(answers.given().get(parts.firstKey()));
            failed.putAll(missing(verdict, absent));
            return new TakenSnapshot(parts, failed, verdict);
        }
        if (!failed.isEmpty()) {
            throw incomplete(parts.keySet(), failed);
        }
        FinishSnapshotResponse verdict = answers.given().values().iterator().next();
        return new TakenSnapshot(parts, missing(verdict, absent), verdict);
    }

    private CommandFailure incomplete(Set<String> finished, Map<String, String> failed) {
        return new CommandFailure(
                finished.isEmpty() ? ExitCode.UNAVAILABLE : ExitCode.PARTIAL,
                "snapshot " + order.name() + " is incomplete. "
                        + (finished.isEmpty()
                                ? "No node has confirmed its part:"
                                : "The lists on " + String.join(", ", finished) + " name parts that are not confirmed:")
                        + SnapshotNames.lines(failed),
                "the same command completes it within ten minutes, unless such a node has restarted. Otherwise run"
                        + " 'kvctl snapshot rm " + order.name() + "', and take it again");
    }

    /** For a name of which some node has a finished part. */
    private TakenSnapshot complete(SnapshotNodes.Answers<ListSnapshotsResponse> listed) throws InterruptedException {
        String name = order.name();
        SortedMap<String, StoredSnapshot> parts = SnapshotNodes.named(name, listed);
        SortedMap<String, StoredSnapshot> finished = new TreeMap<>(parts);
        finished.values().removeIf(part -> !part.getFinished());
        FinishSnapshotRequest request = finished.values().iterator().next().getFinishedBy();
        if (request.getId().isEmpty()
                || !finished.values().stream().allMatch(part -> part.getId().equals(request.getId()))) {
            throw SnapshotAttempt.exists(
                    name,
                    "damaged or different snapshots of the name " + name + " are on "
                            + String.join(", ", finished.keySet()));
        }
        List<String> present = new ArrayList<>();
        SortedMap<String, String> lost = SnapshotNames.byNode();
        for (PartReport report : request.getReportsList()) {
            StoredSnapshot part = parts.get(report.getNode());
            if (part != null && part.getId().equals(request.getId())) {
                present.add(report.getNode());
            } else {
                lost.put(report.getNode(), listed.problems().getOrDefault(report.getNode(), "its part is gone"));
            }
        }
        if (finished.keySet().containsAll(present)) {
            throw SnapshotAttempt.exists(
                    name,
                    "snapshot " + name + " exists"
                            + (lost.isEmpty()
                                    ? ", and is complete"
                                    : ", but these nodes show no part of it:" + SnapshotNames.lines(lost)));
        }
        progress.accept("completing snapshot " + name + ", which an earlier command has taken");
        SnapshotNodes.Answers<FinishSnapshotResponse> answers =
                new SnapshotAttempt(nodes, name, request.getId(), order.pause(), progress).finish(request, present);
        lost.putAll(answers.problems());
        return taken(new SnapshotNodes.Answers<>(answers.given(), lost), Map.of());
    }
}
