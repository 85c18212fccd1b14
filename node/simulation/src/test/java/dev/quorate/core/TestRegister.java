package dev.quorate.core;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeServices;
import dev.quorate.core.peer.MoveReport;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.BootSource;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The whole node as its shard gets it in tests: the test takes the place of the voters. */
abstract class TestRegister implements NodeServices {
    private final NodeServices whole;

    TestRegister(NodeServices whole) {
        this.whole = whole;
    }

    /** The change that a report asks for; null if its attempt is not under way in that ring. */
    static UnaryOperator<RingEdit> changeOf(MoveReport report, RingState ring) {
        for (Move move : ring.currentMoves().values()) {
            if (report.equals(new MoveReport.Finished(move.slot(), move.id(), move.attempt()))) {
                return edit -> edit.finish(move);
            }
            if (report.equals(new MoveReport.Again(move.slot(), move.id(), move.attempt()))) {
                return edit -> edit.again(move);
            }
        }
        return null;
    }

    @Override
    public boolean hasUnrecordedLoss() {
        return false;
    }

    @Override
    public boolean mayHaveForgottenReports() {
        return false;
    }

    @Override
    public void fetchRing(NodeId peer, Runnable then) {
        whole.fetchRing(peer, then);
    }

    @Override
    public void readRing(Duration timeout, Consumer<Long> then) {
        whole.readRing(timeout, then);
    }

    @Override
    public void restartFeeds(Duration timeout, Consumer<Boolean> committed) {
        whole.restartFeeds(timeout, committed);
    }

    @Override
    public long ringOf(NodeId node) {
        return whole.ringOf(node);
    }

    @Override
    public long oldestRingInUse() {
        return whole.oldestRingInUse();
    }

    @Override
    public BootSource boots() {
        return whole.boots();
    }

    @Override
    public void acquireMovePermit(MoveSide side, Runnable granted) {
        whole.acquireMovePermit(side, granted);
    }

    @Override
    public void releaseMovePermit(MoveSide side) {
        whole.releaseMovePermit(side);
    }
}
