package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Contest;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.version.Sibling;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Rules O1 to O6, step by step, at the last level without offers. */
class PlainWritesTest {
    private static final int LEVEL = Feature.OFFERS.level() - 1;

    private final LifecycleWorld world = new LifecycleWorld(Bucket.DEFAULT_NAME, LEVEL);
    private final ManualCluster cluster = world.cluster;
    private final List<SimMessage> heldReads = new ArrayList<>();

    @Test
    void writesInTurnReplaceEachOtherThroughAnyNodeWithoutARead() {
        for (NodeId node : List.of(world.a, world.b, world.d, world.c, world.a)) {
            ClientAnswer answer = answer(put(node, "through " + node + " after " + world.values()));

            assertThat(answer.report().overwrite()).isEqualTo(Overwrite.AT_ONCE);
            assertThat(answer.report().contest()).isEqualTo(Contest.UNKNOWN);
            assertThat(world.values()).singleElement().asString().startsWith("through " + node);
        }
        assertThat(count("plain_writes_read_total")).isZero();
    }

    @Test
    void aCarriedContextDoesNotSpareTheWritesOfOthers() {
        Bytes own = world.put("login", null);
        world.put("page", null);

        assertThat(overwrite(write(world.d, carried("", null, own)))).isEqualTo(Overwrite.AT_ONCE);
        assertThat(world.values()).isEmpty();
    }

    @Test
    void underAnotherPolicyACarriedContextReplacesOnlyWhatItCovers() {
        LifecycleWorld siblings = new LifecycleWorld(LifecycleWorld.SESSIONS, LifecycleWorld.QUICK);
        Bytes own = siblings.put("mine", null);
        siblings.put("theirs", null);

        ClientCalls.wrote(siblings.cluster, siblings.a, carried(siblings.bucket, "again", own));

        assertThat(siblings.values()).containsExactlyInAnyOrder("theirs", "again");
    }

    @Test
    void theContextOfAnAbsentKeyReplacesNothing() {
        Bytes nothing = answer(world.get(world.a, 2, null)).contextToken();
        world.put("theirs", null);

        assertThat(overwrite(write(world.a, ManualCluster.put("k", "mine", nothing))))
                .isEqualTo(Overwrite.UNKNOWN);
        assertThat(world.values()).containsExactlyInAnyOrder("theirs", "mine");
    }

    @Test
    void aRestartedCoordinatorDeletesWhatWasWrittenWhileItWasDown() {
        world.put("login", null);
        cluster.node(world.b).crash();
        world.put("page", null);
        cluster.node(world.b).start();
        cluster.deliver();

        assertThat(overwrite(write(world.b, ManualCluster.delete("k")))).isEqualTo(Overwrite.REWRITTEN);
        assertThat(world.values()).isEmpty();
        assertThat(count("plain_writes_rewritten_total")).isEqualTo(1);
    }

    @Test
    void anExpiredValueThatTheCoordinatorMissedIsReplacedToo() {
        world.without(world.b, () -> world.put("brief", Duration.ofSeconds(1)));
        cluster.pass(Duration.ofSeconds(2));

        assertThat(overwrite(put(world.b, "new"))).isEqualTo(Overwrite.REWRITTEN);
        assertThat(only(world.a).value().utf8()).isEqualTo("new");
    }

    @Test
    void theSecondCopyHasANewDotAndTheSameExpiry() {
        var done = stoppedAtItsRead(world.request("k", "new", Bytes.EMPTY, Duration.ofMinutes(1), null));
        Sibling first = only(world.b);
        cluster.setWallMillis((Sibling.EPOCH_SECONDS + first.expirySeconds() - 30) * 1000);

        releaseReads();

        assertThat(overwrite(done)).isEqualTo(Overwrite.REWRITTEN);
        assertThat(only(world.a).dot()).isNotEqualTo(first.dot());
        assertThat(only(world.a).expirySeconds()).isEqualTo(first.expirySeconds());
    }

    @Test
    void crossingRewritesDoNotRemoveEachOther() {
        world.put("old", null);
        var one = cluster.write(world.a, ClientCalls.withW("k", "one", "one", 1, 3));
        var two = cluster.write(world.b, ClientCalls.withW("k", "two", "two", 1, 3));
        cluster.deliver();

        assertThat(List.of(overwrite(one), overwrite(two))).containsOnly(Overwrite.REWRITTEN);
        assertThat(world.values()).containsExactlyInAnyOrder("one", "two");
    }

    @Test
    void aSlowDiskOfTheCoordinatorDelaysNothing() {
        cluster.node(world.a).storage.holdSyncs();

        assertThat(overwrite(put(world.a, "v"))).isEqualTo(Overwrite.AT_ONCE);
    }

    @Test
    void aSilentOwnerDoesNotDelayTheRead() {
        world.without(world.b, () -> world.put("old", null));
        world.holdHintsAnd(message -> message.to().equals(world.a));

        assertThat(overwrite(put(world.b, "new"))).isEqualTo(Overwrite.REWRITTEN);
    }

    @Test
    void aWriteThatNeedsOneCopyWaitsForNoOtherOwner() {
        world.holdHintsAnd(message -> true);

        assertThat(overwrite(write(world.a, ClientCalls.withW("k", "v", "v", 1, 1))))
                .isEqualTo(Overwrite.UNKNOWN);
    }

    @Test
    void withoutAMajorityOfOwnersASloppyWriteIsAcknowledgedAtOnce() {
        cluster.node(world.b).disconnect();
        cluster.node(world.c).disconnect();

        assertThat(overwrite(put(world.a, "v"))).isEqualTo(Overwrite.UNKNOWN);
        assertThat(count("plain_writes_unconfirmed_total")).isEqualTo(1);
    }

    @Test
    void ifTheReadTakesHalfTheTimeTheFirstCopyIsAcknowledgedAndStaysTheOnlyOne() {
        var done = stoppedAtItsRead(ManualCluster.put("k", "new", Bytes.EMPTY));

        cluster.pass(Duration.ofMillis(1_100));
        assertThat(overwrite(done)).isEqualTo(Overwrite.UNKNOWN);

        releaseReads();
        assertThat(world.values()).containsExactlyInAnyOrder("old", "new");
    }

    @Test
    void aCoordinatorThatIsSuspendedBeyondTheDeadlineMintsNoSecondDot() {
        var done = stoppedAtItsRead(ManualCluster.put("k", "new", Bytes.EMPTY));
        cluster.node(world.b).pause();
        releaseReads();
        cluster.pass(Duration.ofMillis(2_100));

        cluster.node(world.b).resume();
        cluster.deliver();

        assertThat(overwrite(done)).isEqualTo(Overwrite.UNKNOWN);
    }

    @Test
    void theReadWaitsForNoRepairInABucketWhoseReadsDo() {
        LifecycleWorld careful = new LifecycleWorld(ManualCluster.CAREFUL, LEVEL);
        careful.without(careful.b, () -> careful.put("old", null));

        assertThat(overwrite(
                        ClientCalls.write(careful.cluster, careful.b, carried(careful.bucket, "new", Bytes.EMPTY))))
                .isEqualTo(Overwrite.REWRITTEN);
        assertThat(careful.cluster.node(careful.b).count("reads_waited_for_repair_total"))
                .isZero();
        assertThat(careful.cluster.node(careful.b).count("reads_with_siblings_total"))
                .isZero();
    }

    @Test
    void ifTheDiskRefusesTheSecondCopyTheFirstIsAcknowledged() {
        var done = stoppedAtItsRead(ClientCalls.identified("k", "new", "id", 1));
        cluster.node(world.b).storage.refuse(Storage.Pressure.STORAGE_FULL);

        releaseReads();

        assertThat(overwrite(done)).isEqualTo(Overwrite.UNKNOWN);
        assertThat(world.values()).containsExactlyInAnyOrder("old", "new");
    }

    @Test
    void ifTheSecondCopyMissesItsQuorumTheOutcomeIsUnknownAndARetrySendsThatCopy() {
        ClientWrite write = ClientCalls.identified("k", "new", "id", 1);
        var done = stoppedAtItsRead(write);
        cluster.lose(message -> message.request() instanceof PeerRequest.Replicate);
        releaseReads();
        cluster.pass(Duration.ofMillis(2_100));
        assertThat(failure(done).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        Sibling second = only(world.b);
        cluster.heal();

        assertThat(overwrite(write(world.b, write.inLaterAttempt()))).isEqualTo(Overwrite.REWRITTEN);
        assertThat(overwrite(write(world.b, write.inLaterAttempt())))
                .as("from the ledger")
                .isEqualTo(Overwrite.REWRITTEN);
        assertThat(only(world.a)).isEqualTo(second);
    }

    @Test
    void aRetryDuringTheReadWaitsForTheFirstAttempt() {
        ClientWrite write = ClientCalls.identified("k", "new", "id", 1);
        var first = stoppedAtItsRead(write);
        var retry = write(world.b, write.inLaterAttempt());
        assertThat(retry).isNotDone();

        releaseReads();

        assertThat(answer(retry)).isEqualTo(answer(first));
        assertThat(world.values()).containsExactly("new");
    }

    @Test
    void anUnknownRetryReplacesOnlyWhatItCarries() {
        Bytes nothing = answer(world.get(world.a, 2, null)).contextToken();
        Bytes own = world.put("mine", null);
        ClientCalls.wrote(cluster, world.a, ManualCluster.put("k", "theirs", nothing));

        assertThat(overwrite(write(world.a, carried("", "again", own).inLaterAttempt())))
                .isEqualTo(Overwrite.UNKNOWN);
        assertThat(world.values()).containsExactlyInAnyOrder("theirs", "again");
    }

    @Test
    void theSecondCopyIsReportedIfThePolicyHasChangedSinceTheFirst() {
        var done = stoppedAtItsRead(ManualCluster.put("k", "new", Bytes.EMPTY));
        keepSiblingsFromNowOn();

        releaseReads();

        assertThat(overwrite(done)).isEqualTo(Overwrite.REWRITTEN);
        assertThat(world.values()).containsExactly("new");
    }

    @Test
    void noSecondDotIsMintedBeyondTheDeadlineIfThePolicyHasChanged() {
        var done = stoppedAtItsRead(ManualCluster.put("k", "new", Bytes.EMPTY));
        keepSiblingsFromNowOn();
        cluster.node(world.b).pause();
        releaseReads();
        cluster.pass(Duration.ofMillis(2_100));

        cluster.node(world.b).resume();
        cluster.deliver();

        assertThat(world.values()).containsExactlyInAnyOrder("old", "new");
        assertThat(overwrite(done)).isEqualTo(Overwrite.UNKNOWN);
    }

    private void keepSiblingsFromNowOn() {
        int id = world.replica(world.a).keyspace().bucket(world.bucket).id();
        world.changeBuckets(catalog -> catalog.with(LifecycleWorld.bucket(world.bucket, id, 3, 0)));
    }

    /** Owner b has missed the value "old", coordinates the write, and now waits for the other owners' records. */
    private CompletableFuture<Result<ClientAnswer>> stoppedAtItsRead(ClientWrite write) {
        world.without(world.b, () -> world.put("old", null));
        world.holdHintsAnd(message -> message.request() instanceof PeerRequest.Read && heldReads.add(message));
        var done = write(world.b, write);
        assertThat(done).isNotDone();
        return done;
    }

    private void releaseReads() {
        world.holdHintsAnd(message -> false);
        heldReads.forEach(cluster::deliver);
        cluster.deliver();
    }

    private static ClientWrite carried(String bucket, String value, Bytes context) {
        return new ClientWrite(
                bucket,
                Bytes.utf8("k"),
                value == null ? null : Bytes.utf8(value),
                context,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                Mode.STRICT,
                false,
                null,
                true,
                null,
                null);
    }

    private CompletableFuture<Result<ClientAnswer>> put(NodeId coordinator, String value) {
        return write(coordinator, ManualCluster.put("k", value, Bytes.EMPTY));
    }

    private CompletableFuture<Result<ClientAnswer>> write(NodeId coordinator, ClientWrite write) {
        return ClientCalls.write(cluster, coordinator, write);
    }

    private static Overwrite overwrite(CompletableFuture<Result<ClientAnswer>> done) {
        return answer(done).report().overwrite();
    }

    private Sibling only(NodeId owner) {
        List<Sibling> siblings = world.copyFrom(owner).object().siblings();
        assertThat(siblings).hasSize(1);
        return siblings.get(0);
    }

    private long count(String counter) {
        return cluster.nodes().stream().mapToLong(node -> node.count(counter)).sum();
    }
}
