package dev.quorate.core.gc;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.storage.DueTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Removes ended keys from all members of this cluster and of the linked ones (rules.md G1 to G9, G12, G17).
 *
 * <p>When all have answered the first question, no disk holds a value that these objects superseded. Copies under way were read earlier, so once every
 * floor has passed the rings of that time, every node refuses them. The second question shows that none was stored in between. Only the leader knows of
 * the run: whatever goes wrong, the key waits for the next one. Confined to the event loop.
 */
final class CollectionRun {
    /** Looks at the floor before a run gives up; it usually needs one or two delays, 8 or 16 looks. */
    private static final int MAX_FLOOR_LOOKS = 40;

    /** How often a run repeats a second question, one look apart: four minutes by default, in which a member can restart. */
    private static final int MAX_REPETITIONS = 16;

    /** The calls of a run. Each {@code then} is called once. */
    interface ClusterCalls {
        /** As {@link SpanPoll#ask}, in this cluster. */
        void askForSpans(List<SpanPoll.Question> questions, Consumer<List<Map<NodeId, PeerReply>>> then);

        /**
         * Takes a step for a whole cluster; {@code then} receives null if there is no answer.
         *
         * @param empty the answers that members of this cluster have given for the span of the keys
         */
        void take(
                int cluster,
                PeerRequest.OfCollection step,
                Map<NodeId, PeerReply> empty,
                Consumer<@Nullable PeerReply> then);
    }

    private final NodeContext node;
    private final Duration floorTick;
    private final CollectionPace pace;
    private final ClusterCalls calls;
    private final HomeKeys home;
    private final CollectionCounters counters;
    private final List<Integer> clusters;
    private final List<Integer> links;
    private final VouchedPortions vouched;
    private final SortedSet<Integer> inTheWay = new TreeSet<>();
    // By position in clusters. Each is 0 until it is read from the voters after the first question: a copy may have
    // been read under any ring before that (rules.md G8).
    private final long[] ringsToPass;
    private Runnable done = () -> {};
    // Whether batches wait for their second question that need the linked clusters, and that do not.
    private boolean withLinks;
    private boolean withoutLinks;
    private boolean interrupted;
    private long collectedKeys;
    private long postponedKeys;
    private int repetitions;
    private int oldestLeftSeconds = DueTable.NEVER;

    CollectionRun(
            LocalReplica local,
            int ownCluster,
            CollectionPace pace,
            ClusterCalls calls,
            HomeKeys home,
            CollectionCounters counters) {
        this.node = local.node();
        this.floorTick = local.lifetimes().config().floorTick();
        this.pace = pace;
        this.calls = calls;
        this.home = home;
        this.counters = counters;
        this.links = MemberPoll.linksOf(node.ring().state());
        this.clusters = Stream.concat(Stream.of(ownCluster), links.stream()).toList();
        this.vouched = new VouchedPortions(node, counters, this::postpone);
        this.ringsToPass = new long[clusters.size()];
    }

    /** When the oldest key ended that waits for the next run, or an earlier time; {@link DueTable#NEVER} if there is none. */
    int oldestLeftSeconds() {
        return oldestLeftSeconds;
    }

    /** The clusters that did not answer, or have a link that this one lacks. */
    SortedSet<Integer> inTheWay() {
        return inTheWay;
    }

    /** Whether it has left keys because an answer was missing, or a floor did not rise. */
    boolean wasInterrupted() {
        return interrupted;
    }

    boolean hasCollected() {
        return collectedKeys > 0;
    }

    boolean hasCollectedMost() {
        return collectedKeys > postponedKeys;
    }

    boolean takesMore() {
        return !interrupted && vouched.hasRoom();
    }

    /** Asks the first question for one more portion. */
    void add(List<KeyBatch> portion, Runnable then) {
        askFirst(portion, new FirstQuestion(), then);
    }

    /** Waits for the floors, asks the second question for all portions, and removes their keys. */
    void finish(Runnable then) {
        done = then;
        watchFloors(0);
    }

    private void askFirst(List<KeyBatch> batches, FirstQuestion question, Runnable then) {
        new Waves<>(node.clock(), pace, calls, question).run(batches, (unanswered, unasked) -> {
            if (unanswered.isEmpty()) {
                vouched.add(question.answered, then);
                return;
            }
            // A member may only be restarting, so the run goes on with the batches that all have answered.
            interrupted = true;
            unanswered.forEach(batch -> postpone(batch.size(), batch.oldestSeconds()));
            boolean onlyLinksFailed = unanswered.stream().allMatch(this::needsLinks);
            List<KeyBatch> rest = new ArrayList<>();
            for (KeyBatch batch : unasked) {
                if (onlyLinksFailed && !needsLinks(batch)) {
                    rest.add(batch);
                } else {
                    postpone(batch.size(), batch.oldestSeconds());
                }
            }
            askFirst(rest, question, then);
        });
    }

    private final class FirstQuestion implements Waves.BatchStep<KeyBatch> {
        final List<VouchedBatch> answered = new ArrayList<>();

        @Override
        public int keysOf(KeyBatch batch) {
            return batch.size();
        }

        @Override
        public SpanPoll.Question spanOf(KeyBatch batch) {
            return batch.span(List.of());
        }

        @Override
        public void take(KeyBatch gathered, Map<NodeId, PeerReply> empty, Consumer<Boolean> then) {
            KeyBatch batch = gathered.sorted();
            PeerRequest.Vouch question = new PeerRequest.Vouch(batch.keys(batch.all()), List.of());
            ask(needsLinks(batch), empty, cluster -> question, PeerReply.Vouched.class, answers -> {
                if (answers == null || !areAllAsked(answers)) {
                    then.accept(false);
                    return;
                }
                VouchedBatch first = new VouchedBatch(batch, answers);
                int agreed = first.positions().cardinality();
                postpone(batch.size() - agreed, batch.oldestSeconds());
                if (agreed > 0) {
                    answered.add(first);
                    withLinks |= needsLinks(batch);
                    withoutLinks |= !needsLinks(batch);
                }
                then.accept(true);
            });
        }
    }

    /** A cluster that is not asked could bring an old value back through one that is (rules.md L10). */
    private boolean areAllAsked(List<PeerReply.Vouched> answers) {
        for (int i = 1; i < answers.size(); i++) {
            if (!clusters.containsAll(answers.get(i).links())) {
                inTheWay.add(clusters.get(i));
                return false;
            }
        }
        return answers.get(0).links().equals(links);
    }

    private void watchFloors(int looks) {
        if (vouched.isEmpty()) {
            end();
            return;
        }
        if (looks == MAX_FLOOR_LOOKS) {
            giveUp(List.of(), () -> watchFloors(0));
            return;
        }
        IntFunction<PeerRequest.OfCollection> raise = cluster -> new PeerRequest.RaiseFloor(ringsToPass[cluster]);
        ask(withLinks, new TreeMap<>(), raise, PeerReply.FloorWatched.class, answers -> {
            boolean passed = answers != null;
            for (int i = 0; answers != null && i < answers.size(); i++) {
                ringsToPass[i] = answers.get(i).above();
                boolean risen = answers.get(i).floor() > ringsToPass[i];
                passed &= risen;
                if (!risen && looks + 1 == MAX_FLOOR_LOOKS) {
                    inTheWay.add(clusters.get(i));
                }
            }
            // Also after it has passed, so that all members have that ring.
            node.timers().after(floorTick, passed ? this::nextPortion : () -> watchFloors(looks + 1));
        });
    }

    private void nextPortion() {
        if (vouched.isEmpty()) {
            end();
        } else {
            vouched.take(this::askAgain);
        }
    }

    /** Between the first question and the rise of the floor, an old value may have moved to a member that had answered (rules.md G2). */
    private void askAgain(List<VouchedBatch> batches) {
        List<VouchedBatch> possible = new ArrayList<>();
        for (VouchedBatch first : batches) {
            if (withLinks || !needsLinks(first.batch())) {
                possible.add(first);
            } else {
                postponeWhole(first);
            }
        }
        new Waves<>(node.clock(), pace, calls, new SecondQuestion()).run(possible, (unanswered, unasked) -> {
            if (unanswered.isEmpty()) {
                nextPortion();
            } else {
                repeatLater(Stream.concat(unanswered.stream(), unasked.stream()).toList());
            }
        });
    }

    private final class SecondQuestion implements Waves.BatchStep<VouchedBatch> {
        @Override
        public int keysOf(VouchedBatch first) {
            return first.batch().size();
        }

        @Override
        public SpanPoll.Question spanOf(VouchedBatch first) {
            return first.batch().span(first.moments(0));
        }

        @Override
        public void take(VouchedBatch first, Map<NodeId, PeerReply> empty, Consumer<Boolean> then) {
            List<KeyDigest> keys = first.batch().keys(first.batch().all());
            IntFunction<PeerRequest.OfCollection> question =
                    cluster -> new PeerRequest.Vouch(keys, first.moments(cluster));
            ask(needsLinks(first.batch()), empty, question, PeerReply.Vouched.class, answers -> {
                if (answers == null || !haveFloorsPassed(answers)) {
                    then.accept(false);
                } else {
                    collect(first, confirmed(first, answers), empty, () -> then.accept(true));
                }
            });
        }
    }

    private boolean haveFloorsPassed(List<PeerReply.Vouched> answers) {
        return IntStream.range(0, answers.size()).allMatch(i -> answers.get(i).floor() > ringsToPass[i]);
    }

    /** A member is away, or has only just returned and lacks the latest ring. The first answers stay valid however long ago they were given. */
    private void repeatLater(List<VouchedBatch> rest) {
        if (repetitions < MAX_REPETITIONS) {
            repetitions++;
            counters.repeated().increment();
            node.timers().after(floorTick, () -> askAgain(rest));
        } else {
            giveUp(rest, () -> askAgain(rest));
        }
    }

    /** The positions of the keys that may be removed after these second answers. */
    private BitSet confirmed(VouchedBatch first, List<PeerReply.Vouched> answers) {
        // This ring has the floor, so it shows each bucket that a link could carry before the floor rose (rules.md
        // G17).
        boolean mayHaveLeft = !first.batch().concernsLinks()
                && !home.areStillAtHome(node.ring().state().buckets());
        if (mayHaveLeft || !areAllAsked(answers)) {
            interrupted = true;
            return new BitSet();
        }
        BitSet confirmed = first.positions();
        for (int i = 0; i < answers.size(); i++) {
            confirm(confirmed, first.byCluster().get(i), answers.get(i));
        }
        clusters.subList(0, answers.size()).forEach(inTheWay::remove);
        return confirmed;
    }

    /** Clears the positions of the keys for which a cluster does not repeat its first answer. */
    private void confirm(BitSet positions, PeerReply.Vouched first, PeerReply.Vouched second) {
        if (!hasSameMembers(first, second)) {
            positions.clear();
            return;
        }
        SortedMap<NodeId, BitSet> held = new TreeMap<>();
        first.testimonies().forEach(testimony -> held.put(testimony.moment().node(), testimony.holding()));
        for (Testimony testimony : second.testimonies()) {
            positions.andNot(testimony.objecting());
            // Also a member that has gained the record may have held an old value in between (rules.md G3).
            BitSet changed = (BitSet) testimony.holding().clone();
            changed.xor(held.getOrDefault(testimony.moment().node(), new BitSet()));
            positions.andNot(changed);
        }
    }

    /** Whether a cluster had the same members at both questions, and no other in between (rules.md G9). */
    private static boolean hasSameMembers(PeerReply.Vouched first, PeerReply.Vouched second) {
        return first.admitted() == second.admitted() && nodesOf(first).equals(nodesOf(second));
    }

    private static List<NodeId> nodesOf(PeerReply.Vouched vouched) {
        return vouched.testimonies().stream()
                .map(testimony -> testimony.moment().node())
                .toList();
    }

    private void collect(VouchedBatch first, BitSet confirmed, Map<NodeId, PeerReply> empty, Runnable then) {
        postpone(
                first.positions().cardinality() - confirmed.cardinality(),
                first.batch().oldestSeconds());
        if (confirmed.isEmpty()) {
            then.run();
        } else {
            collectedKeys += confirmed.cardinality();
            PeerRequest.Collect request = new PeerRequest.Collect(first.batch().keys(confirmed));
            ask(needsLinks(first.batch()), empty, cluster -> request, PeerReply.Pong.class, answers -> then.run());
        }
    }

    private boolean needsLinks(KeyBatch batch) {
        return batch.concernsLinks() && clusters.size() > 1;
    }

    /** Asks all {@link #clusters}, or only this one. {@code then} receives their answers in that order; null if one is missing. */
    private <R extends PeerReply> void ask(
            boolean linksToo,
            Map<NodeId, PeerReply> empty,
            IntFunction<PeerRequest.OfCollection> step,
            Class<R> expected,
            Consumer<@Nullable List<R>> then) {
        int asked = linksToo ? clusters.size() : 1;
        SortedMap<Integer, Optional<R>> answers = new TreeMap<>();
        for (int i = 0; i < asked; i++) {
            int position = i;
            calls.take(clusters.get(i), step.apply(i), empty, reply -> {
                answers.put(
                        position,
                        Optional.ofNullable(reply).filter(expected::isInstance).map(expected::cast));
                if (!expected.isInstance(reply)) {
                    inTheWay.add(clusters.get(position));
                }
                if (answers.size() == asked) {
                    List<R> given =
                            answers.values().stream().flatMap(Optional::stream).toList();
                    then.accept(given.size() == asked ? given : null);
                }
            });
        }
    }

    /** A linked cluster may be at fault, so the batches that need none get another try alone. */
    private void giveUp(List<VouchedBatch> taken, Runnable tryAlone) {
        interrupted = true;
        if (withLinks && withoutLinks) {
            withLinks = false;
            tryAlone.run();
        } else {
            taken.forEach(this::postponeWhole);
            end();
        }
    }

    private void end() {
        vouched.close();
        done.run();
    }

    private void postponeWhole(VouchedBatch first) {
        postpone(first.positions().cardinality(), first.batch().oldestSeconds());
    }

    private void postpone(int keys, int oldestSeconds) {
        if (keys > 0) {
            counters.postponed().add(keys);
            postponedKeys += keys;
            oldestLeftSeconds = Math.min(oldestLeftSeconds, oldestSeconds);
        }
    }
}
