package dev.quorate.cli.connect;

import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The advice to require fewer replicas. A connection does not know its command, and many commands, such as watch and import, have no option for that. */
public final class QuorumAdvice {
    private static final String BEFORE = "; or require fewer replicas with ";
    private static final String AFTER = ", unless the bucket is linearizable";
    private static final Pattern ADVICE =
            Pattern.compile(Pattern.quote(BEFORE) + "(-[-\\w]+)[^,]*" + Pattern.quote(AFTER));

    private QuorumAdvice() {}

    /** The end of a next step. */
    static String with(String option) {
        return BEFORE + option + AFTER;
    }

    /** The next step without that advice, if the command does not have the option. */
    public static String fitted(String nextStep, Predicate<String> hasOption) {
        return ADVICE.matcher(nextStep)
                .replaceAll(advice -> hasOption.test(advice.group(1)) ? Matcher.quoteReplacement(advice.group()) : "");
    }
}
