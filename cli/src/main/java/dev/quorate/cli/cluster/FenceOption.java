package dev.quorate.cli.cluster;

import dev.quorate.cli.terminal.CommandFailure;
import picocli.CommandLine.Option;

/** The option of every restore by which an operator keeps fencing numbers rising. */
public final class FenceOption {
    /** Leaves room for some hundred linearizable buckets below 2^63. */
    private static final long HIGHEST = 9_000_000_000_000_000_000L;

    @Option(
            names = "--fence-above",
            paramLabel = "NUMBER",
            description =
                    "Let all fencing numbers of the restored cluster exceed this one, the highest that your resources remember.")
    private long above;

    /** 0 if it is not given. */
    public long above() {
        CommandFailure.require(
                above >= 0 && above <= HIGHEST, "--fence-above must be 0 to " + HIGHEST + ", not " + above);
        return above;
    }

    /** What each restore says about it. */
    public static String note(long above) {
        return above > 0
                ? "its fencing numbers exceed " + above + ", as --fence-above asks"
                : "if an earlier restore has given out fencing numbers, restore with --fence-above and the highest of them";
    }
}
