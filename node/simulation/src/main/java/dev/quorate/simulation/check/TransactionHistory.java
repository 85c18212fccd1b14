package dev.quorate.simulation.check;

import dev.quorate.core.model.Check;
import dev.quorate.simulation.check.TransactionCall.Access;
import dev.quorate.simulation.check.TransactionCall.AccessFault;
import dev.quorate.simulation.check.TransactionCall.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The calls on a few keys, transactions and plain ones. They are strictly serializable if one order of them respects their times and gives their answers, for
 * which this class searches depth first. It knows only what clients saw.
 */
public final class TransactionHistory {
    public static final String SERIALIZABLE = "I60";
    public static final int KEYS = 4;

    private static final long NEVER = Long.MAX_VALUE;

    /** @param livesUntilNanos from then on the value may expire */
    private record Cell(long value, long livesUntilNanos) {
        static final Cell ABSENT = new Cell(0, NEVER);

        boolean holds(long claimed) {
            return claimed == TransactionCall.ANY
                    || (claimed == TransactionCall.PRESENT ? value != 0 : value == claimed);
        }

        /** Null if the access is in order. */
        @Nullable
        AccessFault objectionTo(Access access) {
            if (!holds(access.condition())) {
                return AccessFault.CONDITION;
            }
            return value < access.least() ? AccessFault.TOO_LOW : value > access.most() ? AccessFault.TOO_HIGH : null;
        }
    }

    private record Position(BitSet left, List<Cell> cells) {}

    private final List<TransactionCall> calls = new ArrayList<>();
    private int writes;

    public TransactionCall begin(List<Access> accesses, long nowNanos) {
        boolean changes = accesses.stream().anyMatch(access -> access.change() != Change.NONE);
        Check.state(!changes || writes < Long.SIZE - 2, "no bit is left for another write");
        TransactionCall call = new TransactionCall(accesses, changes ? 1L << writes++ : 0, nowNanos);
        calls.add(call);
        return call;
    }

    /** Each of these objections was true at some moment of the call. The other accesses were in order, all at one moment. */
    public void refused(TransactionCall call, SortedMap<Integer, AccessFault> objections, long nowNanos) {
        objections.forEach(
                (access, why) -> (access.equals(objections.firstKey()) ? call : beginLook(call.accesses, call))
                        .refused(access, why, nowNanos));
        List<Access> others = IntStream.range(0, call.accesses.size())
                .filter(access -> !objections.containsKey(access))
                .mapToObj(call.accesses::get)
                .toList();
        beginLook(others, call).succeeded(Collections.nCopies(others.size(), TransactionCall.ANY), nowNanos);
    }

    private TransactionCall beginLook(List<Access> accesses, TransactionCall during) {
        return begin(accesses.stream().map(Access::withoutChange).toList(), during.startNanos);
    }

    public int writes() {
        return writes;
    }

    /** Each write with an unknown outcome doubles the search. */
    public long openWrites() {
        return calls.stream().filter(TransactionCall::isOpenWrite).count();
    }

    /** @param clockDifference by so much a value may seem to expire early */
    public Optional<String> problem(Duration clockDifference) {
        return new Search(clockDifference.toNanos()).succeeds()
                ? Optional.empty()
                : Optional.of("no order explains these calls:"
                        + calls.stream()
                                .filter(call -> call.isAnswered() || call.isOpenWrite())
                                .map(call -> "\n      " + call)
                                .collect(Collectors.joining()));
    }

    private final class Search {
        private final long slackNanos;
        private final List<TransactionCall> counted = calls.stream()
                .filter(call -> call.isAnswered() || call.isOpenWrite())
                .toList();

        // Only used for look-ups: its order is never visible.
        private final Set<Position> tried = new HashSet<>();

        Search(long slackNanos) {
            this.slackNanos = slackNanos;
        }

        boolean succeeds() {
            BitSet all = new BitSet();
            all.set(0, counted.size());
            return from(all, Collections.nCopies(KEYS, Cell.ABSENT));
        }

        /** The next call must have begun before any other that is left had ended. */
        private boolean from(BitSet left, List<Cell> cells) {
            long firstEndNanos =
                    left.stream().mapToLong(i -> counted.get(i).endNanos).min().orElse(NEVER);
            if (firstEndNanos == NEVER) {
                return true;
            }
            if (!tried.add(new Position(left, cells))) {
                return false;
            }
            int[] possible = left.stream()
                    .filter(i -> counted.get(i).startNanos <= firstEndNanos)
                    .toArray();
            for (int i : possible) {
                TransactionCall call = counted.get(i);
                boolean onlyLooks = call.bit == 0 || call.ending == RegisterCall.Ending.CONDITION_FAILED;
                if (onlyLooks && after(call, cells) != null) {
                    // It excludes no order.
                    return from(without(left, i), cells);
                }
            }
            for (int i : possible) {
                List<Cell> next = after(counted.get(i), cells);
                if (next != null && from(without(left, i), next)) {
                    return true;
                }
            }
            return IntStream.range(0, KEYS)
                    .anyMatch(
                            key -> cells.get(key).livesUntilNanos <= firstEndNanos && from(left, expired(cells, key)));
        }

        /** Null if the call cannot have got its answer from these values. */
        private @Nullable List<Cell> after(TransactionCall call, List<Cell> cells) {
            if (call.ending == RegisterCall.Ending.CONDITION_FAILED) {
                Access refused = call.accesses.get(call.refused);
                return cells.get(refused.key()).objectionTo(refused) == call.objection ? cells : null;
            }
            List<Cell> next = new ArrayList<>(cells);
            for (int i = 0; i < call.accesses.size(); i++) {
                Access access = call.accesses.get(i);
                Cell cell = cells.get(access.key());
                if (cell.objectionTo(access) != null || !cell.holds(call.found.get(i))) {
                    return null;
                }
                long until = access.life() == null
                        ? NEVER
                        : call.startNanos + access.life().toNanos() - slackNanos;
                next.set(
                        access.key(),
                        switch (access.change()) {
                            case NONE -> cell;
                            case PUT ->
                                new Cell(
                                        call.bit, access.keepsLife() && cell.value != 0 ? cell.livesUntilNanos : until);
                            case INCREMENT ->
                                new Cell(cell.value + call.bit, cell.value == 0 ? until : cell.livesUntilNanos);
                            case DELETE -> Cell.ABSENT;
                        });
            }
            return next;
        }

        private static List<Cell> expired(List<Cell> cells, int key) {
            List<Cell> next = new ArrayList<>(cells);
            next.set(key, Cell.ABSENT);
            return next;
        }

        private static BitSet without(BitSet left, int index) {
            BitSet fewer = (BitSet) left.clone();
            fewer.clear(index);
            return fewer;
        }
    }
}
