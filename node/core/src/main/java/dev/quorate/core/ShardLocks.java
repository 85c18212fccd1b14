package dev.quorate.core;

import dev.quorate.core.coordination.transaction.TransactionPause;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.Loops;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.LockCensus.MemberLocks;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest.CountLocks;
import dev.quorate.core.ring.Feature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A member's side of a {@link LockPoll}: it pauses the transactions of all its shards, and adds up their counts. Confined to one event loop. */
final class ShardLocks {
    private final List<Shard> shards;
    private final Shard own;
    private final NodeContext node;
    private final Loops loops;

    ShardLocks(List<Shard> shards, Shard own, Loops loops) {
        this.shards = shards;
        this.own = own;
        this.node = own.replica().node();
        this.loops = loops;
    }

    void count(NodeId from, CountLocks request, Duration timeout, Consumer<PeerReply> answer) {
        if (!own.state().servesPeer(node, from) || !node.ring().state().allows(Feature.WHOLE_BACKUPS)) {
            answer.accept(PeerReply.Refused.NOT_READY);
            return;
        }
        Duration patience = Collections.min(
                List.of(request.pause().dividedBy(2), timeout.multipliedBy(3).dividedBy(4)));
        List<SortedMap<Integer, Long>> parts = new ArrayList<>();
        for (int loop = 0; loop < shards.size(); loop++) {
            Shard shard = shards.get(loop);
            Consumer<SortedMap<Integer, Long>> here = loops.answerFrom(loop, part -> {
                parts.add(part);
                if (parts.size() == shards.size()) {
                    answer.accept(sum(parts));
                }
            });
            Runnable report = () -> here.accept(shard.replica().locks().byBucket());
            loops.send(loop, () -> {
                TransactionPause pause = shard.transactionPause();
                if (request.pause().isZero()) {
                    pause.end(request.pauseId());
                    report.run();
                } else {
                    pause.begin(request.pauseId(), request.pause(), patience, report);
                }
            });
        }
    }

    private PeerReply sum(List<SortedMap<Integer, Long>> parts) {
        SortedMap<Integer, Long> counts = new TreeMap<>();
        parts.forEach(part -> part.forEach((bucketId, count) -> counts.merge(bucketId, count, Long::sum)));
        return new PeerReply.LocksCounted(new MemberLocks(own.boot(), counts));
    }
}
