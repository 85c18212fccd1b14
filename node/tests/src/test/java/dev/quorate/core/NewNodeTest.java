package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Only 32 members receive a new ring at once. The others hear of it by gossip, which may take longer than the start of the node that it admits. */
class NewNodeTest {
    @Test
    void ownersServeTheRequestsOfANodeWhoseAdmissionTheyHaveNotHeardOf() {
        ManualCluster cluster = new ManualCluster(3, 3, Bucket.BlindWrites.OVERWRITE_SEEN);
        cluster.pass(Duration.ofSeconds(1));
        cluster.lose(message -> message.request() instanceof PeerRequest.OfMembership);
        NodeId added = cluster.admit(CoreNode.members(4).get(3)).id;
        cluster.deliver();
        assertThat(cluster.node(1).core().whole().ring().state().node(added)).isNull();

        var put = cluster.write(added, ManualCluster.put("k", "v", Bytes.EMPTY));
        cluster.pass(Duration.ofMillis(100));

        assertThat(ClientCalls.answer(put).report().primaries()).isGreaterThanOrEqualTo(2);
    }
}
