package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.peer.PeerFixture.N1;
import static dev.quorate.server.grpc.peer.PeerFixture.N2;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import dev.quorate.server.grpc.ConnectionEnd;
import org.junit.jupiter.api.Test;

/** Which releases n1 takes as its peers (rules.md U5 and U6). */
class ClusterIdentityTest {
    private static final int PREVIOUS = Feature.OLDEST_LEVEL;
    private static final int THIS = Feature.LATEST_LEVEL;
    private static final RingState FIRST = PeerFixture.firstRingOfFiles();
    private static final RingState WITH_BUCKETS = FIRST.edit()
            .buckets(BucketCatalog.NONE.with(new Bucket("default", 1, 2, 2, 2, Bucket.BlindWrites.OVERWRITE_SEEN)))
            .build();

    @Test
    void thePreviousReleaseIsAPeerUntilTheUpgrade() {
        RingState upgraded = WITH_BUCKETS.edit().level(THIS).build();

        assertThat(objection(PREVIOUS, WITH_BUCKETS, PREVIOUS, WITH_BUCKETS)).isEmpty();
        assertThat(objection(PREVIOUS, WITH_BUCKETS, PREVIOUS, FIRST))
                .as("a founder with an empty disk")
                .isEmpty();
        assertThat(objection(THIS, upgraded, PREVIOUS, WITH_BUCKETS)).contains("was upgraded to level " + THIS);
        assertThat(objection(PREVIOUS, WITH_BUCKETS, PREVIOUS - 1, WITH_BUCKETS))
                .contains("install the release of the other nodes");
    }

    @Test
    void aMigratedNodeRefusesAPeerThatWasLeftBehind() {
        assertThat(objection(THIS, WITH_BUCKETS, PREVIOUS, WITH_BUCKETS))
                .contains("stop n2", "storage.migrateTo: " + THIS);
        assertThat(objection(THIS, WITH_BUCKETS, THIS, WITH_BUCKETS)).isEmpty();
    }

    @Test
    void underTheFirstRingAnotherReleaseNeedsALaterRing() {
        assertThat(objection(PREVIOUS, FIRST, THIS, FIRST)).isEmpty();
        assertThat(objection(PREVIOUS, FIRST, PREVIOUS, FIRST)).contains("run the same release on both");
        assertThat(objection(PREVIOUS, FIRST, THIS + 1, FIRST)).contains("run the same release on both");
        assertThat(objection(PREVIOUS, FIRST, PREVIOUS, WITH_BUCKETS)).isEmpty();
        assertThat(objection(PREVIOUS, FIRST, PREVIOUS - 1, WITH_BUCKETS)).contains("run the same release on both");
    }

    @Test
    void seedsOfBothReleasesShareTheirFirstRing() {
        RingState founded = FIRST.amend().buckets(WITH_BUCKETS.buckets()).build();

        assertThat(objection(PREVIOUS, founded, PREVIOUS, founded)).isEmpty();
    }

    /** Empty if n1 accepts the greeting of n2. */
    private static String objection(int format, RingState own, int theirRelease, RingState theirs) {
        ClusterIdentity other = PeerFixture.identity(N2, PeerFixture.CLUSTER, (byte) 0, new CurrentRing(theirs));
        ClusterIdentity self = new ClusterIdentity(
                other.clusterId(),
                N1,
                other.boot(),
                new ClusterIdentity.OwnDisk(format, () -> true),
                new CurrentRing(own),
                other.digest(),
                other.proof(),
                other.hasher());
        return self.objectionTo(
                        other.greetingTo(N1).toBuilder().setLevel(theirRelease).build())
                .map(ConnectionEnd::text)
                .orElse("");
    }
}
