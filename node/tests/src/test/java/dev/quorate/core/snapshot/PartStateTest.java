package dev.quorate.core.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingCodec;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PartStateTest {
    private static final NodeId SELF = new NodeId(1);
    private static final RingState FIRST = ring(3);

    private final List<Storage.Entry> meta = new ArrayList<>();

    /** Each node owns all four slots. */
    private static RingState ring(int nodes) {
        List<Member> members = IntStream.rangeClosed(1, nodes)
                .mapToObj(number -> new Member(new NodeId(number), 1, "dc", "rack", "host" + number))
                .toList();
        return RingState.of(SlotAllocator.initial(members, nodes, 2));
    }

    private void store(RingState ring) {
        meta.add(new Storage.Entry(Bytes.utf8("ring"), RingCodec.encode(ring)));
    }

    /** The entries of a loop that knew so many slots. Each mask has a bit for each slot. */
    private void storeLoop(int loop, int loops, int log2Slots, long recovering, long held) {
        Bytes prefix = loops == 1 ? Bytes.EMPTY : ShardEntries.OF_LOOPS.key((loops << Short.SIZE) | loop);
        meta.add(new Storage.Entry(prefix.concat(Bytes.utf8("recovering-slots")), bits(recovering)));
        meta.add(new Storage.Entry(
                prefix.concat(Bytes.utf8("recovering-slots-cut")), Bytes.owning(new byte[] {(byte) log2Slots})));
        meta.add(new Storage.Entry(prefix.concat(Bytes.utf8("held-slots")), bits(held | (1L << (1 << log2Slots)))));
    }

    private static Bytes bits(long mask) {
        return Bytes.owning(BitSet.valueOf(new long[] {mask}).toByteArray());
    }

    private IntStream recovering() {
        return PartState.read(SELF, FIRST, true, meta).report().recovering().stream();
    }

    @Test
    void hasTheLaterOfTheFirstRingAndTheStoredOne() {
        RingState second = FIRST.edit().build();
        RingState third = second.edit().build();
        assertThat(PartState.read(SELF, FIRST, true, meta).ring()).isEqualTo(FIRST);

        store(second);

        assertThat(PartState.read(SELF, FIRST, true, meta).report().ring()).isEqualTo(second.version());
        assertThat(PartState.read(SELF, third, true, meta).ring()).isEqualTo(third);
    }

    @Test
    void unitesTheSlotsOfAllLoops() {
        storeLoop(0, 2, 2, 0b0010, 0b0011);
        storeLoop(1, 2, 2, 0b0100, 0b1100);

        assertThat(recovering()).containsExactly(1, 2);
    }

    @Test
    void followsASplitThatOnlyOneLoopHasSeen() {
        store(FIRST.edit().split().build());
        storeLoop(0, 2, 3, 0b0001, 0b1111);
        storeLoop(1, 2, 2, 0b1000, 0b1100);

        assertThat(recovering()).containsExactly(0, 6, 7);
    }

    @Test
    void allSlotsRecoverIfALoopHasStoredNothing() {
        storeLoop(0, 2, 2, 0, 0b0011);

        assertThat(recovering()).containsExactly(0, 1, 2, 3);
    }

    @Test
    void anOwnedSlotThatIsNotHeldRecovers() {
        storeLoop(0, 1, 2, 0, 0b1011);

        assertThat(recovering()).containsExactly(2);
    }

    @Test
    void nothingRecoversWithoutAntiEntropyOrWithoutOtherOwners() {
        storeLoop(0, 1, 2, 0b1111, 0);

        assertThat(PartState.read(SELF, FIRST, false, meta).report().recovering().stream())
                .isEmpty();
        assertThat(PartState.read(SELF, ring(1), true, meta).report().recovering().stream())
                .isEmpty();
    }
}
