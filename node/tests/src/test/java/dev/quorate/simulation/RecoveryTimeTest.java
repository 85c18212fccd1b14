package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.NodeState;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.Setup;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimMetrics;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Subject;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A node that lost its disk leaves reads to the others: if one of these fails meanwhile, a cluster of three answers
 * none. So recovery may take as long as copying the data, but not much longer because of slots, disks and timers.
 */
class RecoveryTimeTest {
    private static final long MILLI = 1_000_000;

    /**
     * Many small records, and few slots with large ones: all of these at once could fill the queue of its log, and
     * exchanges would have to begin again.
     */
    @ParameterizedTest
    @CsvSource({"10, 2000, 6", "6, 2000, 10000"})
    @Tag("full")
    void aNodeThatLostItsDiskAnswersReadsAsSoonAsItHasCopied(int log2Slots, int keys, int valueBytes) {
        new Copying(log2Slots, valueBytes).takesNoLongerThanItMust(keys);
    }

    private static final class Copying {
        private final SimWorld world;
        private final SimMetrics metrics;
        private final SimCluster cluster;
        private final Bytes value;
        private int written;

        Copying(int log2Slots, int valueBytes) {
            value = Bytes.utf8("ab".repeat(valueBytes / 2));
            Setup setup = new Setup(
                    1,
                    3,
                    3,
                    2,
                    2,
                    log2Slots,
                    1,
                    1,
                    Bucket.BlindWrites.SIBLING,
                    MILLI,
                    true,
                    // A slow disk, where every answer waits for writes of others.
                    10 * MILLI,
                    0,
                    MILLI,
                    0,
                    0,
                    20 * MILLI,
                    0.1,
                    32,
                    3_600_000 * MILLI,
                    0,
                    false,
                    Mode.STRICT,
                    Mode.STRICT,
                    Bucket.Repair.ASYNC,
                    1 << 20,
                    3);
            Fleet fleet = Fleet.of(ClusterSpec.of(setup), new Subject());
            world = fleet.world();
            metrics = fleet.metrics();
            cluster = fleet.first();
        }

        void takesNoLongerThanItMust(int keys) {
            cluster.startAll();
            pass(3_000);
            assertThat(recovering(3))
                    .as("slots of a new node that has met the others")
                    .isZero();
            while (written < keys) {
                write();
                pass(1);
            }
            cluster.kill(3);
            pass(1_000);
            // The kill itself may have cut an exchange.
            long incomplete = metrics.total("anti_entropy_exchanges_incomplete_total");
            cluster.wipe(3);
            cluster.revive(3);
            long began = world.now();
            while (recovering(3) != 0 && world.now() - began < 60_000 * MILLI) {
                write();
                pass(5);
            }
            long millis = (world.now() - began) / MILLI;
            System.out.printf("%d keys of %d bytes: all reads answered after %d ms%n", keys, value.length(), millis);
            assertThat(millis).isLessThan(2_000);
            assertThat(metrics.total("anti_entropy_exchanges_incomplete_total")).isEqualTo(incomplete);
        }

        /** Negative while the node is starting. */
        private int recovering(int number) {
            SimProcess process = cluster.process(number);
            return process == null || process.core().state() != NodeState.READY
                    ? -1
                    : process.core().shard().antiEntropy().status().recoveringSlots();
        }

        private void write() {
            ClientWrite write = new ClientWrite(
                    Bucket.DEFAULT_NAME,
                    Bytes.utf8("key" + written++),
                    value,
                    Bytes.EMPTY,
                    Consistency.DEFAULT,
                    OptionalInt.empty(),
                    OptionalInt.empty(),
                    false,
                    false,
                    Bytes.EMPTY,
                    1,
                    Mode.STRICT);
            SimProcess process = cluster.process(1);
            process.loop().run(() -> process.core().router().write(write, Duration.ofSeconds(1)));
        }

        private void pass(long millis) {
            world.runUntil(world.now() + millis * MILLI);
        }
    }
}
