package dev.quorate.core.hints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeliveryMarksTest {
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId SECOND = new NodeId(2);

    private final DeliveryMarks marks = new DeliveryMarks();

    @Test
    void onlyAPassThatBeginsAfterAMarkMeetsIt() {
        long earlier = marks.mark(Set.of(FIRST));
        marks.passBegins(FIRST);
        long later = marks.mark(Set.of(FIRST));
        marks.delivered(FIRST);
        assertThat(marks.behind(earlier)).isEmpty();
        assertThat(marks.behind(later)).containsExactly(FIRST);

        marks.passBegins(FIRST);
        marks.delivered(FIRST);
        assertThat(marks.behind(later)).isEmpty();
    }

    @Test
    void hintsThatBeginAfterAMarkDoNotHoldItUp() {
        long earlier = marks.mark(Set.of());
        marks.mark(Set.of(FIRST));
        assertThat(marks.behind(earlier)).isEmpty();
    }

    @Test
    void aHintThatGoesToAnotherOwnerKeepsItsMark() {
        long mark = marks.mark(Set.of(FIRST));
        marks.passBegins(SECOND);
        marks.rerouted(FIRST, Set.of(SECOND));
        marks.drained(FIRST);
        marks.delivered(SECOND);
        assertThat(marks.behind(mark)).containsExactly(SECOND);
    }
}
