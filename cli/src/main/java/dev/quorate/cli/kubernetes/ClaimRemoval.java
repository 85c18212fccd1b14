package dev.quorate.cli.kubernetes;

import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.kubernetes.Answers.Catalog;
import dev.quorate.cli.kubernetes.Resources.Claim;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The only two cases in which a claim is deleted: its node has left in good order, or its volume has gone with its machine. In doubt it stays. Pure. */
record ClaimRemoval(Resources resources, Answers answers, Recollection memory, Instant now) {
    List<Task> tasks() {
        List<Task> tasks = new ArrayList<>();
        for (Claim claim : resources.claims()) {
            if (!claim.bound()
                    || claim.mounted()
                    || resources.setOf(claim.pod()).isEmpty()) {
                continue;
            }
            boolean wanted = resources.wantedPods().contains(claim.pod());
            if (!wanted && hasLeft(claim)) {
                tasks.add(deletion(claim, claim.marks().node() + " has left"));
            } else if (!claim.lostMachine().isEmpty()) {
                String gone = "its machine " + claim.lostMachine() + " is gone";
                tasks.add(objectionToLoss(claim)
                        .<Task>map(why ->
                                new Task.Wait(claim.ref().name() + " stays, although " + gone + ": " + why, wanted))
                        .orElse(deletion(claim, gone)));
            } else if (!wanted && claim.marks().former()) {
                tasks.add(new Task.Wait(
                        claim.ref().name()
                                + " is unused, but may hold writes that no member has. Delete it yourself if you do not need them",
                        false));
            }
        }
        return tasks;
    }

    private static Task deletion(Claim claim, String because) {
        return new Task.DeleteClaim(
                claim.ref(),
                "delete the claim " + claim.ref().name() + " (" + claim.ref().uid() + "), because " + because);
    }

    /** The marks must be those of the pod's latest member, since a later one may have rescued writes that were never seen. */
    private boolean hasLeft(Claim claim) {
        List<Member> members = answers.on(claim.pod());
        if (!answers.isConfirmed()
                || members.isEmpty()
                || resources.pod(claim.pod()).isPresent()) {
            return false;
        }
        Member latest = members.get(members.size() - 1);
        return latest.getStatus() == MemberStatus.MEMBER_STATUS_LEFT
                && latest.getId().equals(claim.marks().node())
                && !claim.marks().rescued()
                && members.stream().noneMatch(ClusterChanges::takesPart);
    }

    private Optional<String> objectionToLoss(Claim claim) {
        Catalog catalog = answers.catalog();
        if (catalog == null || !answers.isConfirmed()) {
            return Optional.of("no majority of the voters answers");
        }
        if (catalog.replaceAfter().isZero() || !memory.configured()) {
            return Optional.of("replaceAfter is not set");
        }
        Instant due = memory.lostSince().getOrDefault(claim.ref().uid(), now).plus(catalog.replaceAfter());
        if (now.isBefore(due)) {
            return Optional.of("the machine may return until " + due.truncatedTo(ChronoUnit.SECONDS));
        }
        if (answers.view().getPaused()) {
            return Optional.of("the cluster is paused. Run 'kvctl cluster resume'");
        }
        if (claim.marks().rescued()) {
            return Optional.of("it holds rescued writes. Delete it yourself to accept their loss");
        }
        return objectionOfOwners(claim.pod(), catalog);
    }

    /** What the cluster asks before it admits an empty disk in a member's place (rules.md Y9). Its own refusal would come too late for the volume. */
    private Optional<String> objectionOfOwners(String pod, Catalog catalog) {
        Member member = answers.owners().stream()
                .filter(owner -> Answers.podOf(owner).equals(pod))
                .findFirst()
                .orElse(null);
        if (member != null && isReached(member)) {
            return Optional.of(member.getId() + " still runs");
        }
        if (member != null && !member.getVacant() && catalog.writeQuorums().containsValue(1)) {
            return Optional.of("a bucket has W=1. To accept the loss of its writes, run 'kvctl cluster vacate "
                    + member.getId() + " --unsafe'");
        }
        // The ring no longer says who has got the slots of a replaced member, so all count then. So they do while slots
        // move.
        boolean allCount = answers.view().getMoves() > 0;
        return answers.owners().stream()
                .filter(other -> member == null || !other.equals(member))
                .filter(other -> member == null || allCount || shareSlots(member, other, catalog))
                .flatMap(other -> answers.whyUnready(other).stream())
                .findFirst();
    }

    private boolean isReached(Member member) {
        return answers.byPod().values().stream()
                .flatMap(answer -> answer.view().getMembersList().stream())
                .anyMatch(seen -> seen.getId().equals(member.getId()) && seen.getReachable());
    }

    private static boolean shareSlots(Member one, Member other, Catalog catalog) {
        return catalog.rows().stream().anyMatch(row -> row.contains(one.getId()) && row.contains(other.getId()));
    }
}
