package dev.quorate.core.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.peer.ClusterGreeting;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.Feature;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BucketIdsTest {
    private static final long DIGEST = 77;

    @Test
    void aBucketGetsAnIdThatFollowsFromItsDigest() {
        assertThat(chosenBeside(Map.of())).isEqualTo((1 << 14) + DIGEST);
    }

    @Test
    void aBucketTakesTheIdThatItHasInALinkedCluster() {
        assertThat(chosenBeside(Map.of(1004, DIGEST))).isEqualTo(1004);
    }

    private static int chosenBeside(Map<Integer, Long> theirDigests) {
        ClusterGreeting theirs =
                new ClusterGreeting("west", 2, 0, new TreeMap<>(theirDigests), true, Feature.LATEST_LEVEL, true);
        return BucketIds.choose(DIGEST, BucketCatalog.NONE, List.of(theirs));
    }
}
