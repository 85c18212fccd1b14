package dev.quorate.simulation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Watched;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Clients of linked clusters that know only the API. They read a key in one cluster, and put or delete it with that context in the same or another
 * one. Every value is unique, so their notes tell which values must be there in the end, and which must not.
 */
final class RoamingClients {
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    /** All that clients did to one key. */
    static final class KeyNotes {
        final String bucket;
        final Bytes key;
        final KeyHash hash;
        /** The clusters in which it is written, and has to be found. */
        final List<LinkedCluster> homes;

        private final Set<String> written = new TreeSet<>();
        private final Set<String> acknowledged = new TreeSet<>();
        private final Set<String> perhapsReplaced = new TreeSet<>();
        private final Set<String> replaced = new TreeSet<>();

        KeyNotes(Bucket bucket, String key, List<LinkedCluster> homes) {
            this.bucket = bucket.name();
            this.key = Bytes.utf8(key);
            this.hash = LinkedSettings.HASHER.hash(new Key(bucket.id(), this.key));
            this.homes = homes;
        }
    }

    private final SimWorld world;
    private final SimRandom random;
    private final Findings findings;
    private final List<LinkedCluster> clusters;
    private final List<KeyNotes> keys = new ArrayList<>();
    private int writes;
    private String lastFailure = "";

    RoamingClients(SimWorld world, List<LinkedCluster> clusters, Findings findings) {
        this.world = world;
        this.random = world.random("clients", 0);
        this.findings = findings;
        this.clusters = clusters;
        List<Bucket> buckets = clusters.get(0).settings().buckets();
        for (long left = random.betweenByMagnitude(2, 24); left > 0; left--) {
            keys.add(new KeyNotes(buckets.get(0), "k" + left + "-" + world.seed(), clusters));
        }
        keys.add(new KeyNotes(buckets.get(1), "regional", List.of(random.pick(clusters))));
    }

    List<KeyNotes> keys() {
        return keys;
    }

    int writes() {
        return writes;
    }

    /**
     * Reads and writes a random key, often several times in a row.
     *
     * @param onWrite is called when a node has taken a write
     */
    void update(BiConsumer<LinkedCluster, LinkedProcess> onWrite) {
        KeyNotes notes = random.pick(keys);
        update(notes, random.pick(notes.homes), onWrite);
    }

    private void update(KeyNotes notes, LinkedCluster readIn, BiConsumer<LinkedCluster, LinkedProcess> onWrite) {
        LinkedCluster cluster = random.chance(0.2) ? random.pick(notes.homes) : readIn;
        read(
                readIn,
                notes,
                seen -> world.after(
                        0,
                        SimWorld.CLIENT_LANES,
                        SimWorld.EventKind.CLIENT,
                        () -> cluster.onAny(process -> {
                            write(process, notes, seen, () -> {
                                if (random.chance(0.3)) {
                                    update(notes, cluster, onWrite);
                                }
                            });
                            onWrite.accept(cluster, process);
                        })));
    }

    private void write(LinkedProcess process, KeyNotes notes, ClientAnswer seen, Runnable ifAcknowledged) {
        String value = "v" + ++writes;
        boolean deletes = random.chance(0.25);
        notes.written.add(value);
        notes.perhapsReplaced.addAll(valuesOf(seen));
        ClientWrite write = new ClientWrite(
                notes.bucket,
                notes.key,
                deletes ? null : Bytes.utf8(value),
                seen.contextToken(),
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                null);
        ifAnswered(process, process.core().router().write(write, TIMEOUT), answer -> {
            if (!deletes) {
                notes.acknowledged.add(value);
            }
            notes.replaced.addAll(valuesOf(seen));
            ifAcknowledged.run();
        });
    }

    private void read(LinkedCluster cluster, KeyNotes notes, Consumer<ClientAnswer> then) {
        ClientGet get = new ClientGet(
                notes.bucket, notes.key, Consistency.DEFAULT, OptionalInt.empty(), OptionalInt.empty(), null);
        cluster.onAny(process -> ifAnswered(process, process.core().router().get(get, TIMEOUT), answer -> {
            if (!notes.written.containsAll(valuesOf(answer))) {
                findings.violated(LinkSimulation.GARBLED, notes.key.utf8(), cluster + " shows " + valuesOf(answer));
            }
            then.accept(answer);
        }));
    }

    private void ifAnswered(
            LinkedProcess process, CompletionStage<Result<ClientAnswer>> operation, Consumer<ClientAnswer> then) {
        Watched.whenComplete(operation, process.loop(), (result, failure) -> {
            if (result instanceof Result.Answered<ClientAnswer> answered) {
                then.accept(answered.answer());
            } else {
                lastFailure = String.valueOf(result);
            }
        });
    }

    private static List<String> valuesOf(ClientAnswer answer) {
        return answer.siblings().stream().map(sibling -> sibling.value().utf8()).toList();
    }

    /** Reads every key in every cluster. Call when they have come to rest. */
    void checkAll() {
        Set<String> unanswered = new TreeSet<>();
        for (KeyNotes notes : keys) {
            for (LinkedCluster cluster : clusters) {
                String place = notes.key + " in " + cluster;
                unanswered.add(place);
                read(cluster, notes, answer -> {
                    unanswered.remove(place);
                    if (notes.homes.contains(cluster)) {
                        check(notes, place, valuesOf(answer));
                    }
                });
            }
        }
        world.runUntil(world.now() + TIMEOUT.toNanos());
        unanswered.forEach(
                place -> findings.violated(Violation.AVAILABILITY, place, "is not read after healing: " + lastFailure));
    }

    private void check(KeyNotes notes, String place, List<String> shown) {
        notes.acknowledged.stream()
                .filter(value -> !shown.contains(value) && !notes.perhapsReplaced.contains(value))
                .forEach(value -> findings.violated(
                        LinkSimulation.LOST, place, value + " was acknowledged, and no write has seen it"));
        shown.stream()
                .filter(notes.replaced::contains)
                .forEach(
                        value -> findings.violated(LinkSimulation.RETURNED, place, value + " was replaced or deleted"));
    }
}
