package dev.quorate.cli.kubernetes;

import dev.quorate.cli.kubernetes.Answers.Answer;
import dev.quorate.cli.kubernetes.Resources.Claim;
import dev.quorate.cli.kubernetes.Resources.Marks;
import dev.quorate.cli.kubernetes.Resources.Pod;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import java.util.ArrayList;
import java.util.List;

/** Decides on the marks and sizes of the claims. Pure. */
record Claims(Resources resources, Answers answers) {
    List<Task> marks() {
        List<Task> tasks = new ArrayList<>();
        boolean confirmed = answers.isConfirmed();
        List<String> inUse = answers.active().stream().map(Answers::podOf).toList();
        for (Claim claim : resources.claims()) {
            Marks due = dueMarks(
                    claim,
                    confirmed ? !inUse.contains(claim.pod()) : claim.marks().former());
            if (!due.equals(claim.marks())) {
                tasks.add(new Task.MarkClaim(
                        claim.ref(),
                        due,
                        "mark " + claim.ref().name() + " as the disk of " + (due.former() ? "the former member " : "")
                                + due.node() + (due.rescued() ? ", with rescued writes" : "")));
            }
        }
        return tasks;
    }

    private Marks dueMarks(Claim claim, boolean former) {
        Marks marks = claim.marks();
        Answer answer = answers.byPod().get(claim.pod());
        if (answer == null && !marks.hasData()) {
            return marks;
        }
        if (answer == null) {
            return new Marks(marks.cluster(), marks.node(), marks.rescued(), former, "");
        }
        GetClusterResponse own = answer.view();
        return new Marks(own.getClusterId(), own.getNode(), own.getRescuedKeys() > 0, former, "");
    }

    List<Task> enlargements(long leastBytes) {
        List<String> wanted = resources.wantedPods();
        return resources.claims().stream()
                .filter(claim -> claim.bound()
                        && claim.bytes() < leastBytes
                        && claim.lostMachine().isEmpty()
                        && wanted.contains(claim.pod()))
                .<Task>map(claim -> new Task.EnlargeClaim(
                        claim.ref(), leastBytes, "enlarge " + claim.ref().name() + " to " + leastBytes + " bytes"))
                .toList();
    }

    /** A StatefulSet does not watch its claims, but makes a missing one together with a pod. */
    List<Task> podsWithoutOne() {
        return resources.pods().stream()
                .filter(pod -> pod.phase() == Pod.Phase.UNSCHEDULED
                        && resources.claimOf(pod.name()).isEmpty())
                .<Task>map(pod ->
                        new Task.DeletePod(pod.ref(), "delete the pod " + pod.name() + ", so that it gets a new claim"))
                .toList();
    }
}
