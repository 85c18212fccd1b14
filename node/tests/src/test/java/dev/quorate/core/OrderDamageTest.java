package dev.quorate.core;

import static dev.quorate.core.GroupWorld.replica;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.OrderChecksum;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** After damage to the table {@code order}, an owner refuses to list a group until it can list all its keys again (groups.md Q2). */
class OrderDamageTest {
    private static final List<String> ALL = List.of("1", "2", "3");

    enum Mistake {
        Q2_A_QUERY_REMOVES_AN_ENTRY_WITHOUT_A_RECORD,
        Q2_A_WRONG_CHECKSUM_IS_IGNORED,
        Q2_A_DAMAGED_ENTRY_IS_ONLY_DROPPED,
        Q2_AN_ENTRY_THAT_WAS_WRITTEN_AGAIN_IS_DROPPED,
        Q2_THE_SCRUB_LOOKS_FOR_NO_ENTRIES,
        Q2_A_REBUILD_PASSES_OVER_UNREADABLE_RECORDS
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void aMistakeIsCaught(Mistake mistake) {
        Runnable story = switch (mistake) {
            case Q2_A_QUERY_REMOVES_AN_ENTRY_WITHOUT_A_RECORD ->
                this::aQuerySkipsAnEntryWithoutARecordAndLeavesItToANewWrite;
            case Q2_A_WRONG_CHECKSUM_IS_IGNORED, Q2_A_DAMAGED_ENTRY_IS_ONLY_DROPPED ->
                this::anEntryWhoseKeyIsGarbledIsReplaced;
            case Q2_AN_ENTRY_THAT_WAS_WRITTEN_AGAIN_IS_DROPPED -> this::anEntryWhoseChecksumIsGarbledIsWrittenAgain;
            case Q2_THE_SCRUB_LOOKS_FOR_NO_ENTRIES -> this::theScrubRestoresAnEntryThatIsLost;
            case Q2_A_REBUILD_PASSES_OVER_UNREADABLE_RECORDS ->
                this::aRebuildThatMeetsADamagedRecordListsItsGroupOnlyAfterItsRepair;
        };

        assertThat(Planted.with(mistake, () -> fails(story))).isTrue();
    }

    private static boolean fails(Runnable story) {
        try {
            story.run();
            return false;
        } catch (AssertionError caught) {
            return true;
        }
    }

    private static GroupWorld filled(GroupWorld world) {
        world.put("chat/1", "chat/2", "chat/3");
        return world;
    }

    @Test
    void aQuerySkipsAnEntryWithoutARecordAndLeavesItToANewWrite() {
        QueryWorld world = new QueryWorld();
        CoreNode owner = world.cluster.node(world.a);
        Bytes entry =
                replica(owner).keyspace().orderKeyOf(QueryWorld.key("chat/1")).toBytes();
        WriteBatch leftByDamage = WriteBatch.put(Table.ORDER, entry, OrderChecksum.of(entry));
        assertThat(owner.storage.commit(leftByDamage)).isCompleted();

        owner.storage.holdReads();
        var query = world.begin(world.a, new QueryWorld.Asked().r(3));
        world.cluster.deliver();
        Runnable lookUpFindsNothing = owner.storage.takeHeldReads();
        world.put(List.of("chat/1"), "v");
        lookUpFindsNothing.run();

        assertThat(world.answer(query).keys()).isEmpty();
        assertThat(owner.storage.content(Table.ORDER)).hasSize(1);
    }

    @Test
    void aQueryIsAnsweredByTheOtherOwnersWhileEntriesAreRestored() {
        QueryWorld world = new QueryWorld();
        world.put(QueryWorld.keys(1, 3), "v");
        CoreNode owner = world.cluster.node(world.a);
        owner.storage.changeOnDisk(Table.ORDER, entries -> entries.put(entries.lastKey(), Bytes.utf8("junk")));

        assertThat(world.all(world.a, new QueryWorld.Asked().r(1))).isEqualTo(QueryWorld.keys(1, 3));
        assertThat(owner.count("order_listings_damaged_total")).isEqualTo(1);
    }

    @Test
    void anEntryWhoseKeyIsGarbledIsReplaced() {
        GroupWorld world = filled(new GroupWorld());
        Map<Bytes, Bytes> before = new TreeMap<>(world.a.storage.content(Table.ORDER));
        world.a.storage.changeOnDisk(
                Table.ORDER, entries -> entries.put(world.entry("0"), entries.remove(world.entry("3"))));

        assertThat(world.listing(world.a, "")).isNull();
        assertThat(world.listing(world.a, "2"))
                .as("a page without the damaged entry, which would lack 3")
                .isNull();
        world.pass(1);

        assertThat(world.listing(world.a, "")).isEqualTo(ALL);
        assertThat(world.a.storage.content(Table.ORDER)).isEqualTo(before);
        assertThat(world.a.count("order_entries_restored_total")).isEqualTo(1);
    }

    @Test
    void anEntryWhoseChecksumIsGarbledIsWrittenAgain() {
        GroupWorld world = filled(new GroupWorld());
        world.a.storage.changeOnDisk(Table.ORDER, entries -> entries.put(world.entry("2"), Bytes.utf8("junk")));

        assertThat(world.listing(world.a, "")).isNull();
        world.pass(1);

        assertThat(world.listing(world.a, "")).isEqualTo(ALL);
    }

    @Test
    void moreDamagedEntriesThanOneRoundDropsAreAllDropped() {
        GroupWorld world = filled(new GroupWorld());
        world.a.storage.changeOnDisk(
                Table.ORDER,
                entries -> IntStream.range(0, 400)
                        .forEach(number -> entries.put(world.entry("1-" + number), Bytes.utf8("junk"))));

        assertThat(world.listing(world.a, "")).isNull();
        world.pass(5);

        assertThat(world.listing(world.a, "")).isEqualTo(ALL);
    }

    @Test
    void theRepairWaitsWhileStorageTakesNoWrites() {
        GroupWorld world = filled(new GroupWorld());
        world.a.storage.changeOnDisk(
                Table.ORDER, entries -> entries.put(world.entry("0"), entries.remove(world.entry("3"))));
        world.a.storage.refuse(Storage.Pressure.OVERLOADED);

        assertThat(world.listing(world.a, "")).isNull();
        world.pass(3);
        assertThat(world.listing(world.a, "2")).isNull();
        world.a.storage.refuse(null);
        world.pass(2);

        assertThat(world.listing(world.a, "")).isEqualTo(ALL);
    }

    @Test
    void theScrubRestoresAnEntryThatIsLost() {
        GroupWorld world = filled(new GroupWorld(Duration.ofSeconds(5)));
        world.a.storage.changeOnDisk(Table.ORDER, entries -> entries.remove(world.entry("2")));

        world.pass(12);

        assertThat(world.listing(world.a, "")).isEqualTo(ALL);
        assertThat(world.b.count("order_entries_restored_total")).isZero();
    }

    @Test
    void aLostTableHasItsEntriesAgainBeforeTheNodeServes() {
        GroupWorld world = filled(new GroupWorld());
        ClientCalls.answer(world.write(GroupWorld.writing(GroupWorld.BUCKET, "other/deleted", null)));
        Map<Bytes, Bytes> before = new TreeMap<>(world.a.storage.content(Table.ORDER));
        world.a.storage.pagesOf(2);

        restartWithoutTheTable(world);
        assertThat(world.a.hasStarted()).isFalse();
        world.pass(1);

        assertThat(world.a.hasStarted()).isTrue();
        assertThat(world.a.storage.content(Table.ORDER)).hasSize(4).isEqualTo(before);
    }

    @Test
    void aRebuildThatMeetsADamagedRecordListsItsGroupOnlyAfterItsRepair() {
        GroupWorld world = filled(new GroupWorld());
        holdExchanges(world);
        world.a.storage.damageData();

        restartWithoutTheTable(world);
        world.pass(2);
        assertThat(world.listing(world.a, "")).isNull();
        world.a.start();
        assertThat(world.listing(world.a, ""))
                .as("after another start, which rebuilds nothing")
                .isNull();

        world.cluster.releaseAll();
        world.pass(20);
        assertThat(world.listing(world.a, "")).isEqualTo(ALL);
        world.a.start();
        assertThat(replica(world.a).records().order().unlisted().count()).isZero();
    }

    @Test
    @Tag("full")
    void theSoundRecordsBesideADamagedBlockGetTheirEntriesAfterItsErasure() {
        GroupWorld world = filled(new GroupWorld());
        world.a.storage.damageBlock(HashRange.of(world.hash("chat/2")));

        restartWithoutTheTable(world);
        world.pass(20);

        assertThat(world.listing(world.a, "")).isEqualTo(ALL);
    }

    private static void holdExchanges(GroupWorld world) {
        world.cluster.hold(message -> message.request() instanceof PeerRequest.CompareRoots);
    }

    static void restartWithoutTheTable(GroupWorld world) {
        world.a.kill();
        world.a.storage.lose(Table.ORDER);
        world.a.start();
    }
}
