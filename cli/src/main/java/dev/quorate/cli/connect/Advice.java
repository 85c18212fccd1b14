package dev.quorate.cli.connect;

import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a next step that suit only some commands and buckets. A connection knows neither, so it gives the general advice, and the command fits it
 * afterwards.
 */
public final class Advice {
    /** After a write with an unknown outcome. */
    static final String READ_FIRST = "read the key before you write again";

    private static final String FEWER = "; or require fewer replicas with ";
    private static final String UNLESS = ", unless the bucket is linearizable";
    private static final Pattern QUORUM = Pattern.compile(FEWER + "(-c one|--[rw])(?:" + UNLESS + ")?");

    /** How nodes end their messages, in terms of the API. */
    private static final Pattern OF_NODES = Pattern.compile(": (?:" + READ_FIRST
            + "|wait for the nodes, (?:or|since)[^.]*|repeat the (?:increment only|change, which)[^.]*"
            + "|(?<=can be repeated: )try again[^.]*"
            + "|read the key, or repeat the write with the same request_id and a higher attempt)(?=\\.)");

    private Advice() {}

    /** The end of a next step. */
    static String fewerReplicas(String option) {
        return FEWER + option + UNLESS;
    }

    public static boolean lowersQuorum(String nextStep) {
        return QUORUM.matcher(nextStep).find();
    }

    /** Many commands, such as watch and import, have no option for the quorum. */
    public static String forOptions(String nextStep, Predicate<String> hasOption) {
        return QUORUM.matcher(nextStep)
                .replaceAll(advice -> hasOption.test(advice.group(1).replace(" one", ""))
                        ? Matcher.quoteReplacement(advice.group())
                        : "");
    }

    public static String forBucket(String nextStep, boolean linearizable) {
        return QUORUM.matcher(nextStep)
                .replaceAll(
                        linearizable ? "; a linearizable bucket needs a majority of the key's owners" : FEWER + "$1");
    }

    public static String forWrite(String nextStep, String insteadOfReading) {
        return nextStep.replace(READ_FIRST, insteadOfReading);
    }

    /** For a message that is followed by a next step, which the node's advice may contradict. The facts stay. */
    public static String withoutThatOfNodes(String message) {
        return OF_NODES.matcher(message).replaceAll("");
    }
}
