package dev.quorate.simulation.workload;

/** The decisions of a {@link RoutedCall} on which safety depends, as the SDKs make them (limping.md K6). Overridden only by planted mistakes. */
public class ClientRules {
    /** Whether a call may go to a second owner while its first attempt is open. */
    public boolean hedges(CallKind kind) {
        return kind == CallKind.READ || kind == CallKind.CONDITIONAL;
    }

    /** Whether a refusal is the outcome of the call. An attempt that is still open may be applied, or may have caused the refusal. */
    public boolean believesRefusal(int openAttempts) {
        return openAttempts == 0;
    }

    /** The number that an attempt carries. Above 1, it tells the coordinator that the write may have been applied already. */
    public int attemptNumber(int attemptsInDoubt) {
        return 1 + attemptsInDoubt;
    }
}
