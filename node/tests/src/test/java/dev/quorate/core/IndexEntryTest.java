package dev.quorate.core;

import static dev.quorate.core.GroupWorld.GROUP;
import static dev.quorate.core.GroupWorld.replica;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.IndexEntry;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The entries of an index are ordinary records in which the higher ballot wins, and an owner lists only the live ones (indexes.md IX1, IX12). */
class IndexEntryTest {
    private static final Bytes INDEXED = Bytes.utf8("order17");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "IX12_A_DELETED_ENTRY_STAYS_LISTED",
                "IX12_AN_ENTRY_THAT_LIVES_AGAIN_IS_NOT_LISTED",
                "IX12_THE_SCRUB_TAKES_A_DELETE_FOR_DAMAGE"
            })
    @WithMistakes
    void aMistakeIsCaught(String mistake) {
        assertThatThrownBy(() -> Planted.with(mistake, () -> {
                    anEntryIsListedExactlyWhileItLives();
                    aDeleteWhileTheScrubLooksIsNoDamage();
                    return true;
                }))
                .isInstanceOf(AssertionError.class);
    }

    private static VersionedObject live(long ballot) {
        return IndexEntry.live(ballot, INDEXED);
    }

    private static Key key(String sortKey) {
        return new Key(GroupWorld.BUCKET_ID, Bytes.utf8(GROUP + sortKey));
    }

    private static void store(CoreNode node, String sortKey, VersionedObject entry) {
        LocalReplica local = replica(node);
        Key key = key(sortKey);
        KeyHash hash = local.keyspace().hash(key);
        local.records().update(key, hash, lookup -> {
            StoredRecord held = lookup instanceof Lookup.Found found ? found.record() : null;
            var unused = local.records().commit(hash, held, local.versions().merge(held, key, entry));
        });
    }

    private static VersionedObject stored(GroupWorld world, CoreNode node, String sortKey) {
        Bytes record =
                node.storage.content(Table.DATA).get(world.hash(GROUP + sortKey).toBytes());
        return new RecordCodec().decode(record).object();
    }

    @Test
    void aMergeKeepsTheHigherBallotAndFindsNoConflict() {
        VersionRules rules = new VersionRules((kept, dropped) -> {
            throw new AssertionError("a conflict of " + kept);
        });
        List<VersionedObject> ascending =
                List.of(live(1), IndexEntry.deleted(2), IndexEntry.deleted(1024), live(1025), live(Long.MAX_VALUE));

        for (int i = 0; i < ascending.size(); i++) {
            for (int j = 0; j < ascending.size(); j++) {
                VersionedObject received =
                        VersionedObject.decode(ascending.get(j).encoded());
                assertThat(rules.merge(ascending.get(i), received)).isEqualTo(ascending.get(Math.max(i, j)));
            }
        }
    }

    @Test
    void bothFormsAreReadBackFromARecord() {
        RecordCodec codec = new RecordCodec();
        VersionedObject live = codec.decode(codec.encode(new StoredRecord(key("1"), live(5), null)))
                .object();
        VersionedObject deleted = codec.decode(codec.encode(new StoredRecord(key("1"), IndexEntry.deleted(6), null)))
                .object();

        assertThat(List.of(live, deleted)).allMatch(IndexEntry::isEntry).noneMatch(Ballots::areIn);
        assertThat(List.of(live, deleted)).map(IndexEntry::ballotOf).containsExactly(5L, 6L);
        assertThat(List.of(live, deleted)).map(IndexEntry::indexedKeyOf).containsExactly(INDEXED, null);
        assertThat(IndexEntry.isEntry(Ballots.promise(1024))).isFalse();
    }

    @Test
    void anEntryIsListedExactlyWhileItLives() {
        GroupWorld world = new GroupWorld();
        store(world.a, "1", IndexEntry.deleted(1));
        assertThat(world.listing(world.a, "")).isEmpty();
        store(world.a, "1", live(2));
        assertThat(world.listing(world.a, "")).containsExactly("1");
        store(world.a, "1", IndexEntry.deleted(4));
        store(world.a, "1", live(3));
        assertThat(world.listing(world.a, "")).isEmpty();
        store(world.a, "1", live(5));
        assertThat(world.listing(world.a, "")).containsExactly("1");
    }

    @Test
    void antiEntropySpreadsBothFormsAndTheScrubAcceptsThem() {
        GroupWorld world = new GroupWorld(Duration.ofSeconds(5));
        store(world.a, "1", live(1));
        store(world.b, "1", IndexEntry.deleted(2));
        store(world.a, "2", IndexEntry.deleted(1));
        store(world.c, "2", live(2));

        world.pass(20);

        for (CoreNode node : world.cluster.nodes()) {
            assertThat(stored(world, node, "1")).isEqualTo(IndexEntry.deleted(2));
            assertThat(stored(world, node, "2")).isEqualTo(live(2));
            assertThat(world.listing(node, "")).containsExactly("2");
            assertThat(node.count("order_entries_restored_total") + node.count("records_damaged_total"))
                    .isZero();
        }
    }

    @Test
    void aDeleteWhileTheScrubLooksIsNoDamage() {
        GroupWorld world = new GroupWorld();
        store(world.a, "1", live(1));
        List<String> ends = new ArrayList<>();

        world.a.storage.holdBucketScans();
        replica(world.a).orderRepair().scrub(MerkleTree.leafOf(world.hash(GROUP)), () -> ends.add("done"));
        Runnable pageArrives = world.a.storage.takeHeldReads();
        store(world.a, "1", IndexEntry.deleted(2));
        pageArrives.run();

        assertThat(ends).hasSize(1);
        assertThat(replica(world.a).records().order().unlisted().count()).isZero();
    }

    @Test
    void aRefillOfTheTableListsOnlyLiveEntries() {
        GroupWorld world = new GroupWorld();
        store(world.a, "1", IndexEntry.deleted(1));
        store(world.a, "2", live(1));

        OrderDamageTest.restartWithoutTheTable(world);
        world.pass(1);

        assertThat(world.listing(world.a, "")).containsExactly("2");
    }

    @Test
    void aDeletedEntryThatReplacesADamagedRecordIsNotListed() {
        GroupWorld world = new GroupWorld();
        store(world.a, "1", live(1));

        var unused = replica(world.a)
                .records()
                .replaceDamaged(world.hash(GROUP + "1"), new StoredRecord(key("1"), IndexEntry.deleted(2), null));

        assertThat(world.listing(world.a, "")).isEmpty();
    }

    @Test
    void collectionRemovesAnEntryOnceItIsDeleted() {
        LifecycleWorld world = new LifecycleWorld();
        sendToOwners(world, live(1024));
        world.collect();
        assertThat(world.entries(Table.DATA)).isEqualTo(3);

        sendToOwners(world, IndexEntry.deleted(1025));
        world.collect();
        assertThat(world.entries(Table.DATA) + world.entries(Table.DUE)).isZero();
    }

    private static void sendToOwners(LifecycleWorld world, VersionedObject entry) {
        for (NodeId owner : List.of(world.a, world.b, world.c)) {
            long asOf = world.replica(owner).node().asOf();
            PeerRequest merge = PeerRequest.Replicate.of(world.key(), entry, PeerRequest.Cause.READ_REPAIR, asOf);
            assertThat(world.send(owner, merge)).singleElement().isInstanceOf(PeerReply.Replicated.class);
        }
    }
}
