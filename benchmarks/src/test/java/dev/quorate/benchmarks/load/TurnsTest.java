package dev.quorate.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TurnsTest {
    private final List<String> progress = new ArrayList<>();
    private final List<String> taken = new ArrayList<>();
    private final List<String> kept = new ArrayList<>();

    private String note(String side, int round) {
        taken.add(side + round);
        return side + round;
    }

    private void keep(String side, String result) {
        assertThat(result).startsWith(side);
        kept.add(result);
    }

    /** The sides of all turns, in their order. */
    private static String order(List<String> sides, int rounds) throws InterruptedException {
        StringBuilder order = new StringBuilder();
        new Turns(0, rounds, line -> {}).take(sides, (side, round) -> side, (side, result) -> order.append(side));
        return order.toString();
    }

    @Test
    void twoSidesSwapPlacesInEveryRound() throws InterruptedException {
        assertThat(order(List.of("a", "b"), 4)).isEqualTo("ab" + "ba" + "ab" + "ba");
    }

    @Test
    void moreSidesHaveOneTurnInEachRoundAndFollowEveryOtherSide() throws InterruptedException {
        String order = order(List.of("a", "b", "c"), 12);

        List<String> rounds = IntStream.range(0, 12)
                .mapToObj(round -> order.substring(3 * round, 3 * round + 3))
                .toList();
        assertThat(order).hasSize(36).contains("ab", "ac", "ba", "bc", "ca", "cb");
        assertThat(rounds).allSatisfy(round -> assertThat(round).contains("a", "b", "c"));
        assertThat(rounds).extracting(round -> round.substring(0, 1)).containsOnly("a", "b", "c");
    }

    @Test
    void theOrderIsTheSameInEveryRun() throws InterruptedException {
        List<String> sides = List.of("a", "b", "c", "d");
        String first = order(sides, 10);

        assertThat(order(sides, 10)).isEqualTo(first);
    }

    @Test
    void theWarmUpTakesTurnsButItsResultsAreDropped() throws InterruptedException {
        new Turns(2, 2, progress::add).take(List.of("a", "b"), this::note, this::keep);

        assertThat(taken).containsExactly("a-1", "b-1", "b0", "a0", "a1", "b1", "b2", "a2");
        assertThat(kept).containsExactly("a1", "b1", "b2", "a2");
        assertThat(progress).containsExactly("warming up", "warming up", "round 1/2", "round 2/2");
    }

    @Test
    void groupsKeepTheirOrderAndTheirSidesStayTogether() throws InterruptedException {
        new Turns(0, 2, progress::add)
                .takeInGroups(List.of(List.of("a", "b"), List.of("x", "y"), List.of("z")), this::note, this::keep);

        assertThat(kept).containsExactly("a1", "b1", "x1", "y1", "z1", "b2", "a2", "y2", "x2", "z2");
    }

    @Test
    void anInterruptedTurnEndsTheComparison() {
        Turns.Turn<String, String> interruptedInRoundTwo = (side, round) -> {
            if (round == 2) {
                throw new InterruptedException();
            }
            return note(side, round);
        };

        assertThatThrownBy(
                        () -> new Turns(0, 3, progress::add).take(List.of("a", "b"), interruptedInRoundTwo, this::keep))
                .isInstanceOf(InterruptedException.class);
        assertThat(kept).containsExactly("a1", "b1");
    }

    @Test
    void negativeNumbersOfRoundsAreRefused() {
        assertThatThrownBy(() -> new Turns(-1, 1, progress::add)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Turns(1, -1, progress::add)).isInstanceOf(IllegalArgumentException.class);
    }
}
