package dev.quorate.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Fuzzing;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.RingUpdate.RingDelta;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rings and their changes arrive from peers, and from disks that another release may have written. */
class RingFuzzTest {
    private static final RingState BASE = AnyRingState.evenly(5, 3, 3, 4);

    private static List<RingState> rings() {
        List<RingState> rings = new ArrayList<>();
        for (int seed = 1; seed <= 8; seed++) {
            AnyRingState any = new AnyRingState(seed);
            RingEdit edit = any.changed(any.changed(BASE)).edit();
            for (int links = seed % 3; links > 0; links--) {
                any.changeLinks(edit);
                any.changeLifecycle(edit);
                any.changeUsers(edit);
                any.changeIndexes(edit);
            }
            rings.add(edit.build());
        }
        return rings;
    }

    @Test
    void wholeRings() throws Exception {
        Fuzzing.of(
                        bytes -> assertThat(
                                        RingCodec.decode(Bytes.owning(bytes)).toString())
                                .isNotEmpty(),
                        IllegalArgumentException.class)
                .from(rings().stream()
                        .map(ring -> RingCodec.encode(ring).toByteArray())
                        .toList());
    }

    @Test
    void changes() throws Exception {
        RingState later = rings().get(0);
        List<byte[]> changes = new ArrayList<>();
        for (RingState ring : rings()) {
            RingDelta delta = RingCodec.between(BASE, ring);
            if (delta != null) {
                changes.add(delta.changes().toByteArray());
            }
        }
        Fuzzing.of(
                        bytes -> RingCodec.apply(
                                BASE, new RingDelta(BASE.version(), later.version(), Bytes.owning(bytes))),
                        IllegalArgumentException.class)
                .from(changes);
    }
}
