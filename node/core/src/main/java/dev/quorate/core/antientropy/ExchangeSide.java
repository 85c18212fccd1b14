package dev.quorate.core.antientropy;

import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicaSide;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.Storage;

/** This node's side of all its exchanges: the leaves that it shows, and how records enter and leave. Confined to the event loop. */
record ExchangeSide(
        LocalReplica local,
        SharedTree tree,
        SlotTurns turns,
        ReplicaSide replicaSide,
        AntiEntropyConfig config,
        BackgroundThrottle throttle) {
    /** Limit for the records read for one message, and approximately for the bytes in it. */
    static final Storage.ScanBudget PAGE = new Storage.ScanBudget(512, 256 << 10);

    /** The same if either node has clients, which wait while the loop handles a page and while the log syncs it. */
    private static final Storage.ScanBudget SHORT_PAGE =
            new Storage.ScanBudget(BackgroundThrottle.SHORT_PAGE_KEYS, 64 << 10);

    int firstLeaf(int slot) {
        return MerkleTree.firstLeaf(slot, local.node().table().log2Slots());
    }

    int endLeaf(int slot) {
        return MerkleTree.endLeaf(slot, local.node().table().log2Slots());
    }

    Storage.ScanBudget page(boolean peerHasClients) {
        return peerHasClients || throttle.wantsShortPages() ? SHORT_PAGE : PAGE;
    }
}
