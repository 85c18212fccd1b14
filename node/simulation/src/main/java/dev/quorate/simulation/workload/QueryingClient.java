package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientQuery.QueryAnswer;
import dev.quorate.core.operation.ClientScan.ScannedKey;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.workload.QueriedKey.PageCall;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimRandom;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;

/**
 * Pages through one group in either direction, with small limits and at any node. It checks that keys come in order and at most once, and that each page
 * advances. Every key that a page covers, shown or not, goes to its {@link QueriedKey} as a read.
 */
final class QueryingClient {
    private static final int MOST_ATTEMPTS = 4;

    private final Stage stage;
    private final SimRandom random;
    private final Bucket bucket;
    private final Bytes group;
    private final List<QueriedKey> keys;
    private int unfinishedAtRest;

    /** @param keys all that are ever written in the group, ascending */
    QueryingClient(Stage stage, SimRandom random, Bucket bucket, Bytes group, List<QueriedKey> keys) {
        this.stage = stage;
        this.random = random;
        this.bucket = bucket;
        this.group = group;
        this.keys = keys;
    }

    List<QueriedKey> keys() {
        return keys;
    }

    /** Begins a query of the group or of a part of it. */
    void query(SimCluster cluster) {
        int first = random.chance(0.6) ? 0 : random.nextInt(keys.size());
        int end = random.chance(0.6) ? keys.size() : first + random.nextInt(keys.size() - first + 1);
        // The history of siblings can only judge values.
        boolean keysOnly = bucket.type() != BucketType.SIBLINGS && random.chance(0.25);
        new Paging(cluster, first, end, random.chance(0.5), keysOnly, random.chance(0.3), false).ask(Bytes.EMPTY, 1);
    }

    /** Begins a query in each direction, which the healed cluster has to answer to its end. */
    void queryAtRest(SimCluster cluster) {
        for (boolean reverse : List.of(false, true)) {
            unfinishedAtRest += 2;
            new Paging(cluster, 0, keys.size(), reverse, false, false, true).ask(Bytes.EMPTY, 1);
            new Paging(cluster, 0, keys.size(), reverse, true, true, true).ask(Bytes.EMPTY, 1);
        }
    }

    boolean hasFinishedAtRest() {
        return unfinishedAtRest == 0;
    }

    /** One query, page after page. */
    private final class Paging {
        private final SimCluster cluster;
        private final List<QueriedKey> inRange;
        private final Bytes start;
        private final Bytes end;
        private final boolean reverse;
        private final Comparator<Bytes> order;
        private final boolean keysOnly;
        private final boolean countOnly;
        private final boolean atRest;
        private final int limit = random.pick(List.of(1, 1, 2, 3, 0));
        // The number of the call whose answer is awaited. Earlier ones have been given up.
        private int calls;

        Paging(
                SimCluster cluster,
                int first,
                int endExclusive,
                boolean reverse,
                boolean keysOnly,
                boolean countOnly,
                boolean atRest) {
            this.countOnly = countOnly;
            this.cluster = cluster;
            this.inRange = keys.subList(first, endExclusive);
            this.start = first == 0 ? Bytes.EMPTY : keys.get(first).name();
            this.end = endExclusive == keys.size()
                    ? Bytes.EMPTY
                    : keys.get(endExclusive).name();
            this.reverse = reverse;
            this.order = reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
            this.keysOnly = keysOnly;
            this.atRest = atRest;
        }

        void ask(Bytes after, int attempt) {
            int call = ++calls;
            PageCall begun = new PageCall(cluster, stage.world().now(), keysOnly || countOnly, atRest);
            OptionalInt none = OptionalInt.empty();
            ClientQuery query = new ClientQuery(
                    bucket.name(),
                    group,
                    start,
                    end,
                    reverse,
                    after,
                    limit,
                    keysOnly,
                    countOnly,
                    Consistency.DEFAULT,
                    none,
                    none,
                    false);
            List<SimProcess> nodes = atRest ? ApiCalls.sureOfTheirTime(cluster) : cluster.serving();
            stage.calls().call(nodes, router -> router.query(query, ApiCalls.TIMEOUT), page -> {
                if (call == calls) {
                    calls++;
                    take(begun, after, page);
                }
            });
            stage.calls().later(2 * ApiCalls.TIMEOUT.toNanos(), () -> {
                if (call == calls && attempt < MOST_ATTEMPTS) {
                    stage.calls().met("query_pages_asked_again");
                    ask(after, attempt + 1);
                }
            });
        }

        private void take(PageCall call, Bytes after, QueryAnswer page) {
            Bytes resume = page.resumeAfter();
            if (!resume.isEmpty() && !isBehind(after, resume)) {
                violated("a page after " + after + " does not advance: it resumes after " + resume);
                return;
            }
            List<QueriedKey> covered = inRange.stream()
                    .filter(key -> isBehind(after, key.name()) && (resume.isEmpty() || !isBehind(resume, key.name())))
                    .sorted(Comparator.comparing(QueriedKey::name, order))
                    .toList();
            if (countOnly) {
                counted(call, covered, page);
                covered = List.of();
            }
            List<ScannedKey> shown = page.keys();
            int matched = 0;
            for (QueriedKey key : covered) {
                boolean present =
                        matched < shown.size() && shown.get(matched).key().equals(key.name());
                key.covered(call, present ? shown.get(matched++) : null);
                stage.calls().met(present ? "query_keys_shown" : "query_keys_absent");
            }
            if (matched < shown.size() || limit != 0 && matched > limit) {
                violated("a page with the limit " + limit + " from " + after + " to " + resume
                        + " has keys out of order, twice or too many: "
                        + shown.stream().map(ScannedKey::key).toList());
            } else if (!resume.isEmpty()) {
                ask(resume, 1);
            } else {
                stage.calls().met(reverse ? "queries_backwards" : "queries_forwards");
                stage.calls().met("queries_of_" + bucket.type().text());
                unfinishedAtRest -= atRest ? 1 : 0;
            }
        }

        /** A count tells of each key only if it is 0, or has them all. The history of siblings can only judge values and their absence. */
        private void counted(PageCall call, List<QueriedKey> covered, QueryAnswer page) {
            stage.calls().met("query_counts");
            if (page.count() > covered.size()) {
                violated("a page counts " + page.count() + " of " + covered.size() + " keys");
            } else if (page.count() == 0) {
                covered.forEach(key -> key.covered(call, null));
            } else if (page.count() == covered.size() && bucket.type() != BucketType.SIBLINGS) {
                covered.forEach(key ->
                        key.covered(call, new ScannedKey(bucket.name(), key.name(), List.of(), Bytes.EMPTY, false, 0)));
            }
        }

        /** @param position empty for the beginning */
        private boolean isBehind(Bytes position, Bytes key) {
            return position.isEmpty() || order.compare(key, position) > 0;
        }

        private void violated(String text) {
            stage.checks().findings(cluster).violated(Violation.PAGING, bucket.name(), text);
        }
    }
}
