package dev.quorate.core.coordination.write;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.Heartbeat;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerReply.CallVerdict;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicaSide;
import java.util.function.Consumer;

/** Tells the coordinator of a repetition whether this owner has stored an earlier attempt of the call (rules.md O13). Confined to the event loop. */
final class CallWitness {
    private static final PeerReply UNKNOWN = new PeerReply.CallFound(CallVerdict.UNKNOWN, null);

    private final LocalReplica local;
    private final ReplicaSide replicaSide;
    private final OpenOffers offers;
    private final DotMint mint;
    private final long startedNanos;

    CallWitness(LocalReplica local, ReplicaSide replicaSide, OpenOffers offers, DotMint mint) {
        this.local = local;
        this.replicaSide = replicaSide;
        this.offers = offers;
        this.mint = mint;
        this.startedNanos = local.node().clock().nanos();
    }

    void answer(PeerRequest.FindCall question, KeyHash hash, Consumer<PeerReply> answer) {
        CallVerdict verdict = verdictOn(question, hash);
        local.fences().raise(question.call(), question.attempt());
        if (verdict == CallVerdict.UNKNOWN) {
            answer.accept(UNKNOWN);
            return;
        }
        replicaSide.read(
                question.key(),
                hash,
                false,
                reply -> answer.accept(
                        reply instanceof PeerReply.ReadReply read && (read.object() != null || !verdict.isStored())
                                ? new PeerReply.CallFound(verdict, read.object())
                                : UNKNOWN));
    }

    private CallVerdict verdictOn(PeerRequest.FindCall question, KeyHash hash) {
        // An added owner has all writes since it was added, and its record is only merged with those of a majority.
        if (!local.hasAllWrites(question.key(), hash) && !local.ownership().isAddedOwner(question.key(), hash)) {
            return CallVerdict.UNKNOWN;
        }
        long beginNanos = local.calls().beginOf(question.ageMillis());
        CallVerdict noted = local.calls().find(question.call(), hash, beginNanos);
        boolean mayBeStored = offers.hasCall(hash, question.call())
                || local.fences().stops(question.call(), question.attempt())
                || local.gainedSlots().isGainedSince(hash, beginNanos)
                || hasRestartedSince(beginNanos);
        return noted == CallVerdict.NOT_STORED && mayBeStored ? CallVerdict.UNKNOWN : noted;
    }

    /** The first process of a node has no predecessor whose calls it could have forgotten. */
    private boolean hasRestartedSince(long nanos) {
        return startedNanos >= nanos && Heartbeat.startNo(mint.boot()) > 1;
    }
}
