package dev.quorate.server.grpc.join;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Member;
import dev.quorate.proto.peer.v1.JoinRequest;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JoinClientTest {
    private static Optional<String> warningFor(String datacenter, String rack) {
        return JoinClient.placementWarning(
                JoinRequest.newBuilder().setDatacenter(datacenter).setRack(rack).build(),
                new Member(new NodeId(5), 1, "east", "a", "m3"));
    }

    @Test
    void aNodeWarnsIfItGetsAnotherPlaceThanItAskedFor() {
        assertThat(warningFor("east", "a")).isEmpty();
        assertThat(warningFor("west", "a")).isPresent();
        assertThat(warningFor("east", "b").orElseThrow())
                .contains("keeps datacenter east and rack a", "kvctl cluster relabel n5 --datacenter east --rack b");
    }
}
