package dev.quorate.benchmarks.load;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Orders the turns of a comparison. The speed of a shared machine drifts, so the sides that are compared take short turns directly after each other,
 * one in every round, and {@link Ratio#byTurns} divides the results of the same round.
 *
 * <p>Nodes still flush after a turn, which slows down the next one, so no side may always follow the same other side. Two sides swap places in every
 * round, and more are shuffled. The order is the same in every run.
 *
 * @param warmUpRounds come first, and their results are dropped
 * @param rounds those whose results are kept
 * @param progress gets a line at the start of each round
 */
public record Turns(int warmUpRounds, int rounds, Consumer<String> progress, Extension extension) {
    /** Decides on each round beyond the usual ones, when all results before it have been kept. */
    @FunctionalInterface
    public interface Extension {
        boolean needs(int round, int usualRounds);
    }

    /** Measures one side once. */
    @FunctionalInterface
    public interface Turn<S, R> {
        /** @param round counts from 1; the rounds of the warm-up count up to 0 */
        R take(S side, int round) throws InterruptedException;
    }

    public Turns {
        if (warmUpRounds < 0 || rounds < 0) {
            throw new IllegalArgumentException(
                    "the numbers of rounds must not be negative: " + warmUpRounds + " and " + rounds);
        }
    }

    public Turns(int warmUpRounds, int rounds, Consumer<String> progress) {
        this(warmUpRounds, rounds, progress, (round, usualRounds) -> false);
    }

    /** Gives every side one turn in each round, and passes the results after the warm-up to {@code keep}. */
    public <S, R> void take(List<S> sides, Turn<S, R> turn, BiConsumer<S, R> keep) throws InterruptedException {
        takeInGroups(List.of(sides), turn, keep);
    }

    /**
     * Makes several comparisons in the same rounds, such as one for each workload. The groups keep their order, and the sides of a group stay
     * together, so that little time passes between the turns that are compared.
     */
    public <S, R> void takeInGroups(List<List<S>> groups, Turn<S, R> turn, BiConsumer<S, R> keep)
            throws InterruptedException {
        Random random = new Random(1);
        for (int round = 1 - warmUpRounds; round <= rounds || extension.needs(round, rounds); round++) {
            progress.accept(
                    round < 1
                            ? "warming up"
                            : "round " + round + (round <= rounds ? "/" + rounds : ", for the margin"));
            for (List<S> group : groups) {
                for (S side : order(group, round, random)) {
                    R result = turn.take(side, round);
                    if (round >= 1) {
                        keep.accept(side, result);
                    }
                }
            }
        }
    }

    private static <S> List<S> order(List<S> sides, int round, Random random) {
        List<S> order = new ArrayList<>(sides);
        if (order.size() > 2) {
            Collections.shuffle(order, random);
        } else if (round % 2 == 0) {
            Collections.reverse(order);
        }
        return order;
    }
}
