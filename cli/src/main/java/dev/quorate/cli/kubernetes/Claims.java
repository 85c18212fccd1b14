package dev.quorate.cli.kubernetes;

import dev.quorate.cli.kubernetes.Answers.Answer;
import dev.quorate.cli.kubernetes.Resources.Claim;
import dev.quorate.cli.kubernetes.Resources.Marks;
import dev.quorate.cli.kubernetes.Resources.Pod;
import dev.quorate.cli.reconcile.Action;
import dev.quorate.cli.reconcile.Action.Wait;
import dev.quorate.cli.reconcile.WaitReason;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import java.util.ArrayList;
import java.util.List;

/** Decides on the marks and sizes of the claims. Pure. */
record Claims(Resources resources, Answers answers) {
    List<Action> marks() {
        List<Action> actions = new ArrayList<>();
        boolean confirmed = answers.isConfirmed();
        List<String> inUse = answers.active().stream().map(Answers::podOf).toList();
        for (Claim claim : resources.claims()) {
            Marks due = dueMarks(
                    claim,
                    confirmed ? !inUse.contains(claim.pod()) : claim.marks().former());
            if (due.equals(claim.marks()) && !claim.guarded() && !claim.terminating()) {
                actions.add(
                        new InstallationAction.MarkClaim(claim.ref(), due, "keep tools from deleting " + claim.name()));
            } else if (!due.equals(claim.marks())) {
                actions.add(new InstallationAction.MarkClaim(
                        claim.ref(),
                        due,
                        "mark " + claim.ref().name() + " as the disk of " + (due.former() ? "the former member " : "")
                                + due.node() + (due.rescued() ? ", with rescued writes" : "")));
            }
        }
        return actions;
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

    /** A driver enlarges a volume some time after its claim, or never. */
    List<Action> enlargements(long minBytes) {
        List<String> wanted = resources.wantedPods();
        return resources.claims().stream()
                .filter(claim -> claim.bound()
                        && claim.size().actualBytes() < minBytes
                        && claim.lostMachine().isEmpty()
                        && wanted.contains(claim.pod()))
                .map(claim -> enlargement(claim, minBytes))
                .toList();
    }

    private static Action enlargement(Claim claim, long minBytes) {
        Claim.Size size = claim.size();
        if (size.requestedBytes() < minBytes) {
            return new InstallationAction.EnlargeClaim(
                    claim.ref(), minBytes, "enlarge " + claim.name() + " to " + minBytes + " bytes");
        }
        String condition = size.condition().isEmpty() ? "no driver has begun to enlarge it" : size.condition();
        return new Wait(
                WaitReason.VOLUME,
                claim.name(),
                claim.name() + " has " + Quantities.bytes(size.actualBytes()) + " of " + Quantities.bytes(minBytes)
                        + ": " + condition + "; next: kubectl describe pvc " + claim.name());
    }

    /** A StatefulSet does not watch its claims, but makes a missing one together with a pod. */
    List<Action> podsWithoutOne() {
        return resources.pods().stream()
                .filter(pod -> pod.phase() == Pod.Phase.UNSCHEDULED
                        && resources.claimOf(pod.name()).isEmpty())
                .<Action>map(pod -> new InstallationAction.DeletePod(
                        pod.ref(), "delete the pod " + pod.name() + ", so that it gets a new claim"))
                .toList();
    }
}
