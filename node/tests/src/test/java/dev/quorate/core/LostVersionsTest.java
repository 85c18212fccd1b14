package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.A;
import static dev.quorate.core.ConsensusWorld.B;
import static dev.quorate.core.ConsensusWorld.C;
import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.ConsensusWorld.E;
import static dev.quorate.core.ConsensusWorld.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.NodeEntry;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A key whose latest state was lost with a majority of its disks, or with its only copy, goes on with higher versions. */
class LostVersionsTest {
    private ConsensusWorld world = new ConsensusWorld(3);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void versionsRiseAfterTwoOwnersHaveGotNewDisks(boolean survivorKeepsItsTerm) {
        world.makeRivals();
        put(survivorKeepsItsTerm ? C : B);
        world.park(ConsensusWorld.rounds(A, C).or(ConsensusWorld.rounds(B, C)));
        put(A);
        long lost = put(B);

        world.dropParked();
        world.node(B).kill();
        replaceDisk(A);
        replaceDisk(B);
        world.pass(Duration.ofSeconds(40));

        assertThat(put(C)).isGreaterThan(lost);
    }

    @Test
    void versionsRiseAfterTheLossOfTheOnlyCopyIsAcceptedUnderALaterRing() {
        world = new ConsensusWorld(1);
        long lost = put(A);
        world.node(A).storage.findDamagedBlock();
        world.pass(Duration.ofSeconds(5));

        world.change(edit -> edit, A);
        var accepted = world.node(A).core().shard().replica().lost().accept();
        world.pass(Duration.ofSeconds(5));

        assertThat(accepted).isCompleted();
        assertThat(put(A)).isGreaterThan(lost);
    }

    private void replaceDisk(int number) {
        world.wipe(number);
        NodeEntry former = world.node(C).core().whole().ring().state().node(new NodeId(number));
        NodeEntry renewed = new NodeEntry(
                former.placement(),
                "new disk of " + number,
                former.clientAddress(),
                former.peerAddress(),
                former.adminAddress(),
                former.status());
        world.change(edit -> edit.node(renewed), number, A, C, D, E);
    }

    private long put(int node) {
        var written = world.router(node)
                .write(ManualCluster.put(KEY, "holder", Bytes.EMPTY), ConsensusWorld.TIMEOUT)
                .toCompletableFuture();
        world.pass(Duration.ofSeconds(1));
        return ClientCalls.answer(written).version();
    }
}
