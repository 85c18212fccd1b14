package dev.quorate.simulation.check;

import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.simulation.check.RegisterCall.Ending;
import dev.quorate.simulation.check.RegisterCall.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches depth first for a sequential order of one key's calls that respects their times and gives their answers. It knows only what clients saw.
 * Versions fix the order of most calls, so the search branches only at expiries and at writes with an unknown outcome.
 */
final class OrderSearch {
    private static final long NEVER = Long.MAX_VALUE;

    /** Writes in a row that no answer has shown. More than a delete and a new value never explain anything. */
    private static final int MAX_UNSEEN = 2;

    /**
     * The key between two calls.
     *
     * @param version the highest that any call so far has told
     * @param told whether that is the version of the value; a write with an unknown outcome has some higher one
     * @param livesUntilNanos from then on the value may expire
     */
    private record Register(long value, long version, boolean told, long livesUntilNanos) {
        /** The register if its version is that one, 0 for absent; null if it cannot be. */
        @Nullable
        Register atVersion(long claimed) {
            if (claimed == 0 || value == 0) {
                return claimed == 0 && value == 0 ? this : null;
            }
            return (told ? claimed == version : claimed > version)
                    ? new Register(value, claimed, true, livesUntilNanos)
                    : null;
        }
    }

    private record Position(BitSet left, Register register, int unseen) {}

    // The answered calls come first.
    private final List<RegisterCall> calls = new ArrayList<>();
    private final int answered;
    private final long seenBits;
    private final long slackNanos;
    // Only used for look-ups: its order is never visible.
    private final Set<Position> tried = new HashSet<>();

    OrderSearch(List<RegisterCall> history, Duration clockDifference) {
        history.stream().filter(RegisterCall::isAnswered).forEach(calls::add);
        answered = calls.size();
        seenBits = calls.stream().mapToLong(call -> Math.max(0, call.value)).reduce(0, (a, b) -> a | b);
        history.stream()
                .filter(call -> call.isWrite() && call.ending == Ending.UNKNOWN)
                .forEach(calls::add);
        slackNanos = clockDifference.toNanos();
    }

    boolean succeedsFrom(long firstVersion) {
        BitSet all = new BitSet();
        all.set(0, calls.size());
        return search(all, new Register(0, firstVersion, false, NEVER), 0);
    }

    private boolean search(BitSet left, Register register, int unseen) {
        long firstEndNanos = NEVER;
        for (int i = left.nextSetBit(0); i >= 0 && i < answered; i = left.nextSetBit(i + 1)) {
            long version = calls.get(i).version;
            if (version > 0 && (version < register.version || version == register.version && !register.told)) {
                return false;
            }
            firstEndNanos = Math.min(firstEndNanos, calls.get(i).endNanos);
        }
        if (firstEndNanos == NEVER) {
            return true;
        }
        return unseen <= MAX_UNSEEN
                && tried.add(new Position(left, register, unseen))
                && branch(left, register, unseen, firstEndNanos);
    }

    /** The next call must have begun before any other that is left had ended. */
    private boolean branch(BitSet left, Register register, int unseen, long firstEndNanos) {
        int[] possible = left.stream()
                .filter(i -> calls.get(i).startNanos <= firstEndNanos)
                .toArray();
        for (int i : possible) {
            boolean wrote = calls.get(i).isWrite() && calls.get(i).ending == Ending.DONE;
            if (i < answered && !wrote && register.equals(after(calls.get(i), register))) {
                // A read that fits and changes nothing excludes no order.
                return search(without(left, i), register, 0);
            }
        }
        boolean mayExpire = register.livesUntilNanos <= firstEndNanos;
        if (mayExpire && search(left, new Register(0, register.version, false, NEVER), unseen)) {
            return true;
        }
        for (int i : possible) {
            RegisterCall call = calls.get(i);
            Register next = after(call, register);
            boolean seen = i < answered || (call.bit & seenBits) != 0;
            if (next != null && search(without(left, i), next, seen ? 0 : unseen + 1)) {
                return true;
            }
        }
        return false;
    }

    /** Null if the call cannot have got its answer from this register. */
    private @Nullable Register after(RegisterCall call, Register register) {
        if (call.ending == Ending.CONDITION_FAILED) {
            boolean differs = call.expectedVersion != RegisterCall.ANY && call.expectedVersion != call.version;
            return differs ? register.atVersion(call.version) : null;
        }
        if (call.verb == Verb.GET) {
            return afterRead(call, register);
        }
        Register before =
                call.expectedVersion == RegisterCall.ANY ? register : register.atVersion(call.expectedVersion);
        return before == null ? null : afterWrite(call, before);
    }

    private @Nullable Register afterRead(RegisterCall read, Register register) {
        if (read.excluded != 0) {
            return (register.value & read.excluded) == 0 ? register : null;
        }
        if (read.value == RegisterCall.ANY) {
            return register.value != 0 ? register : null;
        }
        Register shown = read.value == register.value ? register.atVersion(read.version) : null;
        if (!showsExpiry(read, register.livesUntilNanos)) {
            return null;
        }
        if (shown == null || read.life == null) {
            return shown;
        }
        // A touch changes nothing if the value would gain less than a tenth.
        long until = read.startNanos + read.life.toNanos() * 9 / 10 - slackNanos;
        return new Register(shown.value, shown.version, shown.told, Math.max(shown.livesUntilNanos, until));
    }

    private @Nullable Register afterWrite(RegisterCall write, Register before) {
        long value = write.verb == Verb.DELETE ? 0 : write.bit;
        long until = write.life == null ? NEVER : write.startNanos + write.life.toNanos() - slackNanos;
        if (write.verb == Verb.INCREMENT && before.value != 0) {
            value += before.value;
            until = write.ensuresExpiry && before.livesUntilNanos == NEVER ? until : before.livesUntilNanos;
        }
        if (write.version == RegisterCall.ANY) {
            return new Register(value, before.version, false, until);
        }
        boolean fits = write.version > before.version && (write.value == RegisterCall.ANY || write.value == value);
        return fits && showsExpiry(write, until) ? new Register(value, write.version, true, until) : null;
    }

    /** Whether the answer agrees that the value has an expiry, or none. */
    private static boolean showsExpiry(RegisterCall call, long livesUntilNanos) {
        return call.expiryMillis == 0 || (call.expiryMillis == ExpiryTimes.NEVER) == (livesUntilNanos == NEVER);
    }

    private static BitSet without(BitSet left, int index) {
        BitSet fewer = (BitSet) left.clone();
        fewer.clear(index);
        return fewer;
    }
}
