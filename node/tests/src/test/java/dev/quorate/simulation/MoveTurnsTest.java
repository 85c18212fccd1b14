package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.core.transfer.TransferConfig;
import dev.quorate.core.transfer.TransferStatus;
import dev.quorate.simulation.world.SimLoops;
import dev.quorate.simulation.world.Tuning;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The event loops of a node share its limits for moves, and an idle loop holds up no other. */
@Tag("full")
class MoveTurnsTest {
    private static final NodeId CRASHING = new NodeId(2);
    private static final TransferConfig USUAL = TransferConfig.DEFAULTS;
    private static final TransferConfig ONE_INCOMING = new TransferConfig(
            USUAL.outgoing(),
            1,
            USUAL.forwardTimeout(),
            USUAL.callTimeout(),
            USUAL.retry(),
            USUAL.giveUpAfter(),
            USUAL.purgeDelay(),
            USUAL.purgePage(),
            USUAL.purgePause(),
            USUAL.keysPerSecond(),
            USUAL.bytesPerSecond());

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void emptySlotsMoveWithoutPauses(long seed) {
        OperatedCluster site = OperatedCluster.start(seed, SimLoops.MAX);
        site.commit(new StagedChange.Join(), 5);
        assertMovesEndSoon(site);
        site.commit(new StagedChange.Leave(), 4);
        assertMovesEndSoon(site);
    }

    /** The receiver has one place, and would keep it for the slot of the crashed node for half a minute. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void anOldOwnerThatCrashesDuringACopyDoesNotStopTheOthers(long seed) {
        OperatedCluster site = OperatedCluster.start(seed, SimLoops.MAX, 6, Tuning.DEFAULTS.withTransfer(ONE_INCOMING));
        site.commit(new StagedChange.Join(), 5);
        assertThat(site.fleet()
                        .world()
                        .passWhile(
                                () -> copies(site, CRASHING) ? Optional.empty() : Optional.of("no copy"),
                                OperatedCluster.SECOND / 10_000,
                                5 * OperatedCluster.SECOND))
                .isEmpty();

        site.cluster().kill(CRASHING.number());
        site.pass(8);

        assertThat(site.cluster().ring().latest().moves())
                .extracting(Move::from)
                .containsOnly(CRASHING);
    }

    private static boolean copies(OperatedCluster site, NodeId oldOwner) {
        return site.cluster()
                .process(oldOwner.number())
                .anyShard(shard -> shard.transfers().status().stream()
                        .anyMatch(status -> status.state() == TransferStatus.State.SYNC));
    }

    private static void assertMovesEndSoon(OperatedCluster site) {
        assertThat(site.cluster().ring().latest().moves()).isNotEmpty();
        site.pass(2);
        assertThat(site.cluster().ring().latest().moves()).isEmpty();
    }
}
