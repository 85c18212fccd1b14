package dev.quorate.core.snapshot;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.RingVersion;
import java.util.BitSet;

/**
 * What a node tells the others about its part.
 *
 * @param recovering the slots of which the part may lack acknowledged writes; it must not be changed
 */
public record PartReport(NodeId node, RingVersion ring, BitSet recovering) {}
