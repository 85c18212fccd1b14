package dev.quorate.core.coordination.write;

import dev.quorate.core.replica.SafetyRules;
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
    private final SafetyRules rules;
    private Actor self;
    private long next;

    public DotMint(Actor self, ShardRange range, SafetyRules rules) {
        this.range = range;
        this.rules = rules;
        this.self = self;
        use(self.boot());
    }

    /** Continues under a boot number that is on disk. */
    public void use(long boot) {
        self = new Actor(self.cluster(), self.node(), boot);
        next = rules.loops().sequenceFrom(rules.firstSequence(boot), range);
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
        next = rules.loops().sequenceFrom(next + 1, range);
        return dot;
    }

    /**
     * Whether a client's context covers dots of this boot that were never minted: then it is forged, or from before a
     * restore of this node.
     */
    boolean neverMinted(CausalContext seen) {
        return seen.highest(self) >= next;
    }
}
