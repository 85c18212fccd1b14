package dev.quorate.simulation.check;

import dev.quorate.core.model.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The calls of one linearizable key. */
public final class RegisterHistory {
    /** The name of the invariant: the answers have a sequential order, in which versions grow and no value expires early. */
    public static final String LINEARIZABLE = "linearizable";

    /** Each takes one bit of a number. */
    public static final int MAX_WRITES = 60;

    private final List<RegisterCall> calls = new ArrayList<>();
    private final ValueForm form;
    private int writes;

    public RegisterHistory() {
        this(ValueForm.DECIMAL);
    }

    public RegisterHistory(ValueForm form) {
        this.form = form;
    }

    public RegisterCall begin(RegisterCall.Verb verb, long nowNanos) {
        boolean reads = verb == RegisterCall.Verb.GET;
        Check.state(reads || writes < MAX_WRITES, "a key takes at most %d writes", MAX_WRITES);
        RegisterCall call = new RegisterCall(form, verb, reads ? 0 : 1L << writes++, nowNanos);
        calls.add(call);
        return call;
    }

    /** The history with which a cluster begins that is restored from that snapshot. */
    public RegisterHistory restored(SnapshotTimes times) {
        RegisterHistory kept = new RegisterHistory(form);
        kept.writes = writes;
        for (RegisterCall call : calls) {
            if (call.endNanos < times.beganNanos()) {
                kept.calls.add(call);
            } else if (call.isWrite() && call.startNanos <= times.copiedNanos()) {
                kept.calls.add(call.ending == RegisterCall.Ending.NOTHING_DONE ? call : call.withoutOutcome());
            }
        }
        return kept;
    }

    public int writes() {
        return writes;
    }

    /** The writes without an outcome so far. Each makes the check slower. */
    public long openWrites() {
        return calls.stream()
                .filter(call -> call.isWrite() && call.ending == RegisterCall.Ending.UNKNOWN)
                .count();
    }

    /**
     * Describes what is wrong with the answers.
     *
     * @param clockDifference the most by which a value may expire early
     */
    public Optional<String> problem(long firstVersion, Duration clockDifference) {
        for (RegisterCall earlier : calls) {
            for (RegisterCall later : calls) {
                boolean sameValue = later.expiryMillis != 0 && later.version == earlier.version;
                if (sameValue && earlier.endNanos < later.startNanos && later.expiryMillis < earlier.expiryMillis) {
                    return Optional.of("the expiry went back between " + earlier + " and " + later);
                }
                if (missesFixedExpiry(earlier, later)) {
                    return Optional.of("the time of expiry of " + earlier + " is not that of " + later);
                }
            }
        }
        return new OrderSearch(calls, clockDifference).succeedsFrom(firstVersion)
                ? Optional.empty()
                : Optional.of(calls.stream()
                        .map(RegisterCall::toString)
                        .collect(Collectors.joining("\n      ", "no order explains these calls:\n      ", "")));
    }

    /** Increments keep the time that a put has set, to the millisecond, and only a touch makes it later. */
    private boolean missesFixedExpiry(RegisterCall put, RegisterCall shown) {
        if (put.fixedMillis == 0 || shown.expiryMillis == 0 || (shown.value & put.bit) == 0) {
            return false;
        }
        boolean touched = calls.stream()
                .anyMatch(call -> !call.isWrite() && call.life != null && call.startNanos <= shown.endNanos);
        return touched ? shown.expiryMillis < put.fixedMillis : shown.expiryMillis != put.fixedMillis;
    }
}
