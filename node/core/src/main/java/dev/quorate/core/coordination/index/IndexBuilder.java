package dev.quorate.core.coordination.index;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.BuildProgress;
import dev.quorate.core.ring.Index;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.RateRange;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds the indexes that are not ready, while this node is the leading voter. They take turns, one step at a time, so one that waits holds up no other.
 * Two nodes that both take themselves for the leader only do the work twice. Confined to the first event loop.
 */
final class IndexBuilder {
    /** Between two looks at who leads, and between two tries of a step that fails. */
    private static final Duration INTERVAL = Duration.ofMillis(250);

    /** Between two notes of a build's progress, each of which makes all nodes store the ring. The next builder repeats so much work. */
    private static final Duration NOTE_INTERVAL = Duration.ofMinutes(1);

    private static final RateRange KEYS_PER_SECOND = RateRange.atLeast(2_000);

    private final Indexes indexes;
    private final NodeContext node;
    private final BuildVoters voters;
    private final BackgroundThrottle throttle;
    private final Metrics.Counter visited;
    // By the id of the index.
    private final SortedMap<Integer, RunningBuild> builds = new TreeMap<>();
    private boolean running;

    private final class RunningBuild {
        final IndexBuild build;
        long dueNanos = node.clock().nanos();
        long noteDueNanos = dueNanos + NOTE_INTERVAL.toNanos();

        RunningBuild(Index index) {
            this.build = new IndexBuild(indexes, index, visited);
        }
    }

    IndexBuilder(Indexes indexes, BuildVoters voters, BackgroundThrottle throttle) {
        this.indexes = indexes;
        this.node = indexes.local.node();
        this.voters = voters;
        this.throttle = throttle;
        throttle.limit(BackgroundActivity.INDEX_BUILD, KEYS_PER_SECOND, RateRange.UNLIMITED);
        this.visited = node.metrics().counter("index_build_keys_total", "Keys that builds of indexes have passed");
        node.metrics().gauge("index_builds", "Indexes that this node builds", builds::size);
        node.metrics()
                .gauge(
                        "index_builds_stalled",
                        "Builds of indexes whose last step has failed",
                        () -> builds.values().stream()
                                .filter(each -> !each.build.obstacle().isEmpty())
                                .count());
    }

    /** It sets no timer while all indexes are ready. */
    void start() {
        node.ring().onChange((before, now) -> wake());
        wake();
    }

    private void wake() {
        if (!running && !unready().isEmpty()) {
            running = true;
            node.timers().after(Duration.ZERO, this::next);
        }
    }

    List<BuildProgress> progress() {
        return builds.values().stream()
                .map(each -> BuildProgress.of(each.build.index(), each.build.obstacle()))
                .toList();
    }

    private List<Index> unready() {
        return node.ring().state().buckets().buckets().stream()
                .flatMap(bucket -> bucket.indexes().all().stream())
                .filter(index -> !index.isReady())
                .toList();
    }

    private void next() {
        List<Index> unready = unready();
        List<Index> own = voters.leads() ? unready : List.of();
        builds.keySet().retainAll(own.stream().map(Index::id).toList());
        own.forEach(index -> builds.computeIfAbsent(index.id(), id -> new RunningBuild(index)));
        running = !unready.isEmpty();
        long nowNanos = node.clock().nanos();
        RunningBuild due = builds.values().stream()
                .filter(each -> each.dueNanos - nowNanos <= 0)
                .min(Comparator.comparingLong(each -> each.dueNanos - nowNanos))
                .orElse(null);
        if (due == null) {
            if (running) {
                node.timers().after(INTERVAL, this::next);
            }
        } else if (due.build.index().isReady() || due.noteDueNanos - nowNanos <= 0) {
            note(due);
        } else {
            step(due);
        }
    }

    private void step(RunningBuild due) {
        due.build.step(throttle.wantsShortPages(), keys -> {
            due.dueNanos = node.clock().nanos() + (due.build.obstacle().isEmpty() ? 0 : INTERVAL.toNanos());
            throttle.after(BackgroundActivity.INDEX_BUILD, keys, 0, this::next);
        });
    }

    private void note(RunningBuild due) {
        Index built = due.build.index();
        voters.noteProgress(built, refusal -> {
            if (built.isReady() && refusal != null) {
                due.build.awaitRing(refusal);
            }
            // The ring shows whether the index is ready. Until it does, the note is repeated.
            due.dueNanos = node.clock().nanos() + (built.isReady() ? INTERVAL.toNanos() : 0);
            due.noteDueNanos = node.clock().nanos() + NOTE_INTERVAL.toNanos();
            node.timers().after(Duration.ZERO, this::next);
        });
    }
}
