package dev.quorate.core.gc;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.MerkleTree;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the members whether they hold anything in the spans of some batches of keys, with one message to each. A member that holds nothing there has given
 * its answer for every key of the batch, and need not receive them (rules.md G12). Confined to the event loop.
 */
final class SpanPoll {
    /**
     * The leaves in which the keys of a batch lie, both included.
     *
     * @param since as in {@link PeerRequest.Vouch}
     */
    record Question(int firstLeaf, int lastLeaf, List<Testimony.Moment> since) {
        static Question about(List<KeyDigest> keys, List<Testimony.Moment> since) {
            IntSummaryStatistics leaves =
                    keys.stream().mapToInt(key -> MerkleTree.leafOf(key.hash())).summaryStatistics();
            return new Question(leaves.getMin(), leaves.getMax(), since);
        }
    }

    /** The spans about which one member is asked, and the positions of their questions. */
    private record Inquiry(List<PeerRequest.SpanAsked> spans, List<Integer> positions) {}

    private final NodeContext node;
    private final RingState ring;
    private final Map<NodeId, Inquiry> inquiries = new TreeMap<>();
    private final List<Map<NodeId, PeerReply>> answers = new ArrayList<>();
    private int ended;

    private SpanPoll(NodeContext node) {
        this.node = node;
        this.ring = node.ring().state();
    }

    /**
     * @param questions at most {@link PeerRequest.VouchForSpans#MAX_SPANS}
     * @param then receives for each question the answers of the members that need no keys; none below the level of such answers
     */
    static void ask(
            NodeContext node,
            OwnNode own,
            List<Question> questions,
            Duration timeout,
            Consumer<List<Map<NodeId, PeerReply>>> then) {
        SpanPoll poll = new SpanPoll(node);
        questions.forEach(poll::add);
        poll.send(own, timeout, then);
    }

    private void add(Question question) {
        int position = answers.size();
        answers.add(new TreeMap<>());
        if (!ring.allows(Feature.SCALABLE_COLLECTION)) {
            return;
        }
        // Owners nearly always hold something, so they get the keys at once.
        TreeSet<NodeId> others = new TreeSet<>(ring.withDisks());
        int slot = KeyHash.firstOf(question.firstLeaf, LeafSums.DEPTH)
                .slot(ring.table().log2Slots());
        ring.table().owners(slot).forEach(others::remove);
        Map<NodeId, Testimony.Moment> since = new TreeMap<>();
        question.since.forEach(moment -> since.put(moment.node(), moment));
        for (NodeId member : others) {
            Inquiry inquiry =
                    inquiries.computeIfAbsent(member, first -> new Inquiry(new ArrayList<>(), new ArrayList<>()));
            inquiry.spans.add(new PeerRequest.SpanAsked(question.firstLeaf, question.lastLeaf, since.get(member)));
            inquiry.positions.add(position);
        }
    }

    private void send(OwnNode own, Duration timeout, Consumer<List<Map<NodeId, PeerReply>>> then) {
        if (inquiries.isEmpty()) {
            then.accept(answers);
        }
        inquiries.forEach((member, inquiry) ->
                node.ask(member, own, new PeerRequest.VouchForSpans(List.copyOf(inquiry.spans)), timeout, reply -> {
                    note(member, inquiry, reply);
                    if (++ended == inquiries.size()) {
                        then.accept(answers);
                    }
                }));
    }

    private void note(NodeId member, Inquiry inquiry, @Nullable PeerReply reply) {
        if (!(reply instanceof PeerReply.SpansVouched vouched)) {
            return;
        }
        for (PeerReply.EmptySpans shard : vouched.shards()) {
            Testimony nothing = new Testimony(shard.moment(), new BitSet(0), new BitSet(0));
            PeerReply answer = MemberPoll.vouched(List.of(nothing), shard.floor(), ring);
            shard.positions().get(0, inquiry.positions.size()).stream()
                    .forEach(span -> answers.get(inquiry.positions.get(span)).put(member, answer));
        }
    }
}
