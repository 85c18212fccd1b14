package dev.quorate.core.replica;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.version.OfferRules;
import dev.quorate.core.version.StoredRecord;
import org.jspecify.annotations.Nullable;

/** Decides whether this owner takes the offer of a write (rules.md O9). Confined to the event loop. */
record OfferCheck(LocalReplica local, Capacity capacity) {
    /** The answer with which the offer is refused; null if it is taken. Call it within the update of the key. */
    @Nullable
    PeerReply objectionTo(PeerRequest.Offer offer, KeyHash hash, @Nullable StoredRecord held) {
        if (local.fences().stops(offer.write().call(), offer.attempt()) || isStoredAlready(offer, hash)) {
            return PeerReply.Offered.REPEATED;
        }
        if (offer.write().call() != PeerRequest.Replicate.NO_CALL
                && !local.fences().reachBack(offer.ageMillis())) {
            return PeerReply.Refused.NOT_READY;
        }
        if (!offer.write().conditional()) {
            return null;
        }
        if (!local.hasAllWrites(offer.key(), hash)) {
            return PeerReply.Refused.NOT_READY;
        }
        if (held == null
                || local.lifetimes().isWithheld(offer.key(), held.object())
                || !OfferRules.hasMissed(
                        offer.write().object(), held.object(), local.keyspace().isSet(offer.key()))) {
            return null;
        }
        return capacity.hasRoomForPeer(held.object().valueBytes())
                ? new PeerReply.ReadReply(held.object())
                : PeerReply.Refused.OVERLOADED;
    }

    /** A fence cannot tell two repetitions apart to which their client has given the same number. */
    private boolean isStoredAlready(PeerRequest.Offer offer, KeyHash hash) {
        RecentCalls calls = local.calls();
        return offer.attempt() > 1
                && calls.find(offer.write().call(), hash, calls.beginOf(offer.ageMillis()))
                        .isStored();
    }
}
