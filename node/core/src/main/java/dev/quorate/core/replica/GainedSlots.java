package dev.quorate.core.replica;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.ring.SlotTable;
import java.util.Arrays;

/**
 * When this shard last became an owner of a key. It knows nothing of the calls that the former owner had stored. Neighbouring slots may share a time, which
 * only makes the ownership of one seem younger. Confined to the event loop.
 */
public final class GainedSlots {
    private static final int BITS = 12;

    private final NodeContext node;
    private final ShardRange range;
    // By the leading bits of the hash. Empty until the first slot is gained.
    private long[] gainedNanos = new long[0];

    GainedSlots(NodeContext node, ShardRange range) {
        this.node = node;
        this.range = range;
        node.ring().onChange((before, now) -> compare(before.table(), now.table()));
    }

    /** Whether this node has become an owner of the key at that time of the monotonic clock, or later. */
    public boolean isGainedSince(KeyHash hash, long nanos) {
        return gainedNanos.length > 0 && gainedNanos[hash.slot(BITS)] >= nanos;
    }

    private void compare(SlotTable before, SlotTable now) {
        if (before == now) {
            return;
        }
        int bits = now.log2Slots();
        for (int slot = range.firstSlot(bits); slot < range.endSlot(bits); slot++) {
            int place = now.owners(slot).indexOf(node.self());
            if (place >= 0) {
                int former =
                        before.owners(scaled(slot, bits, before.log2Slots())).indexOf(node.self());
                // A bucket with fewer replicas is owned by the first nodes of a row.
                if (former < 0 || place < former) {
                    gain(slot, bits);
                }
            }
        }
    }

    private void gain(int slot, int bits) {
        if (gainedNanos.length == 0) {
            gainedNanos = new long[1 << BITS];
            Arrays.fill(gainedNanos, Long.MIN_VALUE);
        }
        int first = scaled(slot, bits, BITS);
        Arrays.fill(
                gainedNanos,
                first,
                Math.max(first + 1, scaled(slot + 1, bits, BITS)),
                node.clock().nanos());
    }

    /** The slot of another table in which this one begins. */
    private static int scaled(int slot, int bits, int otherBits) {
        return (int) ((long) slot << otherBits >> bits);
    }
}
