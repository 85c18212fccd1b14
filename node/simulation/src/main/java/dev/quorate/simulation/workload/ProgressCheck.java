package dev.quorate.simulation.workload;

import dev.quorate.sdk.attempts.CallKind;
import dev.quorate.simulation.check.Findings;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Limp;
import java.util.List;

/**
 * While a majority of a key's owners has no fault, every call for the key is served before its deadline, and quickly once the faults have lasted a
 * while. Only a write that no other owner can settle may end unknown, and only if it meets the first moments of a freeze or cut (limping.md), or
 * is repeated while two of its owners are sick.
 */
final class ProgressCheck {
    private static final long MILLI = 1_000_000;

    /** From the first call to a node that is frozen or cut off, until no further write may be caught there. */
    static final long NOTICED_WITHIN_NANOS = 150 * MILLI;

    /** Nodes watch each other whether or not the client calls them. */
    private static final long NOTICED_ANYWAY_NANOS = 1_000 * MILLI;

    private static final long SETTLED_AFTER_NANOS = 2_000 * MILLI;

    /** A few steps, each with a delay that is too short to make a node limp. */
    private static final long QUICK_NANOS = 250 * MILLI;

    private final List<Fault> faults;
    private final long originNanos;
    private final List<RoutedCall> calls;

    /** @param originNanos from which the times of the faults count */
    ProgressCheck(List<Fault> faults, long originNanos, List<RoutedCall> calls) {
        this.faults = faults;
        this.originNanos = originNanos;
        this.calls = calls;
    }

    /** For a cluster whose nodes are all slow alike. */
    void requireAllServed(Findings findings) {
        calls.stream().filter(call -> !call.isServed()).forEach(call -> report(findings, call, "was not served"));
    }

    void requireProgress(Findings findings, ApiCalls counts) {
        for (RoutedCall call : calls) {
            if (!hasFitMajority(faults, call.owners)) {
                continue;
            }
            if (call.isServed()) {
                requireQuick(findings, counts, call);
            } else if (mayEndUnknown(call) && faults.stream().anyMatch(fault -> catches(fault, call))) {
                counts.met("routed_writes_caught");
            } else if (isRepeatedUnderTwoFaults(call)) {
                counts.met("routed_repetitions_in_doubt");
            } else {
                report(findings, call, "was not served");
            }
        }
    }

    /**
     * For the calls of a {@link BurstClient}. A node that froze during the silence costs none of them. Leaving a node that still answers pings needs the budget,
     * so other faults count once the nodes have noticed them.
     */
    void requireBurstsServed(Findings findings, ApiCalls counts) {
        for (RoutedCall call : calls) {
            if (hasFitMajority(faults, call.owners)
                    && faults.stream().allMatch(fault -> isSettled(fault, call) || hasFrozenBefore(fault, call))) {
                counts.met("routed_burst_calls_judged");
                if (!call.isServed()) {
                    report(findings, call, "of a burst was not served");
                }
            }
        }
    }

    /** In the first moments of a freeze, the other owners still forward linearizable writes to that node, whichever client sends them. */
    private boolean hasFrozenBefore(Fault fault, RoutedCall call) {
        boolean avoided = call.sent.stream().noneMatch(attempt -> attempt.node() == fault.machine());
        long unnoticedNanos = avoided && call.kind() == CallKind.LINEARIZABLE ? NOTICED_WITHIN_NANOS : 0;
        return fault.kind() == Fault.Kind.PAUSE && originNanos + fault.atNanos() + unnoticedNanos < call.startNanos;
    }

    static boolean hasFitMajority(List<Fault> faults, List<Integer> owners) {
        long sick = owners.stream()
                .filter(owner -> faults.stream().anyMatch(fault -> fault.machine() == owner))
                .count();
        return 2 * sick < owners.size();
    }

    private void requireQuick(Findings findings, ApiCalls counts, RoutedCall call) {
        if (faults.stream().allMatch(fault -> isSettled(fault, call))) {
            counts.met("routed_calls_timed");
            if (call.endNanos() - call.startNanos > QUICK_NANOS) {
                report(findings, call, "was slow");
            }
        }
    }

    /** Whether the fault begins after the call, or has not changed for a while. */
    private boolean isSettled(Fault fault, RoutedCall call) {
        long beginNanos = originNanos + fault.atNanos();
        long endNanos = beginNanos + fault.durationNanos();
        return call.endNanos() < beginNanos
                || call.startNanos > endNanos + SETTLED_AFTER_NANOS
                || new Limp(fault).isSteady()
                        && call.startNanos > beginNanos + SETTLED_AFTER_NANOS
                        && call.endNanos() < endNanos;
    }

    private static boolean mayEndUnknown(RoutedCall call) {
        return call.outcome() == null
                && (call.kind() == CallKind.LINEARIZABLE || call.kind() == CallKind.BOUND_TO_BOOT);
    }

    /** A repetition needs the answers of all owners but one (rules.md O14). */
    private boolean isRepeatedUnderTwoFaults(RoutedCall call) {
        long sickOwners = faults.stream()
                .filter(fault -> call.owners.contains(fault.machine())
                        && originNanos + fault.atNanos() <= call.endNanos()
                        && originNanos + fault.atNanos() + fault.durationNanos() >= call.startNanos)
                .map(Fault::machine)
                .distinct()
                .count();
        return call.kind() == CallKind.WINDOWED && call.outcome() == null && call.sent.size() > 1 && sickOwners > 1;
    }

    private boolean catches(Fault fault, RoutedCall call) {
        boolean silences = fault.kind() == Fault.Kind.PAUSE || fault.kind() == Fault.Kind.CUT_FROM_PEERS;
        if (!silences || !call.owners.contains(fault.machine())) {
            return false;
        }
        for (Limp.Spell spell : new Limp(fault).spells()) {
            long beginNanos = originNanos + fault.atNanos() + spell.fromNanos();
            if (call.endNanos() >= beginNanos && call.startNanos <= noticedAtNanos(fault.machine(), beginNanos)) {
                return true;
            }
        }
        return false;
    }

    private long noticedAtNanos(int machine, long beginNanos) {
        return calls.stream()
                .flatMap(call -> call.sent.stream())
                .filter(attempt -> attempt.node() == machine && attempt.atNanos() >= beginNanos)
                .mapToLong(attempt -> attempt.atNanos() + NOTICED_WITHIN_NANOS)
                .reduce(beginNanos + NOTICED_ANYWAY_NANOS, Math::min);
    }

    private static void report(Findings findings, RoutedCall call, String what) {
        findings.violated(Violation.PROGRESS, call.key.bytes().utf8(), "a call " + what + ": " + call);
    }
}
