package dev.quorate.core.peer;

import dev.quorate.core.model.NodeId;
import java.util.BitSet;

/**
 * What one member holds of the keys of a {@link PeerRequest.Vouch}, by their positions. It holds nothing of the keys in neither set. The sets are never
 * changed.
 *
 * @param holding it has exactly that object, which has ended by its clock
 * @param objecting it has anything else, or cannot tell
 */
public record Testimony(Moment moment, BitSet holding, BitSet objecting) {
    /**
     * Which process looked, and when.
     *
     * @param removals of its shard before the first look-up
     */
    public record Moment(NodeId node, long boot, long removals) {}
}
