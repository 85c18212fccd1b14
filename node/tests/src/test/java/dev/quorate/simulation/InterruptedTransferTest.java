package dev.quorate.simulation;

import static dev.quorate.simulation.OperatedCluster.PATIENCE;
import static dev.quorate.simulation.OperatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.core.transfer.TransferConfig;
import dev.quorate.simulation.world.ClusterObserver;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimMessage;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One of two slots moves slowly to a new node. */
class InterruptedTransferTest {
    private static final int KEYS = 600;
    /** Large, so that the slot takes many pages. */
    private static final Bytes VALUE = Bytes.utf8("ab".repeat(2_000));

    private static final NodeId TARGET = new NodeId(5);
    private static final TransferConfig SLOW = new TransferConfig(
            2,
            2,
            Duration.ofMillis(200),
            Duration.ofSeconds(2),
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            Duration.ofSeconds(1),
            256,
            Duration.ofMillis(5),
            50,
            50L << 20);

    private final OperatedCluster operated = OperatedCluster.start(1, 1, 1, Tuning.DEFAULTS.withTransfer(SLOW));
    private final SimCluster cluster = operated.cluster();
    private int stored;

    @Test
    void aTransferWhoseTwoNodesAreKilledContinuesWhereItWas() {
        List<Key> keys = IntStream.range(0, KEYS)
                .mapToObj(number -> new Key(1, Bytes.utf8("key" + number)))
                .toList();
        keys.forEach(key -> OperatedCluster.answer(
                operated.call(router -> router.write(SteadyClients.put(key.bytes(), VALUE), PATIENCE))));
        cluster.observe(new ClusterObserver() {
            @Override
            public void carried(SimMessage message) {
                if (message.from().equals(TARGET)
                        && message.request() instanceof PeerRequest.StoreRecords page
                        && message.reply() instanceof PeerReply.RecordsStored reply) {
                    stored += page.records().size() - reply.refused().size();
                }
            }
        });
        operated.commit(new StagedChange.Join(), TARGET.number());
        assertThat(moves()).hasSize(1);
        Move move = moves().get(0);
        List<Key> moving = keys.stream()
                .filter(key -> cluster.ring().slot(cluster.ring().latest(), key) == move.slot())
                .toList();

        killAfter(moving.size() / 3, move.from());
        killAfter(moving.size() * 2 / 3, TARGET);
        assertThat(stored).as("records before the last kill").isLessThan(moving.size());
        passUntil(() -> moves().isEmpty());

        assertThat(stored).isLessThanOrEqualTo(moving.size() * 11 / 10);
        assertThat(moving).allSatisfy(key -> {
            assertThat(cluster.owners(key)).contains(TARGET).doesNotContain(move.from());
            assertThat(cluster.record(TARGET.number(), cluster.ring().hash(key).toBytes()))
                    .isNotNull();
        });
    }

    private List<Move> moves() {
        return cluster.ring().latest().moves();
    }

    private void killAfter(int records, NodeId node) {
        passUntil(() -> stored >= records);
        assertThat(moves()).as("the transfer in progress").hasSize(1);
        cluster.kill(node.number());
        operated.pass(1);
        cluster.revive(node.number());
    }

    private void passUntil(BooleanSupplier done) {
        assertThat(operated.fleet()
                        .world()
                        .passWhile(
                                () -> done.getAsBoolean()
                                        ? Optional.empty()
                                        : Optional.of(stored + " records are stored"),
                                SECOND / 100,
                                120 * SECOND))
                .isEmpty();
    }
}
