package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.gc.Collector.CollectionStatus;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.storage.Table;
import dev.quorate.core.topology.Topology;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.simulation.check.Checks;
import dev.quorate.simulation.check.Settling;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.TypePlans;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A linked cluster that does not answer holds up only the keys that it may have. */
class DarkSiteTest {
    private static final long SECOND = 1_000_000_000;
    private static final int KEYS = 6;
    private static final Bucket SHARED = bucket("shared", 101);
    private static final Bucket LOCAL = bucket("local", 102).withLocal(true);
    private static final Bucket LOCKS = bucket("locks", 103).withType(BucketType.LINEARIZABLE, 0);

    private Fleet fleet;
    private SimCluster east;
    private SimCluster west;

    /** The outage begins before a run, or at some step of it. With one member of west down, the link stays open. */
    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 3000", "false, 3200"})
    @Tag("full")
    void keysThatNoLinkCarriesAreCollected(boolean wholeSite, int afterMillis) {
        link();
        create(west, SHARED);
        List<Bucket> buckets = List.of(SHARED, LOCAL, LOCKS);
        buckets.forEach(bucket -> create(east, bucket));
        // Runs begin by the clock, so the steps below need a fixed distance from a full second.
        fleet.world().pass(Math.floorMod(-east.nowMillis(1), 1000) * SECOND / 1000);
        write(buckets, "v");
        write(buckets, null);
        fleet.world().pass(Duration.ofMillis(afterMillis).toNanos());
        (wholeSite ? List.of(1, 2, 3) : List.of(3)).forEach(west::kill);
        pass(40);

        assertThat(Stream.concat(records(LOCAL), records(LOCKS))).isEmpty();
        assertThat(records(SHARED)).hasSize(3 * KEYS);
        assertThat(status().links()).hasSize(1);
        assertThat(status().overdueSeconds()).isGreaterThan(30);
        assertThat(status().behind()).isFalse();
        assertThat(status().bytesForLinks())
                .isEqualTo(records(SHARED).mapToLong(StoredRecord::size).sum());

        fleet.heal();
        pass(20);
        assertThat(records(SHARED)).isEmpty();
        assertThat(status()).isEqualTo(new CollectionStatus(0, List.of(), List.of(), 0, false));
    }

    /** With one replica, no key of another leader makes a walk go back. */
    @Test
    @Tag("full")
    void theirRemindersGoTooWhileTheSiteIsDark() {
        link();
        Bucket single = bucket("single", 104, 1).withLocal(true);
        create(east, single);
        fleet.lines().cut(1, 2, true);
        pass(3);
        write(List.of(single), null);
        assertThat(records(single)).hasSize(KEYS);
        pass(40);

        assertThat(records(single)).isEmpty();
        assertThat(east.serving())
                .allMatch(process -> process.storage().content(Table.DUE).isEmpty());
    }

    @Test
    void theyLeaveNoMarksForTheLink() {
        link();
        List.of(LOCAL, LOCKS).forEach(bucket -> create(east, bucket));
        fleet.lines().cut(1, 2, true);
        pass(3);
        write(List.of(LOCAL, LOCKS), "v");

        assertThat(east.serving())
                .allMatch(process -> process.storage().content(Table.MARKS).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("full")
    void aBucketThatWasOnceCarriedWaitsForTheLink(boolean createdLocal) {
        assertThat(valuesAfterALocalDelete(createdLocal)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"G16_ANY_LOCAL_BUCKET_IS_COLLECTED_ALONE, false", "G16_AN_OPENED_BUCKET_KEEPS_ITS_NOTE, true"})
    @WithMistakes
    void withoutTheRuleItsDeletedValuesReturn(String mistake, boolean createdLocal) {
        assertThat(Planted.with(mistake, () -> valuesAfterALocalDelete(createdLocal)))
                .isPositive();
    }

    private long valuesAfterALocalDelete(boolean createdLocal) {
        link();
        create(west, SHARED);
        create(east, SHARED.withLocal(createdLocal));
        write(List.of(SHARED), "v");
        setLocal(false);
        pass(10);
        assertThat(west.records()).hasSize(3 * KEYS);
        setLocal(true);
        fleet.lines().cut(1, 2, true);
        write(List.of(SHARED), null);
        pass(15);
        fleet.heal();
        setLocal(false);
        pass(15);
        return records(SHARED).filter(record -> !record.object().isDeleted()).count();
    }

    private void link() {
        Plan plan = TypePlans.restarts(1, BucketType.COUNTER, 0).withGrouping(Grouping.NONE);
        fleet = new Fleet(new SimWorld(plan.seed()), plan.clusters(), plan.links(), plan::buckets, new Subject());
        Settling settling = new Settling(new Checks(fleet));
        east = fleet.cluster(1);
        west = fleet.cluster(2);
        fleet.clusters().forEach(SimCluster::startAll);
        settling.awaitLinks();
        fleet.heal();
    }

    private static Bucket bucket(String name, int id) {
        return bucket(name, id, 3);
    }

    private static Bucket bucket(String name, int id, int replicas) {
        int majority = replicas / 2 + 1;
        return new Bucket(
                name,
                id,
                replicas,
                majority,
                majority,
                Bucket.BlindWrites.OVERWRITE_SEEN,
                Mode.STRICT,
                Mode.STRICT,
                Bucket.Repair.ASYNC,
                Bytes.EMPTY);
    }

    private void create(SimCluster cluster, Bucket bucket) {
        change(cluster, topology -> topology.createBucket(bucket, true, Duration.ofSeconds(2), outcome -> {}));
    }

    private void setLocal(boolean local) {
        change(
                east,
                topology -> topology.updateBucket(
                        SHARED.name(), bucket -> bucket.withLocal(local), Duration.ofSeconds(2), outcome -> {}));
        assertThat(east.ring().latest().buckets().named(SHARED.name()).local()).isEqualTo(local);
    }

    private void change(SimCluster cluster, Consumer<Topology> change) {
        SimProcess process = cluster.process(1);
        process.loop().run(() -> change.accept(process.core().whole().topology()));
        pass(2);
    }

    /** @param value null deletes */
    private void write(List<Bucket> buckets, String value) {
        SimProcess process = east.process(1);
        List<Result<ClientAnswer>> results = new ArrayList<>();
        for (int i = 0; i < KEYS * buckets.size(); i++) {
            ClientWrite write = new ClientWrite(
                    buckets.get(i / KEYS).name(),
                    Bytes.utf8("k" + i % KEYS),
                    value == null ? null : Bytes.utf8(value),
                    Bytes.EMPTY,
                    Consistency.DEFAULT,
                    OptionalInt.empty(),
                    OptionalInt.empty(),
                    false,
                    false,
                    Bytes.EMPTY,
                    1,
                    null);
            process.loop().run(() -> process.core().router().write(write, null).thenAccept(results::add));
        }
        fleet.world().pass(SECOND / 2);
        assertThat(results).hasSize(KEYS * buckets.size()).hasOnlyElementsOfType(Result.Answered.class);
    }

    private Stream<StoredRecord> records(Bucket bucket) {
        return east.records().filter(record -> record.key().bucketId() == bucket.id());
    }

    private CollectionStatus status() {
        return CollectionStatus.sum(east.serving().stream()
                .flatMap(process -> process.core().shards().stream())
                .map(shard -> shard.collector().status())
                .toList());
    }

    private void pass(int seconds) {
        fleet.world().pass(seconds * SECOND);
    }
}
