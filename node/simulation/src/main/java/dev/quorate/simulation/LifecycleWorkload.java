package dev.quorate.simulation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What any simulation adds to meet I18 to I21: collection in seconds instead of minutes, and clients that delete, let values expire and race, on keys of
 * their own. I19: after healing, the tables shrink to the living keys.
 */
final class LifecycleWorkload {
    /** Every value in it expires. */
    static final String SESSIONS = "sessions";
    /** For conditional writes; a write without a context replaces what its coordinator holds. */
    static final String ONCE = "once";

    static final int LONGEST_LIFE_SECONDS = 4;
    /** Limit for the offset of each clock, where values expire. */
    static final long SKEW_MILLIS = 500;

    private static final RecordCodec RECORDS = new RecordCodec();

    private final ApiCalls calls;
    private final SimRandom random;
    private final List<? extends ObservedCluster> clusters;
    private final ExpiringClients clients;
    private final RacingClients races;

    /** The clusters need the buckets {@link #SESSIONS}, {@link #ONCE} and {@link LinkedSettings#SHARED}. */
    LifecycleWorkload(ApiCalls calls, List<? extends ObservedCluster> clusters, Findings findings) {
        this.calls = calls;
        this.random = calls.world().random("lifecycle workload", 0);
        this.clusters = clusters;
        this.clients = new ExpiringClients(calls, clusters, findings);
        this.races = new RacingClients(calls, findings);
    }

    /** @param floorInterval the ring changes this often even while nothing is deleted */
    static LifecycleConfig times(SimRandom random, Duration floorInterval) {
        return new LifecycleConfig(
                Duration.ofSeconds(2),
                Duration.ofSeconds(3),
                Duration.ofMillis(random.between(100, 500)),
                Duration.ofMillis(random.between(300, 1000)),
                floorInterval,
                Duration.ofSeconds(2));
    }

    /** With majorities for R and W. */
    static Bucket bucket(String name, int id, int n, Mode writeMode) {
        return new Bucket(
                name,
                id,
                n,
                n / 2 + 1,
                n / 2 + 1,
                Bucket.BlindWrites.OVERWRITE_SEEN,
                Mode.STRICT,
                writeMode,
                Bucket.Repair.ASYNC,
                Bytes.EMPTY,
                0,
                name.equals(SESSIONS) ? LONGEST_LIFE_SECONDS : 0);
    }

    int writes() {
        return clients.writes() + races.writes();
    }

    /** Schedules so many clients that put, touch and delete. The clocks must stay within {@link #SKEW_MILLIS}. */
    void scatterExpiries(long times, long withinNanos) {
        for (int i = 0; i < times; i++) {
            calls.later(random.between(0, withinNanos), clients::act);
        }
    }

    /** Schedules so many races of conditional writes, in the first cluster. */
    void scatterRaces(long times, long withinNanos) {
        for (int i = 0; i < times; i++) {
            calls.later(random.between(0, withinNanos), () -> races.race(clusters.get(0)));
        }
    }

    /** Names a record that has ended or will, or a reminder; after healing none may stay. */
    Optional<String> leftover() {
        for (ObservedCluster cluster : clusters) {
            for (CoreProcess process : cluster.serving()) {
                String node = cluster + " n" + process.machine();
                for (Bytes stored : process.storage().content(Table.DATA).values()) {
                    StoredRecord record = RECORDS.decode(stored);
                    if (record.object().endSeconds() != Sibling.NO_EXPIRY
                            || process.core()
                                    .whole()
                                    .ring()
                                    .state()
                                    .buckets()
                                    .isDropped(record.key().bucketId())) {
                        return Optional.of(node + " still has " + record + "; "
                                + process.core().shards().get(0).collector().status());
                    }
                }
                if (!process.storage().content(Table.DUE).isEmpty()) {
                    return Optional.of(node + " still has reminders");
                }
            }
        }
        return Optional.empty();
    }

    /** Reads the keys of the expiring clients in every cluster. Call when they have come to rest. */
    void checkAll() {
        clients.checkAll();
    }
}
