package dev.quorate.dynamodb.comparison;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The seeded choices of a generator. It allows each call one deliberate mistake, since a server may report any of several. */
final class Dice {
    private static final int ODDS_OF_MISTAKE = 70;

    private final SplittableRandom random;
    private String mistake = "";
    private boolean mayErr;

    Dice(long seed) {
        random = new SplittableRandom(seed);
    }

    void beginCall(boolean allowsMistake) {
        mistake = "";
        mayErr = allowsMistake;
    }

    /** Whether the call gets this mistake. */
    boolean errs(String name) {
        if (!mayErr || !oneIn(ODDS_OF_MISTAKE)) {
            return false;
        }
        mayErr = false;
        mistake = name;
        return true;
    }

    /** Empty if the call has none. */
    String mistake() {
        return mistake;
    }

    boolean oneIn(int odds) {
        return random.nextInt(odds) == 0;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    @SafeVarargs
    final <T> T of(T... choices) {
        return choices[below(choices.length)];
    }

    <T> T among(List<T> choices) {
        return choices.get(below(choices.size()));
    }

    /** One to {@code most} different ones, in any order. */
    <T> List<T> some(List<T> choices, int most) {
        List<T> left = new ArrayList<>(choices);
        return Stream.generate(() -> left.remove(below(left.size())))
                .limit(1 + below(Math.min(most, left.size())))
                .toList();
    }
}
