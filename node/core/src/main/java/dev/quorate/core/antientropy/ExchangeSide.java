package dev.quorate.core.antientropy;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.Compared;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicaSide;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.storage.MerkleTree;
import java.util.function.Consumer;

/** This node's side of all its exchanges: the leaves that it shows, and how records enter and leave. Confined to the event loop. */
record ExchangeSide(
        LocalReplica local,
        SharedTree tree,
        ReplicaSide replicaSide,
        AntiEntropyConfig config,
        BackgroundThrottle throttle) {

    int firstLeaf(int slot) {
        return MerkleTree.firstLeaf(slot, local.node().table().log2Slots());
    }

    int endLeaf(int slot) {
        return MerkleTree.endLeaf(slot, local.node().table().log2Slots());
    }

    /** Merges an object into this node's record, and answers as it would answer a peer. */
    void merge(Compared.KeyedObject record, KeyHash hash, long asOf, Consumer<PeerReply> answer) {
        if (local.range().contains(hash)) {
            replicaSide.replicate(PeerRequest.Replicate.exchanged(record, asOf), hash, answer);
        } else {
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.NOT_OWNER));
        }
    }
}
