package dev.quorate.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.peer.PeerRequest;
import org.junit.jupiter.api.Test;

/** A lost or older disk excuses a cluster only if it could not have kept its promise. */
class LostDisksTest {
    private static final PeerRequest OF_A_KEY =
            new PeerRequest.Vote(new Key(0, Bytes.utf8("k")), null, 0, 0, PeerRequest.Vote.BALLOTS_ONLY, false, 0);

    private final LostDisks disks = new LostDisks();

    @Test
    void oneMachineMayLoseAnyNumberOfDisksButASecondMayNot() {
        disks.replaced(1, true);
        disks.replaced(1, true);
        disks.handles(1, OF_A_KEY);
        assertThat(disks.keepWrites(1)).isTrue();

        disks.replaced(2, true);
        assertThat(disks.keepWrites(1)).isFalse();
    }

    @Test
    void anOlderDiskThatIsExposedInTimeExcusesNothing() {
        disks.replaced(1, false);
        disks.handles(1, PeerRequest.Ping.INSTANCE);
        disks.handles(2, OF_A_KEY);
        disks.exposed(1);
        disks.handles(1, OF_A_KEY);

        assertThat(disks.keepWrites(1)).isTrue();
    }

    @Test
    void anOlderDiskThatServesBeforeItIsExposedEndsThePromise() {
        disks.replaced(1, false);
        disks.handles(1, OF_A_KEY);
        disks.exposed(1);

        assertThat(disks.keepWrites(1)).isFalse();
    }
}
