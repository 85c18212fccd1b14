package dev.quorate.cli.kubernetes;

import dev.quorate.cli.kubernetes.Resources.Claim;
import dev.quorate.cli.kubernetes.Resources.Marks;
import dev.quorate.cli.kubernetes.Resources.Ref;
import dev.quorate.cli.kubernetes.Resources.StatefulSet;
import dev.quorate.cli.reconcile.Action;
import dev.quorate.cli.reconcile.Action.Wait;
import dev.quorate.cli.reconcile.WaitReason;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Decides on the CA, the first pods and the cluster. Beside a claim with data it only starts pods. Pure. */
record Bootstrap(Installation installation, Resources resources, Answers answers) {
    /** For a Secret without a CA. */
    Action authority() {
        Ref secret = resources.authority().ref();
        if (withData().findAny().isPresent()) {
            return new Wait(
                    WaitReason.INSTALLATION,
                    "the claims hold a cluster, but the Secret " + secret.name()
                            + " has no ca.pem. Put the former one there, or a new one from 'kvctl cert ca', which all clients must then get");
        }
        return new InstallationAction.CreateAuthority(secret, "create a CA in the Secret " + secret.name());
    }

    private Stream<Claim> withData() {
        return resources.claims().stream().filter(claim -> claim.marks().hasData());
    }

    /** Never removes a pod: the autoscaler does that when a node has left. */
    List<Action> pods() {
        boolean isNew = answers.isEmpty() && withData().findAny().isEmpty();
        List<String> needed = answers.isConfirmed()
                ? answers.owners().stream().map(Answers::podOf).toList()
                : withData()
                        .filter(claim -> !claim.marks().former())
                        .map(Claim::pod)
                        .toList();
        List<Action> actions = new ArrayList<>();
        for (StatefulSet set : resources.sets()) {
            int replicas = isNew
                    ? set.rack().founders()
                    : needed.stream().mapToInt(set.rack()::replicasWith).max().orElse(0);
            if (replicas > set.replicas()) {
                actions.add(new InstallationAction.AddPods(
                        set.ref(),
                        replicas,
                        "scale " + set.ref().name() + " to " + replicas
                                + (isNew ? " for a new cluster" : ", since those pods hold data")));
            }
        }
        needed.stream()
                .filter(pod -> resources.hasData(pod) && resources.setOf(pod).isEmpty())
                .forEach(
                        pod -> actions.add(
                                new Wait(
                                        WaitReason.INSTALLATION,
                                        "the claim of " + pod
                                                + " holds data, but its zone is not in the value 'zones'. Install with the former zones")));
        return actions;
    }

    /** For an installation in which no node answers as a member. */
    List<Action> cluster() {
        Claim used = withData().findFirst().orElse(null);
        if (used != null) {
            String cause = answers.silences().values().stream().findFirst().orElse("no pod runs");
            return List.of(new Wait(
                    WaitReason.INSTALLATION,
                    "the claims hold the cluster " + used.marks().cluster() + ", of which no node answers: " + cause));
        }
        String snapshot = installation.snapshot();
        Claim begun = resources.claims().stream()
                .filter(claim -> !claim.marks().snapshot().isEmpty())
                .findFirst()
                .orElse(null);
        if (snapshot.isEmpty() && begun != null) {
            return List.of(
                    new Wait(
                            WaitReason.INSTALLATION,
                            "the restore of " + begun.marks().snapshot()
                                    + " has not succeeded. Set restore.snapshot again; for an empty cluster, uninstall and delete the claims"));
        }
        List<Action> marks = resources.claims().stream()
                .filter(claim -> !claim.marks().snapshot().equals(snapshot))
                .<Action>map(claim -> new InstallationAction.MarkClaim(
                        claim.ref(),
                        new Marks("", "", false, false, snapshot),
                        "reserve " + claim.ref().name() + " for the snapshot " + snapshot))
                .toList();
        if (!marks.isEmpty()) {
            return marks;
        }
        List<String> pods = resources.wantedPods();
        if (!pods.stream().allMatch(this::runsAsWanted)) {
            return List.of(new Wait(
                    WaitReason.INSTALLATION, "the cluster is bootstrapped when all " + pods.size() + " pods run"));
        }
        String what = snapshot.isEmpty() ? "bootstrap a cluster" : "restore the snapshot " + snapshot;
        return List.of(
                new InstallationAction.InitCluster(pods.size(), snapshot, what + " on " + pods.size() + " nodes"));
    }

    private boolean runsAsWanted(String name) {
        return resources.claimOf(name).isPresent()
                && resources
                        .pod(name)
                        .filter(pod -> pod.runs() && !resources.isOutdated(pod))
                        .isPresent();
    }
}
