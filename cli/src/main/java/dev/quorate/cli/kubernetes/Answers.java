package dev.quorate.cli.kubernetes;

import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.User;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What the nodes say. Each pod is asked itself, since the others learn late that a node has stopped.
 *
 * @param byPod of those whose node has answered as a member of a cluster
 * @param silences by pod, why another one that runs has not
 * @param catalog from the node with the newest ring; null without such an answer
 */
record Answers(
        SortedMap<String, Answer> byPod,
        Map<String, String> silences,
        @Nullable Catalog catalog) {
    /**
     * @param ready whether the node has all its data and votes
     * @param hintsFor the members for which it stores hints
     */
    record Answer(GetClusterResponse view, boolean ready, List<String> hintsFor) {}

    /**
     * @param writeQuorums by the name of each bucket
     * @param rows the sets of members that own a slot together; read only while a claim has lost its machine
     */
    record Catalog(
            Map<String, Integer> writeQuorums, List<User> users, Duration replaceAfter, List<List<String>> rows) {}

    boolean isEmpty() {
        return byPod.isEmpty();
    }

    Optional<Map.Entry<String, Answer>> newest() {
        return byPod.entrySet().stream()
                .max(Comparator.comparingLong(each -> each.getValue().view().getRingVersion()));
    }

    /** The newest one; without members if no node has answered. */
    GetClusterResponse view() {
        return newest().map(each -> each.getValue().view()).orElse(GetClusterResponse.getDefaultInstance());
    }

    /** Whether a majority of the voters has answered. Fewer may be cut off, and lack members that have joined since. */
    boolean isConfirmed() {
        List<String> voters = view().getVotersList();
        return 2 * voters.stream().filter(voter -> of(voter).isPresent()).count() > voters.size();
    }

    Optional<Answer> of(String member) {
        return byPod.values().stream()
                .filter(answer -> answer.view().getNode().equals(member))
                .findFirst();
    }

    List<Member> active() {
        return view().getMembersList().stream()
                .filter(ClusterChanges::takesPart)
                .toList();
    }

    /** The members that may own slots. */
    List<Member> owners() {
        return active().stream()
                .filter(member -> member.getStatus() != MemberStatus.MEMBER_STATUS_JOINING)
                .toList();
    }

    /** The members that are or were on that pod, the latest last. */
    List<Member> on(String pod) {
        return view().getMembersList().stream()
                .filter(member -> podOf(member).equals(pod))
                .toList();
    }

    /** By the address, since an operator can change the host label. */
    static String podOf(Member member) {
        String address = member.getPeerAddress();
        int dot = address.indexOf('.');
        return dot < 0 ? address : address.substring(0, dot);
    }

    /** Empty if the member itself says that it has all its data. */
    Optional<String> whyUnready(Member member) {
        String who = member.getId() + " on " + podOf(member);
        Optional<Answer> answer = of(member.getId());
        if (member.getVacant() || answer.isEmpty()) {
            return Optional.of(who + (member.getVacant() ? " is vacant" : " does not answer"));
        }
        return answer.get().ready() ? Optional.empty() : Optional.of(who + " is not READY");
    }
}
