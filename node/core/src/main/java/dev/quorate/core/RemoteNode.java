package dev.quorate.core;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.Loops;
import dev.quorate.core.node.NodeServices;
import dev.quorate.core.peer.MoveReport;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.BootSource;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The {@link WholeNode} for a shard on another event loop: requests are passed to the first loop, and questions are answered from the latest values that came
 * from there. Confined to the shard's loop.
 */
final class RemoteNode implements NodeServices, BootSource, PeerCalls.Verdicts {
    /**
     * What the first loop knows of the members. It arrives a moment late, like gossip.
     *
     * @param unusable the members that get no requests, with the reason
     */
    record MemberFacts(
            SortedMap<NodeId, Long> rings,
            SortedMap<NodeId, String> unusable,
            long oldestRingInUse,
            boolean forgetful,
            boolean unrecordedLoss) {
        static final MemberFacts UNKNOWN =
                new MemberFacts(Collections.emptySortedMap(), Collections.emptySortedMap(), 0, true, true);
    }

    private final NodeServices whole;
    private final CurrentRing ring;
    private final Loops loops;
    private MemberFacts facts = MemberFacts.UNKNOWN;
    private long boot;

    RemoteNode(NodeServices whole, CurrentRing ring, Loops loops) {
        this.whole = whole;
        this.ring = ring;
        this.loops = loops;
        this.boot = whole.boots().current();
    }

    void learn(MemberFacts latest) {
        facts = latest;
    }

    void adopt(RingState durable) {
        ring.adopt(durable);
    }

    void useBoot(long renewed) {
        boot = renewed;
    }

    @Override
    public void fetchRing(NodeId peer, Runnable then) {
        Runnable here = loops.back(Loops.FIRST, then);
        loops.send(Loops.FIRST, () -> whole.fetchRing(peer, here));
    }

    @Override
    public void readRing(Duration timeout, Consumer<Long> then) {
        Consumer<Long> here = loops.answerFrom(Loops.FIRST, then);
        loops.send(Loops.FIRST, () -> whole.readRing(timeout, here));
    }

    @Override
    public long ringOf(NodeId node) {
        return facts.rings().getOrDefault(node, 0L);
    }

    @Override
    public long oldestRingInUse() {
        return facts.oldestRingInUse();
    }

    @Override
    public void report(MoveReport report, Consumer<MoveReport.ReportOutcome> done) {
        Consumer<MoveReport.ReportOutcome> here = loops.answerFrom(Loops.FIRST, done);
        loops.send(Loops.FIRST, () -> whole.report(report, here));
    }

    @Override
    public void restartFeeds(Duration timeout, Consumer<Boolean> committed) {
        Consumer<Boolean> here = loops.answerFrom(Loops.FIRST, committed);
        loops.send(Loops.FIRST, () -> whole.restartFeeds(timeout, here));
    }

    @Override
    public boolean mayHaveForgottenReports() {
        return facts.forgetful();
    }

    @Override
    public boolean hasUnrecordedLoss() {
        return facts.unrecordedLoss();
    }

    @Override
    public BootSource boots() {
        return this;
    }

    @Override
    public long current() {
        return boot;
    }

    @Override
    public CompletionStage<Long> renewAbove(long startNo) {
        return loops.call(Loops.FIRST, () -> whole.boots().renewAbove(startNo));
    }

    @Override
    public void acquireMovePermit(MoveSide side, Runnable granted) {
        Runnable here = loops.back(Loops.FIRST, granted);
        loops.send(Loops.FIRST, () -> whole.acquireMovePermit(side, here));
    }

    @Override
    public void releaseMovePermit(MoveSide side) {
        loops.send(Loops.FIRST, () -> whole.releaseMovePermit(side));
    }

    @Override
    public boolean usable(NodeId peer) {
        return !facts.unusable().containsKey(peer);
    }

    @Override
    public String unusableBecause(NodeId peer) {
        return facts.unusable().getOrDefault(peer, "");
    }
}
