package dev.quorate.core.node;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.runtime.EventLoop;
import java.util.Collections;
import java.util.List;

/** The decisions on which the safety of a node with several event loops depends, each in one method without state. Overridden only by planted mistakes. */
public class LoopRules {
    /** The loop of a key. It does not depend on the present ring, or two loops would write one record after a split (rules.md C1). */
    public int loopOf(KeyHash hash, ShardRange own, SlotTable now) {
        return own.loopOf(hash);
    }

    /** A loop's first sequence number that is not below {@code lowest}. No two loops share one (rules.md C2). */
    public long sequenceFrom(long lowest, ShardRange range) {
        return range.isAll() ? lowest : lowest + Math.floorMod(range.loop() - lowest, range.loops());
    }

    /** The ring that a node announces, of the packed versions that its loops use (rules.md C3). */
    public long announcedRing(List<Long> ofLoops) {
        return Collections.min(ofLoops);
    }

    /** The last batch that a loop flushes for the checkpoint at {@code cut}, when it learns of it. A start replays all after the cut (rules.md C5). */
    public long flushesUpTo(long cut, long checkpointBefore, long lastAppended) {
        return cut;
    }

    /** Whether that loop takes a renewed boot number. All do, since all share the identity that was used twice (rules.md C6). */
    public boolean takesNewBoot(int loop) {
        return true;
    }

    /** Whether a node has no hints and no slots left, given the same of each loop (rules.md C7). */
    public boolean isDrained(List<Boolean> ofLoops) {
        return !ofLoops.contains(false);
    }

    /** Gives a task to another loop, behind the earlier ones from the same loop (rules.md C8). */
    public void pass(EventLoop to, Runnable task) {
        to.execute(task);
    }

    /** The loop of a peer to which the transport delivers a loop's request. Pings take the way of the others, and so find a loop that hangs (rules.md C9). */
    public int peerLoop(PeerRequest request, ShardRange sender, int peerLoops) {
        return sender.loop() * peerLoops / sender.loops();
    }
}
