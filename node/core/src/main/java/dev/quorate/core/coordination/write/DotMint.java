package dev.quorate.core.coordination.write;

import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;

/**
 * Mints one shard's dots, the unique names of its writes. Replicas drop a write whose dot they know already, so no dot
 * may repeat: sequence numbers strictly grow within a boot, and a boot number is never used twice (rules.md A2).
 */
public final class DotMint {
    private final ShardRange range;
    private Actor self;
    private long next;

    public DotMint(Actor self, ShardRange range) {
        this.range = range;
        this.self = self;
        use(self.boot());
    }

    /** Continues under a boot number that is on disk. */
    public void use(long boot) {
        self = new Actor(self.cluster(), self.node(), boot);
        next = sequenceFrom(1);
    }

    public long boot() {
        return self.boot();
    }

    /** The dot the next {@link #mint} returns. */
    Dot peek() {
        return new Dot(self, next);
    }

    Dot mint() {
        Dot dot = peek();
        next = sequenceFrom(next + 1);
        return dot;
    }

    /** This loop's first sequence number that is not below {@code lowest}. No two loops share one (rules.md C2). */
    private long sequenceFrom(long lowest) {
        return range.isAll() ? lowest : lowest + Math.floorMod(range.loop() - lowest, range.loops());
    }

    /**
     * Whether a client's context covers dots of this boot that were never minted: then it is forged, or from before a
     * restore of this node.
     */
    boolean neverMinted(CausalContext seen) {
        return seen.highest(self) >= next;
    }
}
