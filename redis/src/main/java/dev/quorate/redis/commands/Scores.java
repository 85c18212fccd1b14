package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the scores of sorted sets from arguments. Java's own parser would also take spaces, "NaN" and suffixes such as "1d". */
final class Scores {
    private static final Pattern DECIMAL = Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?+\\d++)?+");
    private static final Pattern INFINITY = Pattern.compile("[+-]?+inf(?:inity)?+", Pattern.CASE_INSENSITIVE);

    private record Bound(double score, boolean isIncluded) {}

    /** The scores between two bounds. */
    static final class Range {
        private final Bound minimum;
        private final Bound maximum;

        Range(Bytes minimum, Bytes maximum) {
            this.minimum = bound(minimum);
            this.maximum = bound(maximum);
        }

        boolean isAboveMinimum(double score) {
            return minimum.isIncluded ? score >= minimum.score : score > minimum.score;
        }

        boolean isBelowMaximum(double score) {
            return maximum.isIncluded ? score <= maximum.score : score < maximum.score;
        }
    }

    private Scores() {}

    /** Unlike a bound, a score is an error if it would be rounded to an infinity or to zero. */
    static double of(Bytes argument) {
        String text = argument.toString();
        double score = parsed(text);
        Matcher decimal = DECIMAL.matcher(text);
        boolean outOfRange = (score == 0 || Double.isInfinite(score))
                && decimal.matches()
                && decimal.group(1).chars().anyMatch(digit -> digit > '0');
        if (Double.isNaN(score) || outOfRange) {
            throw new CommandError("ERR value is not a valid float");
        }
        return score;
    }

    private static Bound bound(Bytes argument) {
        String text = argument.toString();
        boolean isIncluded = !text.startsWith("(");
        String number = isIncluded ? text : text.substring(1);
        double score = number.isEmpty() ? 0 : parsed(number);
        if (Double.isNaN(score)) {
            throw new CommandError("ERR min or max is not a float");
        }
        return new Bound(score, isIncluded);
    }

    /** NaN if it is no number. */
    private static double parsed(String text) {
        if (INFINITY.matcher(text).matches()) {
            return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        return DECIMAL.matcher(text).matches() ? Double.parseDouble(text) : Double.NaN;
    }
}
