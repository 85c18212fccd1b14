package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class ReconnectPaceTest {
    @Test
    void oneUnfitNodeAfterTheOtherIsLeftOnceASecond() {
        assertThat(millisOfReconnects(3500, reconnects -> "n" + reconnects % 2)).containsExactly(0, 1000, 2000, 3000);
    }

    @Test
    void theOnlyNodeIsLeftLessAndLessOften() {
        assertThat(millisOfReconnects(25_000, reconnects -> "n1")).containsExactly(0, 1000, 3000, 7000, 15_000, 23_000);
    }

    private static List<Integer> millisOfReconnects(int endMillis, IntFunction<String> nodeAfter) {
        ReconnectPace pace = new ReconnectPace();
        List<Integer> reconnects = new ArrayList<>();
        for (int millis = 0; millis < endMillis; millis++) {
            String node = nodeAfter.apply(reconnects.size());
            if (pace.allows(node, TimeUnit.MILLISECONDS.toNanos(millis))) {
                pace.reconnected(node, TimeUnit.MILLISECONDS.toNanos(millis));
                reconnects.add(millis);
            }
        }
        return reconnects;
    }
}
