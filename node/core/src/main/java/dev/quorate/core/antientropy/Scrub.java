package dev.quorate.core.antientropy;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.LeafRebuild;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.Storage;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Slowly reads every record once in a while. Otherwise, damage to a record that is never read could be found only after
 * its last good copy is lost. A record with a wrong checksum is left out of its leaf, which then differs from the
 * peers' and is repaired like any other difference. Suspect leaves are read first. It also finds records that have lost
 * their entries in the table {@code order}. Confined to the event loop.
 */
final class Scrub {
    /** Leaves time for other work on the loop when the scrub is behind. */
    private static final Duration BETWEEN_LEAVES = Duration.ofMillis(20);

    private static final Duration IDLE = Duration.ofSeconds(1);

    private final ExchangeSide side;
    private final LocalReplica local;
    private final NodeContext node;
    private final IntConsumer damagedLeaf;
    private final Metrics.Counter leaves;
    private final Metrics.Counter damaged;
    private long damagedRecords;
    private int position;
    private long accruedAtNanos;
    // The number of leaves that the scrub may have passed by now.
    private double credit;

    /** @param damagedLeaf receives leaves with damaged records */
    Scrub(ExchangeSide side, IntConsumer damagedLeaf) {
        this.side = side;
        this.local = side.local();
        this.node = local.node();
        this.damagedLeaf = damagedLeaf;
        this.leaves = node.metrics().counter("scrub_leaves_total", "Leaves compared with their records");
        this.damaged = node.metrics().counter("scrub_records_damaged_total", "Damaged records found");
    }

    void begin() {
        // A random start: restarts do not begin at the same place again, and nodes do not scrub in step.
        position = node.random().nextInt(LeafSums.LEAVES);
        accruedAtNanos = node.clock().nanos();
        schedule(IDLE);
    }

    int position() {
        return position;
    }

    long damagedRecords() {
        return damagedRecords;
    }

    private void schedule(Duration delay) {
        node.timers().after(delay, this::step);
    }

    private void step() {
        List<Integer> suspects = local.rebuild().suspects();
        boolean mayCorrect = node.storage().refusal(Storage.WriteKind.BACKGROUND) == null;
        if (!suspects.isEmpty() && mayCorrect) {
            // A random one, since the first may be changing all the time.
            local.rebuild().rebuild(suspects.get(node.random().nextInt(suspects.size())), this::scrubbed);
            return;
        }
        long nowNanos = node.clock().nanos();
        credit += (double) (nowNanos - accruedAtNanos)
                / side.config().scrubPeriod().toNanos()
                * LeafSums.LEAVES;
        credit = Math.min(credit, LeafSums.LEAVES);
        accruedAtNanos = nowNanos;
        int leaf = local.tree().nextInUse(position);
        int passed = Math.floorMod(leaf - position, LeafSums.LEAVES) + 1;
        if (credit < passed) {
            schedule(IDLE);
            return;
        }
        credit -= passed;
        position = (leaf + 1) % LeafSums.LEAVES;
        local.rebuild().rebuild(leaf, result -> {
            if (result.damaged() > 0) {
                damagedLeaf.accept(leaf);
            }
            local.orderRepair().scrub(leaf, () -> scrubbed(result));
        });
    }

    private void scrubbed(LeafRebuild.Rebuilt result) {
        leaves.increment();
        if (result.damaged() > 0) {
            damagedRecords += result.damaged();
            damaged.add(result.damaged());
        }
        schedule(result.outcome() == LeafRebuild.LeafState.POSTPONED ? IDLE : BETWEEN_LEAVES);
    }
}
