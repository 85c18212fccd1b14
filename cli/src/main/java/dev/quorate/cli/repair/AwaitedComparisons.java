package dev.quorate.cli.repair;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.LostKeysNotice;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.GetRepairStatusRequest;
import dev.quorate.proto.admin.v1.GetRepairStatusResponse.Peer;
import dev.quorate.proto.admin.v1.Member;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The comparisons that {@code repair start} asks for. Each is done when an exchange that began after the request is complete. */
final class AwaitedComparisons {
    private static final long PAUSE_MILLIS = 500;

    private final String onlyPeer;

    /** For each node, the peers whose comparison is not complete yet. */
    private final Map<Member, Set<String>> awaited = new LinkedHashMap<>();

    /** @param onlyPeer empty for all */
    AwaitedComparisons(String onlyPeer) {
        this.onlyPeer = onlyPeer;
    }

    /** Call it before the node gets the request. */
    void expect(AdminConnection admin, Member member) {
        Set<String> peers = new HashSet<>();
        List<String> vacant = ClusterChanges.vacant(admin);
        for (Peer peer : peers(admin, member)) {
            if (onlyPeer.isEmpty() ? !vacant.contains(peer.getNode()) : onlyPeer.equals(peer.getNode())) {
                peers.add(peer.getNode());
            }
        }
        awaited.put(member, peers);
    }

    /** @throws CommandFailure if a node is unreachable, or the time is up */
    void await(AdminConnection admin, Duration patience, Consumer<String> warnings) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + patience.toNanos();
        LostKeysNotice lostKeys = new LostKeysNotice(admin);
        for (int left = left(admin); left > 0; left = left(admin)) {
            lostKeys.news().forEach(warnings);
            if (System.nanoTime() - giveUpAtNanos >= 0) {
                throw new CommandFailure(
                        ExitCode.DEADLINE,
                        left + (left == 1 ? " comparison is" : " comparisons are") + " not complete after "
                                + DurationConverter.text(patience) + "; the nodes continue",
                        "see their progress: kvctl repair status");
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    private int left(AdminConnection admin) {
        int left = 0;
        for (Map.Entry<Member, Set<String>> node : awaited.entrySet()) {
            for (Peer now : peers(admin, node.getKey())) {
                if (!node.getValue().contains(now.getNode()) || isComplete(now)) {
                    node.getValue().remove(now.getNode());
                } else if (now.getState().equals("UNREACHABLE")) {
                    throw new CommandFailure(
                            ExitCode.UNAVAILABLE,
                            node.getKey().getId() + " cannot reach " + now.getNode() + ", so they are not compared",
                            "see 'kvctl cluster status', then run this command again");
                } else {
                    left++;
                }
            }
        }
        return left;
    }

    /** An exchange that was under way does not count: it may have passed a difference. A restart resets the counter. */
    private static boolean isComplete(Peer now) {
        return !now.getRepairPending() && now.getCompletedExchanges() > 0;
    }

    private static List<Peer> peers(AdminConnection admin, Member member) {
        return admin.callAt(
                        member.getAdminAddress(),
                        stubs -> stubs.repair().getRepairStatus(GetRepairStatusRequest.getDefaultInstance()))
                .getPeersList();
    }
}
