package dev.quorate.core.gc;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.Testimony;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The clusters that one run asks: this one, and then those that were linked with it when the run began. All answers come in that order. It remembers
 * who has not answered, so that a silent member or link costs one timeout and not one for each batch. Confined to the event loop.
 */
final class InvolvedClusters {
    private final CollectionContext context;
    private final List<Integer> links;
    private final List<Integer> clusters;
    private final SortedSet<Integer> obstacles = new TreeSet<>();
    private final SortedSet<NodeId> silentMembers = new TreeSet<>();
    private boolean linkHasFailed;

    InvolvedClusters(CollectionContext context) {
        this.context = context;
        this.links = MemberPoll.linksOf(context.node().ring().state());
        this.clusters =
                Stream.concat(Stream.of(context.ownCluster()), links.stream()).toList();
    }

    int size() {
        return clusters.size();
    }

    boolean needsLinks(KeyBatch batch) {
        return batch.concernsLinks() && clusters.size() > 1;
    }

    /** The numbers of the clusters that did not answer, or have a link that this one lacks. */
    SortedSet<Integer> obstacles() {
        return obstacles;
    }

    void noteObstacle(int position) {
        obstacles.add(clusters.get(position));
        linkHasFailed |= position > 0;
    }

    /** The first so many clusters have confirmed a batch. */
    void clearObstacles(int count) {
        clusters.subList(0, count).forEach(obstacles::remove);
    }

    boolean linkHasFailed() {
        return linkHasFailed;
    }

    /** False if a holder of the batch, or a link that it needs, has failed since {@link #forgetFailures}. */
    boolean mayAnswer(KeyBatch batch, Outsiders outsiders) {
        return !(linkHasFailed && needsLinks(batch))
                && outsiders.of(batch.span()).keySet().containsAll(silentMembers);
    }

    void forgetFailures() {
        silentMembers.clear();
        linkHasFailed = false;
    }

    /** Whether these answers name no further cluster. One that is not asked could bring an old value back through one that is (rules.md L10). */
    boolean areAll(List<PeerReply.Vouched> answers) {
        for (int i = 1; i < answers.size(); i++) {
            if (!clusters.containsAll(answers.get(i).links())) {
                noteObstacle(i);
                return false;
            }
        }
        return answers.get(0).links().equals(links);
    }

    /**
     * @param since by the position of a cluster, the moments of its members' first votes; none for the first probe
     * @param then receives null if an answer is missing
     */
    void probe(
            KeyBatch batch,
            Outsiders outsiders,
            IntFunction<List<Testimony.Moment>> since,
            Consumer<@Nullable List<PeerReply.Vouched>> then) {
        List<KeyDigest> keys = batch.keys(batch.all());
        IntFunction<PeerRequest.OfCollection> probe = position -> new PeerRequest.Vouch(keys, since.apply(position));
        ask(needsLinks(batch), outsiders.of(batch.span()), probe, PeerReply.Vouched.class, then);
    }

    /** Has the holders remove the keys at these positions. A holder that misses it keeps its records for the next run. */
    void purge(KeyBatch batch, BitSet positions, Outsiders outsiders, Runnable done) {
        PeerRequest.Collect purge = new PeerRequest.Collect(batch.keys(positions));
        ask(
                needsLinks(batch),
                outsiders.of(batch.span()),
                position -> purge,
                PeerReply.Pong.class,
                answers -> done.run());
    }

    /** @param then receives null if an answer is missing */
    void raiseWatermarks(boolean linksToo, long[] above, Consumer<@Nullable List<PeerReply.FloorWatched>> then) {
        ask(
                linksToo,
                new TreeMap<>(),
                position -> new PeerRequest.RaiseFloor(above[position]),
                PeerReply.FloorWatched.class,
                then);
    }

    private <R extends PeerReply> void ask(
            boolean linksToo,
            Map<NodeId, Outsiders.EmptyVote> outsiders,
            IntFunction<PeerRequest.OfCollection> step,
            Class<R> expected,
            Consumer<@Nullable List<R>> then) {
        int asked = linksToo ? clusters.size() : 1;
        SortedMap<Integer, Optional<R>> answers = new TreeMap<>();
        for (int i = 0; i < asked; i++) {
            int position = i;
            Consumer<@Nullable PeerReply> note = reply -> {
                answers.put(
                        position,
                        Optional.ofNullable(reply).filter(expected::isInstance).map(expected::cast));
                if (!expected.isInstance(reply)) {
                    noteObstacle(position);
                }
                if (answers.size() == asked) {
                    List<R> given =
                            answers.values().stream().flatMap(Optional::stream).toList();
                    then.accept(given.size() == asked ? given : null);
                }
            };
            if (position == 0) {
                context.members()
                        .take(step.apply(0), outsiders, MemberPoll.CALL_TIMEOUT, silentMembers::add, note::accept);
            } else {
                context.links().call(clusters.get(position), step.apply(position), note);
            }
        }
    }
}
