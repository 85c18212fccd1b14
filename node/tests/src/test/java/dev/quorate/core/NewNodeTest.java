package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Member;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Only the voters and 32 members receive a new ring at once. The others hear of it by gossip, which may take longer than the start of the node that it admits. */
class NewNodeTest {
    @Test
    void ownersServeTheRequestsOfANodeWhoseAdmissionTheyHaveNotHeardOf() {
        ManualCluster cluster = new ManualCluster(8, 3, Bucket.BlindWrites.OVERWRITE_SEEN);
        cluster.pass(Duration.ofSeconds(1));
        Member member = CoreNode.members(9).get(8);
        NodeId added = member.id();
        // A real node has connections only to the members of its ring.
        cluster.lose(message -> message.request() instanceof PeerRequest.OfMembership
                || message.request() instanceof PeerRequest.FetchRing
                        && message.to().equals(added));
        cluster.admit(member);
        cluster.committedRing()
                .voters()
                .forEach(voter -> cluster.node(voter.number()).learnRing());
        cluster.deliver();
        assertThat(cluster.nodes())
                .filteredOn(node -> node.core().whole().ring().state().node(added) == null)
                .hasSize(5);

        var puts = IntStream.range(0, 32)
                .mapToObj(key -> cluster.write(added, ManualCluster.put("k" + key, "v", Bytes.EMPTY)))
                .toList();
        cluster.pass(Duration.ofMillis(100));

        assertThat(puts)
                .allSatisfy(put ->
                        assertThat(ClientCalls.answer(put).report().primaries()).isGreaterThanOrEqualTo(2));
    }
}
