package dev.quorate.core.antientropy;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicaSide;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.runtime.LoopLag;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.function.Consumer;

/** This node's side of all its exchanges: the leaves that it shows, and how records enter and leave. Confined to the event loop. */
record ExchangeSide(LocalReplica local, ReplicaSide replicaSide, AntiEntropyConfig config, LoopLag lag) {
    /** Far longer than any message can be delayed, and far shorter than tombstones are kept (rules.md A16). */
    private static final long GOOD_FOR = HybridClock.ofMillis(Duration.ofDays(1).toMillis());

    int firstLeaf(int slot) {
        return MerkleTree.firstLeaf(slot, local.node().table().log2Slots());
    }

    int endLeaf(int slot) {
        return MerkleTree.endLeaf(slot, local.node().table().log2Slots());
    }

    /** Merges an object into this node's record, and answers as it would answer a peer. */
    void merge(Key key, KeyHash hash, VersionedObject object, Consumer<PeerReply> answer) {
        if (local.range().contains(hash)) {
            replicaSide.replicate(request(key, object, PeerRequest.Replicate.NEVER), hash, answer);
        } else {
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.NOT_OWNER));
        }
    }

    /** The request with which a peer merges the object. */
    PeerRequest.Replicate push(Key key, VersionedObject object) {
        return request(key, object, local.hybridClock().last() + GOOD_FOR);
    }

    private static PeerRequest.Replicate request(Key key, VersionedObject object, long expiresAt) {
        return new PeerRequest.Replicate(
                key, object, PeerRequest.Cause.ANTI_ENTROPY, null, expiresAt, PeerRequest.Keyed.ANY_ROW);
    }
}
