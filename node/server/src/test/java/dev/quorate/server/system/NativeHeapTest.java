package dev.quorate.server.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NativeHeapTest {
    private static final long MUCH = NativeHeap.COMPILED_MILLIS;

    private long compiledMillis;
    private int look;

    @Test
    void itIsTrimmedTwiceAfterMuchWorkOfTheCompilers() {
        assertThat(looksThatTrim(true, MUCH - 1, 0, 1, 0, 0, MUCH - 1, 1, 0, 0)).containsExactly(2, 3, 6, 7);
    }

    @Test
    void aJvmThatCannotTrimIsAskedOnce() {
        assertThat(looksThatTrim(false, MUCH, MUCH, 0, MUCH)).containsExactly(0);
    }

    private List<Integer> looksThatTrim(boolean supported, long... millisBeforeEachLook) {
        List<Integer> trims = new ArrayList<>();
        NativeHeap heap = new NativeHeap(() -> compiledMillis, () -> trims.add(look) && supported);
        for (look = 0; look < millisBeforeEachLook.length; look++) {
            compiledMillis += millisBeforeEachLook[look];
            heap.look();
        }
        return trims;
    }
}
