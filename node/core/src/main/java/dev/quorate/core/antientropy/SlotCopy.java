package dev.quorate.core.antientropy;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.runtime.Clock;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The copy of one slot to the peer that receives it: an exchange of that slot alone, without the pause for writes under
 * way, since the result has to be certain. Records that were sent before are found equal, so the copy can be
 * interrupted and repeated at any point. Confined to the event loop.
 */
public final class SlotCopy {
    private final Clock clock;
    private final @Nullable MoveAttempt moveAttempt;
    private final boolean everyKey;
    private final Exchange exchange;
    private final IntConsumer damagedLeaf;
    private final Consumer<SlotCopy> done;
    private String problem = "";
    private boolean complete;

    SlotCopy(
            ExchangeSide side,
            NodeId peer,
            int slot,
            @Nullable MoveAttempt moveAttempt,
            boolean everyKey,
            IntConsumer damagedLeaf,
            Consumer<SlotCopy> done) {
        this.clock = side.local().node().clock();
        this.moveAttempt = moveAttempt;
        this.everyKey = everyKey;
        this.damagedLeaf = damagedLeaf;
        this.done = done;
        this.exchange = new Exchange(side, peer, List.of(slot), Exchange.Order.RECOVERING, this, this::ended);
    }

    void begin() {
        if (everyKey) {
            exchange.beginWithEveryKey();
        } else {
            exchange.begin();
        }
    }

    private void ended(Exchange.Completeness outcome, String why) {
        complete =
                outcome == Exchange.Completeness.COMPLETE && exchange.progress().allTaken();
        problem = why;
        done.accept(this);
    }

    /**
     * A record of this leaf cannot be read here. The receiver cannot become the owner before the record has been
     * replaced.
     */
    void damaged(int leaf) {
        damagedLeaf.accept(leaf);
    }

    @Nullable
    MoveAttempt moveAttempt() {
        return moveAttempt;
    }

    boolean everyKey() {
        return everyKey;
    }

    /** Whether the peer has durably stored all that this node had when the copy began. */
    public boolean isComplete() {
        return complete;
    }

    /** Why the copy is not complete; empty if it is, or has not ended. */
    public String problem() {
        return problem;
    }

    /** Records sent so far. */
    public long keys() {
        return exchange.progress().pushed();
    }

    /** Records fetched so far. */
    public long fetchedKeys() {
        return exchange.progress().pulled();
    }

    /** Bytes of records fetched so far. */
    public long fetchedBytes() {
        return exchange.progress().pulledBytes();
    }

    /** Bytes of records sent so far. */
    public long bytes() {
        return exchange.progress().pushedBytes();
    }

    /** Records that may differ and were not compared yet. */
    public long keysLeft() {
        return exchange.progress().left();
    }

    /** Estimated from the pace so far; -1 if unknown. */
    public long millisLeft() {
        return exchange.progress().millisLeft(clock.nanos());
    }

    /** Ends the copy; its callback is not called. */
    public void cancel() {
        exchange.cancel();
    }
}
