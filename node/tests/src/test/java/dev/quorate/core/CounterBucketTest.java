package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Move;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.CounterRules;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CounterBucketTest {
    private final MergingWorld world = new MergingWorld(BucketType.COUNTER, LifecycleWorld.QUICK);

    @Test
    void bothSidesOfAPartitionAddUpAndAReadRepairsThem() {
        world.apart(world.a, () -> {
            assertThat(world.increment(world.a, 5)).isEqualTo(5);
            assertThat(world.increment(world.d, -7)).isEqualTo(-7);
        });
        assertThat(world.scan(ClientScan.Detail.ALL_VALUES)
                        .get(0)
                        .siblings()
                        .get(0)
                        .value()
                        .utf8())
                .isEqualTo("-2");
        assertThat(world.scan(ClientScan.Detail.KEY)).hasSize(1);
        assertThat(world.values()).containsExactly("-2");
        assertThat(world.shares(world.c)).isEqualTo(2);
        assertThat(world.cluster.node(world.a).count("dot_conflict_total")).isZero();
    }

    @Test
    void zeroIsAValueAndADeletedCounterIsCollected() {
        world.increment(world.a, 0);
        assertThat(world.values()).containsExactly("0");
        world.cluster.nodes().forEach(node -> node.storage.fill(true));
        world.without(world.c, () -> world.deleteAt(world.a));
        assertThat(world.scan(ClientScan.Detail.KEY)).isEmpty();
        assertThat(world.values()).isEmpty();
        world.collect();
        assertThat(world.entries(Table.DATA)).isZero();
    }

    @Test
    void aPutReplacesIncrementsThatItsCoordinatorMissed() {
        world.without(world.c, () -> world.increment(world.a, 5));
        world.putAt(world.c, "40");
        assertThat(world.increment(world.a, 2)).isEqualTo(42);
    }

    @Test
    void aPutReplacesAShareThatHasExpiredOnlyForItsCoordinator() {
        world.wrote(world.a, world.incrementing(1, Duration.ofSeconds(1)));
        world.cluster.node(world.b).clockAhead = Duration.ofSeconds(3);
        world.putAt(world.b, "40");
        assertThat(world.values()).containsExactly("40");
    }

    @Test
    void belowTheLevelOfBasesOnlyTheValueCanOverflow() {
        MergingWorld former = new MergingWorld(BucketType.COUNTER, Feature.COUNTER_BASES.level() - 1);
        former.increment(former.a, Long.MAX_VALUE);
        assertThat(former.refused(former.a, former.incrementing(1, null)).kind())
                .isEqualTo(Failure.Kind.REQUEST_INVALID);
        former.deleteAt(former.a);
        assertThat(former.increment(former.a, Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
        former.putAt(former.a, Long.toString(Long.MIN_VALUE));
        assertThat(former.refused(former.a, former.incrementing(-1, null)).kind())
                .isEqualTo(Failure.Kind.REQUEST_INVALID);
    }

    @Test
    void aRetryCountsOnceOrHasAnUnknownOutcome() {
        world.apart(world.a, () -> world.wrote(world.a, attempt(1)));
        assertThat(world.wrote(world.a, attempt(2)).number())
                .as("replicated again")
                .isEqualTo(5);
        assertThat(world.wrote(world.a, attempt(3)).number())
                .as("answered from the ledger")
                .isEqualTo(5);
        assertThat(world.refused(world.b, attempt(4)).kind()).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
        assertThat(world.values()).containsExactly("5");
    }

    @Test
    void aRetryIsNotAcknowledgedFromARecordThatLacksIt() {
        world.increment(world.a, 1);
        world.apart(world.a, () -> world.wrote(world.a, attempt(1)));
        var unused = world.replica(world.a)
                .records()
                .replaceDamaged(
                        world.hash(),
                        new StoredRecord(world.key(), world.copyFrom(world.b).object(), null));
        assertThat(world.refused(world.a, attempt(2)).kind().nothingWritten()).isFalse();
    }

    private ClientWrite attempt(int number) {
        return world.writing("", null, Bytes.EMPTY, "id", number).with(new Mutation.Increment(5));
    }

    @Test
    void theFirstIncrementSetsTheExpiryAndExpiredSharesGo() {
        for (int window = 0; window < 5; window++) {
            assertThat(world.wrote(world.a, world.incrementing(1, Duration.ofSeconds(5)))
                            .number())
                    .isOne();
            world.skip(Duration.ofSeconds(4));
            assertThat(world.wrote(world.b, world.incrementing(1, Duration.ofHours(1)))
                            .number())
                    .isEqualTo(2);
            assertThat(world.shares(world.c)).as("of this window and the last").isLessThanOrEqualTo(4);
            world.skip(Duration.ofSeconds(2));
            assertThat(world.values()).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void aFullCounterOpensNoShareUntilItIsFolded() {
        for (int i = 0; i < CounterRules.MAX_SHARES; i++) {
            world.restart(world.b);
            world.increment(world.b, 1);
        }
        assertThat(world.refused(world.a, world.incrementing(1, null)).toString())
                .contains("1024 shares");
        world.increment(world.b, 1);
        world.ageShares();
        world.collect();
        assertThat(world.increment(world.a, 1)).isEqualTo(1026);
        assertThat(world.shares(world.c)).isOne();
    }

    /** Each increment is that of a new client, and the counter never rests while it is folded. */
    @Test
    @Tag("full")
    void aBusyCounterStaysSmallThroughRestartsAndMoves() {
        Random random = new Random(1);
        List<NodeId> members = List.of(world.a, world.b, world.c, world.d);
        world.cluster.releaseAll();
        int clients = Seeds.rounds(10_000);
        for (int client = 1; client <= clients; client++) {
            ClientWrite write =
                    world.writing("", null, Bytes.EMPTY, "client" + client, 1).with(new Mutation.Increment(1));
            assertThat(world.wrote(members.get(random.nextInt(4)), write).number())
                    .isEqualTo(client);
            world.cluster.pass(Duration.ofMillis(100));
            // A run needs some seconds in which no member restarts.
            if (client % 100 < 10) {
                world.restart(members.get(random.nextInt(4)));
            } else if (client % 100 == 10) {
                move(members, random.nextInt(3));
            } else if (client % 20 == 0) {
                world.ageShares();
            }
        }
        assertThat(world.values()).containsExactly(String.valueOf(clients));
        assertThat(world.replica(world.a).ownership().owners(world.key(), world.hash()))
                .allSatisfy(owner -> assertThat(
                                world.copyFrom(owner).object().encoded().length())
                        .isLessThan(2048));
    }

    private void move(List<NodeId> members, int position) {
        int slot = world.replica(world.a).ownership().slot(world.hash());
        List<NodeId> row = world.cluster.committedRing().table().owners(slot);
        NodeId to = members.stream()
                .filter(member -> !row.contains(member))
                .findFirst()
                .orElseThrow();
        world.change(edit -> edit.plan(Move.MoveKind.MOVE, slot, position, row.get(position), to));
        world.cluster.pass(Duration.ofSeconds(1));
        world.cluster.allAdoptTheRing();
        assertThat(world.cluster.committedRing().table().owners(slot)).contains(to);
    }
}
