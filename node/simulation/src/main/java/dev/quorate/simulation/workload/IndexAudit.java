package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Index;
import dev.quorate.core.version.IndexEntry;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.simulation.check.RegisterCall;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Compares the entries on the disks of a healed cluster with the values that gets return. */
record IndexAudit(Stage stage, SimRandom random, List<IndexedKey> keys, List<Index> indexes) {
    private static final long SECOND = 1_000_000_000;

    /** A repair deletes the entries that its query has listed, and a value may expire only by the clock of a later coordinator. */
    private static final int MAX_ROUNDS = 3;

    /** For a run without faults. */
    void withoutQueries() {
        report(differences());
        queryAll();
    }

    /** The queries also prove that no entry is missing, since they enter the histories. */
    void afterQueries() {
        List<String> differences;
        int rounds = 0;
        do {
            queryAll();
            stage.world().pass(SECOND);
            differences = differences();
        } while (!differences.isEmpty() && ++rounds < MAX_ROUNDS);
        report(differences);
    }

    private void report(List<String> differences) {
        differences.forEach(text -> stage.findings().violated(Violation.ENTRIES, "", text));
        for (SimCluster linked : stage.fleet().clusters()) {
            if (linked != stage.fleet().first()
                    && linked.records().anyMatch(record -> IndexEntry.isEntry(record.object()))) {
                stage.findings().violated(Violation.ENTRIES, "", "an entry has reached " + linked);
            }
        }
    }

    private void queryAll() {
        for (Index index : indexes) {
            List<List<IndexQuery>> tries = new ArrayList<>();
            stage.await(
                    "a query of each partition of " + index.name(),
                    () -> tries.stream().anyMatch(all -> all.stream().allMatch(IndexQuery::isComplete)),
                    () -> {
                        tries.add(IndexQuery.ofAll(stage, random, keys, index));
                        tries.get(tries.size() - 1).forEach(IndexQuery::begin);
                    });
        }
    }

    private List<String> differences() {
        SortedMap<String, List<Sibling>> values = readAll();
        // A get that finds a value expired deletes its entries afterwards.
        stage.world().pass(SECOND / 2);
        List<String> differences = new ArrayList<>();
        for (Index index : indexes) {
            List<String> listed = listedKeys(index);
            for (IndexedKey key : keys) {
                List<Sibling> value = values.getOrDefault(key.name(), List.of());
                int needed = value.isEmpty()
                        ? 0
                        : key.values()
                                .entriesOf(
                                        value.get(0).value(), !index.partition().isEmpty());
                int present = Collections.frequency(listed, key.name());
                if (present != needed) {
                    differences.add(key.name() + " has " + present + " entries in " + index.name() + ", and its value "
                            + value + " needs " + needed);
                }
            }
        }
        return differences;
    }

    private SortedMap<String, List<Sibling>> readAll() {
        SortedMap<String, List<Sibling>> values = new TreeMap<>();
        stage.await(
                "a get of each indexed key",
                () -> values.size() == keys.size(),
                () -> keys.stream()
                        .filter(key -> !values.containsKey(key.name()))
                        .forEach(key -> {
                            RegisterCall read = key.history()
                                    .begin(RegisterCall.Verb.GET, stage.world().now());
                            stage.calls().get(stage.fleet().first(), IndexWorkload.BUCKET, key.name(), null, answer -> {
                                read.ended(Result.of(answer), stage.world().now());
                                values.put(key.name(), answer.siblings());
                            });
                        }));
        return values;
    }

    /** The indexed key of each entry that lives. Without anti-entropy, one that a failed write has left on a minority may never meet a query. */
    private List<String> listedKeys(Index index) {
        SimCluster cluster = stage.fleet().first();
        SortedMap<Bytes, List<StoredRecord>> copies = new TreeMap<>();
        cluster.records()
                .filter(record -> record.key().bucketId() == index.id())
                .forEach(record -> copies.computeIfAbsent(record.key().bytes(), first -> new ArrayList<>())
                        .add(record));
        List<String> listed = new ArrayList<>();
        for (List<StoredRecord> all : copies.values()) {
            StoredRecord latest =
                    Collections.max(all, Comparator.comparingLong(copy -> IndexEntry.ballotOf(copy.object())));
            long living =
                    all.stream().filter(copy -> !copy.object().isDeleted()).count();
            Bytes key = IndexEntry.indexedKeyOf(latest.object());
            if (key != null
                    && (cluster.exchanges()
                            || 2 * living > cluster.owners(latest.key()).size())) {
                listed.add(key.utf8());
            }
        }
        return listed;
    }
}
