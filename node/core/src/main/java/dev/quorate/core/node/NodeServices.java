package dev.quorate.core.node;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.MoveReport;
import dev.quorate.core.runtime.BootSource;
import java.time.Duration;
import java.util.function.Consumer;

/** All that a shard needs of its node as a whole. Called on the shard's event loop, where callbacks run as well. */
public interface NodeServices {
    /** The side that a node has in a move. */
    enum MoveSide {
        SOURCE,
        TARGET
    }

    /** Asks a peer for its ring. {@code then} runs once: after this shard has adopted the ring, or when the request failed. */
    void fetchRing(NodeId peer, Runnable then);

    /** Asks a majority of the voters. {@code then} receives a packed version that no ring committed before this call exceeds, or 0. */
    void readRing(Duration timeout, Consumer<Long> then);

    /** The packed version of the ring that a node is known to have on its disk and to use; 0 if unknown. */
    long ringOf(NodeId node);

    /** The lowest {@link #ringOf} among the other living members. */
    long oldestRingInUse();

    /** Requests a change of the ring. The ring itself tells whether it was committed; the outcome only tells whether to ask again. */
    void report(MoveReport report, Consumer<MoveReport.ReportOutcome> done);

    /** Makes the cursors of all change feeds expire. This shard has adopted that ring when {@code committed} receives true. */
    void restartFeeds(Duration timeout, Consumer<Boolean> committed);

    /** Whether this node, before it lost its disk, may have made a report that it does not know any more. */
    boolean mayHaveForgottenReports();

    /** Whether this node may lack entries of indexes with N=1, which the ring of this shard has not replaced yet. */
    boolean hasUnrecordedLoss();

    /** A renewal completes when all shards mint dots with the new number. */
    BootSource boots();

    /** Runs {@code granted}, perhaps at once, when the node has room for one more move. */
    void acquireMovePermit(MoveSide side, Runnable granted);

    void releaseMovePermit(MoveSide side);
}
