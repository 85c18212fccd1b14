package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientIndexQuery;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Index;
import dev.quorate.core.runtime.Watched;
import dev.quorate.simulation.check.RegisterCall;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimEventLoop;
import dev.quorate.simulation.world.SimLoops;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pages through one partition of an index at random nodes. A key that a page shows enters its history as a read. So does each entry that the pages pass
 * without showing it, as a read of any value that lacks this entry.
 */
final class IndexQuery {
    private final Stage stage;
    private final SimCluster cluster;
    private final SimRandom random;
    private final List<IndexedKey> keys;
    private final Index index;
    private final @Nullable String tag;
    private final boolean reverse;
    private final int limit;

    /** Of the last key that was shown. It is negated in a reverse query, so that it always grows. */
    private long passedRank = Long.MIN_VALUE;

    /** The start of the page with that key. Any page since then may have covered the entries behind it. */
    private long sinceNanos;

    /** The ids that the index had for the coordinators of the pages. */
    private final List<Integer> indexIds = new ArrayList<>();

    private boolean complete;

    /** @param tag null for an index without a partition field */
    IndexQuery(Stage stage, SimRandom random, List<IndexedKey> keys, Index index, @Nullable String tag) {
        this.stage = stage;
        this.cluster = stage.fleet().first();
        this.random = random;
        this.keys = keys;
        this.index = index;
        this.tag = tag;
        this.reverse = random.chance(0.5);
        this.limit = random.pick(List.of(0, 0, 1, 3));
        this.sinceNanos = stage.world().now();
    }

    /** One for each partition. */
    static List<IndexQuery> ofAll(Stage stage, SimRandom random, List<IndexedKey> keys, Index index) {
        return index.partition().isEmpty()
                ? List.of(new IndexQuery(stage, random, keys, index, null))
                : IndexedValues.TAGS.stream()
                        .map(tag -> new IndexQuery(stage, random, keys, index, tag))
                        .toList();
    }

    boolean isComplete() {
        return complete;
    }

    void begin() {
        ask(Bytes.EMPTY);
    }

    private void ask(Bytes token) {
        List<SimProcess> serving = cluster.serving();
        if (serving.isEmpty()) {
            return;
        }
        ClientIndexQuery query = new ClientIndexQuery(
                IndexWorkload.BUCKET,
                index.name(),
                Stream.ofNullable(tag).map(Bytes::utf8).toList(),
                ClientIndexQuery.FieldRange.ALL,
                reverse,
                limit,
                false,
                false,
                token,
                null);
        long beganNanos = stage.world().now();
        SimProcess process = random.pick(serving);
        SimEventLoop loop = process.loop(random.nextInt(SimLoops.MAX));
        stage.calls().countOperation();
        loop.run(() -> {
            noteIndexOf(process);
            Watched.whenComplete(process.router().queryIndex(query, Duration.ofSeconds(1)), loop, (result, never) -> {
                if (result instanceof Result.Answered<ClientIndexQuery.IndexAnswer> page) {
                    stage.calls().later(0, () -> take(page.answer(), token, beganNanos));
                }
            });
        });
    }

    private void noteIndexOf(SimProcess process) {
        Bucket bucket = process.shard().replica().keyspace().bucket(IndexWorkload.BUCKET);
        Index known = bucket == null ? null : bucket.indexes().named(index.name());
        if (known != null) {
            indexIds.add(known.id());
        }
    }

    private void take(ClientIndexQuery.IndexAnswer page, Bytes token, long beganNanos) {
        if (limit != 0 && page.keys().size() > limit || !token.isEmpty() && token.equals(page.nextPageToken())) {
            violated(Violation.PAGING, "", "exceeds its limit, or does not advance");
            return;
        }
        page.keys().forEach(shown -> take(shown, beganNanos));
        if (page.nextPageToken().isEmpty()) {
            passTo(Long.MAX_VALUE);
            complete = true;
            stage.calls().met("index_queries_complete");
        } else {
            ask(page.nextPageToken());
        }
    }

    private void take(ClientScan.ScannedKey shown, long beganNanos) {
        IndexedKey key = keys.stream()
                .filter(each -> each.name().equals(shown.key().utf8()))
                .findFirst()
                .orElseThrow();
        Bytes value = shown.siblings().get(0).value();
        OptionalInt rank = key.values().ranks().stream()
                .mapToInt(Integer::intValue)
                .filter(each -> (key.values().putsWith(tag, each) & key.values().numberIn(value)) != 0)
                .findFirst();
        if (rank.isEmpty()) {
            violated(Violation.STALE_MATCH, key.name(), "returns " + value.utf8());
        } else if (placeOf(rank.getAsInt()) <= passedRank) {
            violated(Violation.PAGING, key.name(), "returns " + value.utf8() + " out of order");
        } else {
            passTo(placeOf(rank.getAsInt()));
            sinceNanos = beganNanos;
            key.history()
                    .begin(RegisterCall.Verb.GET, beganNanos)
                    .scanned(shown, stage.world().now());
            stage.calls().met("index_keys_shown");
        }
    }

    private long placeOf(int rank) {
        return reverse ? -rank : rank;
    }

    /** A node that has not heard of a drop or a rebuild may answer from entries that nobody keeps any more. */
    private void passTo(long place) {
        if (indexIds.stream().noneMatch(cluster.ring().latest().buckets()::isDropped)) {
            for (IndexedKey key : keys) {
                key.values().ranks().stream()
                        .filter(rank -> placeOf(rank) > passedRank && placeOf(rank) < place)
                        .forEach(rank -> omitted(key, rank));
            }
        }
        passedRank = place;
    }

    private void omitted(IndexedKey key, int rank) {
        long puts = key.values().putsWith(tag, rank) & ((1L << key.history().writes()) - 1);
        if (puts != 0) {
            key.history()
                    .begin(RegisterCall.Verb.GET, sinceNanos)
                    .omitted(puts, stage.world().now());
        }
    }

    private void violated(String invariant, String key, String text) {
        stage.findings().violated(invariant, key, "a page of " + index.name() + " for " + tag + " " + text);
    }
}
