package dev.quorate.core.lifecycle;

import dev.quorate.core.lifecycle.Candidates.KeyBatch;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.storage.DueTable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Removes ended keys from all members of this cluster and of the linked ones (rules.md G1 to G9, G12).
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

    /** @param positions of the keys to which no member objected */
    private record VouchedBatch(KeyBatch batch, BitSet positions, List<PeerReply.Vouched> byCluster) {
        List<Testimony.Moment> moments(int cluster) {
            return byCluster.get(cluster).testimonies().stream()
                    .map(Testimony::moment)
                    .toList();
        }
    }

    private final NodeContext node;
    private final Duration floorTick;
    private final BackgroundThrottle throttle;
    private final ClusterCalls calls;
    private final List<Integer> clusters;
    private final List<Integer> links;
    private final ArrayDeque<KeyBatch> batches;
    private final ArrayDeque<VouchedBatch> vouched = new ArrayDeque<>();
    private final SortedSet<Integer> inTheWay = new TreeSet<>();
    // By position in clusters. Each is 0 until it is read from the voters after the first question: a copy may have
    // been read under any ring before that (rules.md G8).
    private final long[] ringsToPass;
    // The answers for the spans of the next batches, and for that of the present one.
    private final ArrayDeque<Map<NodeId, PeerReply>> emptyAhead = new ArrayDeque<>();
    private Map<NodeId, PeerReply> empty = new TreeMap<>();
    private Runnable done = () -> {};
    private int repetitions;
    private int postponed;
    private int oldestLeftSeconds = DueTable.NEVER;

    CollectionRun(
            LocalReplica local,
            int ownCluster,
            BackgroundThrottle throttle,
            ClusterCalls calls,
            Candidates candidates) {
        this.node = local.node();
        this.floorTick = local.lifetimes().config().floorTick();
        this.throttle = throttle;
        this.calls = calls;
        this.links = MemberPoll.linksOf(node.ring().state());
        this.clusters = Stream.concat(Stream.of(ownCluster), links.stream()).toList();
        this.batches = new ArrayDeque<>(candidates.batches());
        this.ringsToPass = new long[clusters.size()];
    }

    /** Keys that wait for the next run. */
    int postponed() {
        return postponed;
    }

    /** How often it has asked a second question again. */
    int repetitions() {
        return repetitions;
    }

    /** When the oldest of them ended, or an earlier time; {@link DueTable#NEVER} if there is none. */
    int oldestLeftSeconds() {
        return oldestLeftSeconds;
    }

    /** The clusters that did not answer, or have a link that this one lacks. */
    SortedSet<Integer> inTheWay() {
        return inTheWay;
    }

    void run(Runnable then) {
        done = then;
        askFirst();
    }

    private void askFirst() {
        if (batches.isEmpty()) {
            watchFloors(0);
        } else {
            askForSpans(batches, batch -> batch.span(List.of()), () -> askFirst(batches.remove()));
        }
    }

    /** Finds the members that need not receive the keys of the first of these batches. One message to each member also serves the following batches. */
    private <B> void askForSpans(Collection<B> upcoming, Function<B, SpanPoll.Question> question, Runnable then) {
        if (!emptyAhead.isEmpty()) {
            empty = emptyAhead.remove();
            then.run();
            return;
        }
        List<SpanPoll.Question> questions = upcoming.stream()
                .limit(PeerRequest.VouchForSpans.MAX_SPANS)
                .map(question)
                .toList();
        calls.askForSpans(questions, answers -> {
            emptyAhead.addAll(answers);
            askForSpans(upcoming, question, then);
        });
    }

    private void askFirst(KeyBatch batch) {
        PeerRequest.Vouch question = new PeerRequest.Vouch(batch.keys(batch.all()), List.of());
        ask(clustersOf(batch), cluster -> question, PeerReply.Vouched.class, answers -> {
            if (answers == null || !areAllAsked(answers)) {
                postpone(batch, batch.size());
                batches.forEach(rest -> postpone(rest, rest.size()));
                // An answer from before the floor has risen must not count as a second one.
                emptyAhead.clear();
                // A member may only be restarting, so the run goes on with the batches that all have answered.
                watchFloors(0);
                return;
            }
            BitSet positions = batch.all();
            answers.forEach(
                    answer -> answer.testimonies().forEach(testimony -> positions.andNot(testimony.objecting())));
            postpone(batch, batch.size() - positions.cardinality());
            if (!positions.isEmpty()) {
                vouched.add(new VouchedBatch(batch, positions, answers));
            }
            throttle.after(BackgroundActivity.COLLECTION, batch.size(), 0, this::askFirst);
        });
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
        if (vouched.isEmpty() || looks == MAX_FLOOR_LOOKS) {
            giveUp();
            return;
        }
        ask(
                vouched.stream().mapToInt(each -> clustersOf(each.batch)).max().orElseThrow(),
                cluster -> new PeerRequest.RaiseFloor(ringsToPass[cluster]),
                PeerReply.FloorWatched.class,
                answers -> {
                    for (int i = 0; answers != null && i < answers.size(); i++) {
                        ringsToPass[i] = answers.get(i).above();
                    }
                    boolean passed =
                            answers != null && answers.stream().allMatch(answer -> answer.floor() > answer.above());
                    // Also after it has passed, so that all members have that ring.
                    node.timers().after(floorTick, passed ? this::askAgain : () -> watchFloors(looks + 1));
                });
    }

    /** Between the first question and the rise of the floor, an old value may have moved to a member that had answered (rules.md G2). */
    private void askAgain() {
        VouchedBatch first = vouched.peek();
        if (first == null) {
            done.run();
            return;
        }
        askForSpans(vouched, each -> each.batch.span(each.moments(0)), () -> askAgain(first));
    }

    private void askAgain(VouchedBatch first) {
        List<KeyDigest> keys = first.batch.keys(first.batch.all());
        IntFunction<PeerRequest.OfCollection> question = cluster -> new PeerRequest.Vouch(keys, first.moments(cluster));
        ask(clustersOf(first.batch), question, PeerReply.Vouched.class, answers -> {
            if (answers == null || !haveFloorsPassed(answers)) {
                repeatLater();
                return;
            }
            if (!areAllAsked(answers)) {
                giveUp();
                return;
            }
            BitSet confirmed = (BitSet) first.positions.clone();
            for (int i = 0; i < answers.size(); i++) {
                confirm(confirmed, first.byCluster.get(i), answers.get(i));
            }
            clusters.subList(0, answers.size()).forEach(inTheWay::remove);
            collect(confirmed);
        });
    }

    private boolean haveFloorsPassed(List<PeerReply.Vouched> answers) {
        return IntStream.range(0, answers.size()).allMatch(i -> answers.get(i).floor() > ringsToPass[i]);
    }

    /** A member is away, or has only just returned and lacks the latest ring. The first answers stay valid however long ago they were given. */
    private void repeatLater() {
        emptyAhead.clear();
        if (repetitions < MAX_REPETITIONS) {
            repetitions++;
            node.timers().after(floorTick, this::askAgain);
        } else {
            giveUp();
        }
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

    private void collect(BitSet confirmed) {
        VouchedBatch first = vouched.remove();
        postpone(first.batch, first.positions.cardinality() - confirmed.cardinality());
        Runnable next = () -> throttle.after(
                BackgroundActivity.COLLECTION, first.batch.size() + confirmed.cardinality(), 0, this::askAgain);
        if (confirmed.isEmpty()) {
            next.run();
        } else {
            PeerRequest.Collect request = new PeerRequest.Collect(first.batch.keys(confirmed));
            ask(clustersOf(first.batch), cluster -> request, PeerReply.Pong.class, answers -> next.run());
        }
    }

    private int clustersOf(KeyBatch batch) {
        return batch.concernsLinks() ? clusters.size() : 1;
    }

    /** Asks the first so many {@link #clusters}. {@code then} receives their answers in that order; null if one is missing. */
    private <R extends PeerReply> void ask(
            int asked,
            IntFunction<PeerRequest.OfCollection> step,
            Class<R> expected,
            Consumer<@Nullable List<R>> then) {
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

    private void giveUp() {
        vouched.forEach(each -> postpone(each.batch, each.positions.cardinality()));
        vouched.clear();
        done.run();
    }

    private void postpone(KeyBatch batch, int keys) {
        if (keys > 0) {
            postponed += keys;
            oldestLeftSeconds = Math.min(oldestLeftSeconds, batch.oldestSeconds());
        }
    }
}
