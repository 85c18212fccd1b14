package dev.quorate.simulation.check;

import dev.quorate.core.operation.Overwrite;
import dev.quorate.simulation.check.History.Answer;
import dev.quorate.simulation.check.History.KeyHistory;
import dev.quorate.simulation.check.History.Outcome;
import dev.quorate.simulation.check.History.Write;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides from a {@link History} whether the store kept its guarantees. It does not depend on the store: the same
 * checker judges simulated clusters and real processes. What is invisible from outside (I2, and which writes a write
 * without a context replaced) is checked only if the history has white box evidence.
 *
 * <ul>
 *   <li>I1: the values left at the end are exactly the acknowledged writes that were not superseded, and unknown ones
 *       that took effect
 *   <li>I2: the context of an answer covers no acknowledged write that the answer neither shows nor supersedes
 *   <li>I3: every value read was written before, and no value of an answer causally precedes another
 *   <li>I4: the number of siblings is limited by the number of writers that could be concurrent
 *   <li>I5: with R + W &gt; N, a read shows every write acknowledged before it began, or a successor of it
 *   <li>I6: a session reads its own writes, and its writes supersede what it has read before; if reads repair before
 *       they answer, a later one never shows less than an earlier one
 *   <li>I7: once all replicas are equal, each of them alone answers as all do together
 *   <li>I8: a write is stored once: no answer has its value twice, and no report says that it was rewritten
 *   <li>I12: values covered by an acknowledged deletion do not come back
 *   <li>I23: a write that reports {@code overwrote} supersedes every write that a majority of the owners had acknowledged before it began
 *   <li>D3: I5 holds between local quorums of one datacenter
 * </ul>
 *
 * Quorums meet only within a cluster. A linked cluster must show a write once the clusters have been equal.
 * I9, I10 and the rest of I8 concern the inside of nodes: {@link Witness} checks them as they happen. I17 means that a healed cluster
 * does not answer.
 */
public final class HistoryChecker {
    private final History history;
    private final List<Violation> violations = new ArrayList<>();

    private HistoryChecker(History history) {
        this.history = history;
    }

    /** All violations, in a fixed order. Call it when no operation is under way any more. */
    public static List<Violation> check(History history) {
        synchronized (history) {
            HistoryChecker checker = new HistoryChecker(history);
            history.keys().values().forEach(key -> checker.new OneKey(key).check());
            return checker.violations;
        }
    }

    private final class OneKey {
        private final KeyHistory key;

        OneKey(KeyHistory key) {
            this.key = key;
        }

        void check() {
            Map<Integer, Answer> lastByCluster = new TreeMap<>();
            for (Answer answer : key.answers) {
                valuesWereWritten(answer);
                valuesAreConcurrent(answer);
                valuesAreDistinct(answer);
                contextIsHonest(answer);
                sessionsAreOrdered(answer);
                if (answer.isRead()) {
                    siblingsAreBounded(answer);
                    acknowledgedIsVisible(answer);
                }
                if (answer.last) {
                    lastByCluster.put(answer.cluster, answer);
                }
            }
            key.writes.forEach(this::sessionGoesOn);
            key.writes.forEach(this::isNotRewritten);
            key.writes.stream().filter(Write::overwrote).forEach(this::earlierWritesAreGone);
            if (history.monotonicReads()) {
                readsAreMonotonic();
            }
            for (Answer last : lastByCluster.values()) {
                nothingIsLost(last);
                for (Answer answer : key.answers) {
                    if (answer.settled) {
                        agreesWithTheLast(answer, last);
                    }
                }
            }
        }

        /** The writes that a delete may have removed before the answer was given. */
        private BitSet removableBefore(Answer answer) {
            BitSet removable = new BitSet();
            for (Write write : key.writes) {
                if (write.isDelete() && write.invoked <= answer.returned && mayHaveHappened(write)) {
                    removable.or(write.past());
                }
            }
            for (History.Tombstone tombstone : key.removedByUnknownDeletes.values()) {
                if (tombstone.storedAt() <= answer.returned) {
                    removable.or(tombstone.removed());
                }
            }
            return removable;
        }

        /** Whether an unknown write may have been applied; with white box evidence, one without a trace was not. */
        private boolean mayHaveHappened(Write delete) {
            return switch (delete.outcome()) {
                case OK -> true;
                case NOTHING_WRITTEN -> false;
                case UNKNOWN ->
                    history.evidence() == History.Evidence.BLACK_BOX || !key.removedByUnknownDeletes.isEmpty();
            };
        }

        private void violated(String invariant, String text) {
            violations.add(new Violation(invariant, key.name, text));
        }

        /** I3, first half. */
        private void valuesWereWritten(Answer answer) {
            for (String stranger : answer.strangers) {
                violated("I3", "never written: '" + stranger + "': " + answer);
            }
            for (Write value : answer.values) {
                if (value.invoked > answer.returned) {
                    violated("I3", value + " was read before it was written: " + answer);
                }
                if (value.outcome() == Outcome.NOTHING_WRITTEN) {
                    violated("I3", value + " was refused with nothing written, but was read: " + answer);
                }
            }
        }

        /** I3, second half. */
        private void valuesAreConcurrent(Answer answer) {
            for (Write older : answer.values) {
                for (Write newer : answer.values) {
                    if (newer.supersedes(older)) {
                        violated("I3", "false siblings: " + newer + " superseded " + older + ": " + answer);
                    }
                }
            }
        }

        /** I8, in answers. */
        private void valuesAreDistinct(Answer answer) {
            BitSet shown = new BitSet();
            for (Write value : answer.values) {
                if (shown.get(value.index) && value.isStoredOnce()) {
                    violated("I8", value + " is stored twice: " + answer);
                }
                shown.set(value.index);
            }
        }

        /** I8, in reports. */
        private void isNotRewritten(Write write) {
            if (write.overwrite == Overwrite.REWRITTEN && write.isStoredOnce()) {
                violated("I8", write + " reports that it was stored a second time");
            }
        }

        /** I2. */
        private void contextIsHonest(Answer answer) {
            BitSet covered = answer.covered;
            if (covered == null) {
                return;
            }
            BitSet unshown = (BitSet) covered.clone();
            for (Write value : answer.values) {
                unshown.clear(value.index);
                unshown.andNot(value.past());
            }
            unshown.andNot(removableBefore(answer));
            for (int i = unshown.nextSetBit(0); i >= 0; i = unshown.nextSetBit(i + 1)) {
                Write hidden = key.writes.get(i);
                if (hidden.outcome() == Outcome.OK && !hidden.isDelete()) {
                    violated("I2", "the context covers " + hidden + ", which the answer does not show: " + answer);
                }
            }
        }

        /** I4: one sibling per client, and one for each write whose client had not read its own latest write before. */
        private void siblingsAreBounded(Answer answer) {
            TreeSet<String> clients = new TreeSet<>();
            int others = 0;
            for (Write write : key.writes) {
                if (write.invoked > answer.returned || write.isDelete() || write.onlyOffered) {
                    continue;
                }
                if (write.outcome() == Outcome.OK && write.intent.seen() != null) {
                    clients.add(write.intent.client());
                }
                boolean careful = write.outcome() == Outcome.OK && readItsOwnWrites(write);
                others += careful ? 0 : 1;
            }
            if (answer.values.size() > clients.size() + others) {
                violated(
                        "I4",
                        answer.values.size() + " siblings of " + clients.size() + " clients and " + others
                                + " other writes: " + answer);
            }
        }

        /** Whether a write's context had seen every earlier acknowledged write, and attempt, of the same client. */
        private boolean readItsOwnWrites(Write write) {
            if (write.intent.seen() == null) {
                return false;
            }
            for (Write earlier : key.writes) {
                if (earlier.intent.client().equals(write.intent.client())
                        && earlier.index < write.index
                        && earlier.outcome() == Outcome.OK
                        && !write.supersedes(earlier)) {
                    return false;
                }
            }
            return true;
        }

        /** I6, in answers: a write is never a sibling of one that its session had seen before it. */
        private void sessionsAreOrdered(Answer answer) {
            for (Write newer : answer.values) {
                BitSet before = newer.sessionPast();
                for (Write older : answer.values) {
                    boolean excused = newer.isAfter(older) && !newer.supersedes(older);
                    if (before != null && before.get(older.index) && !excused) {
                        violated("I6", newer + " is a sibling of " + older + ", which its session had seen: " + answer);
                    }
                }
            }
        }

        /** I6, in requests: a write of a session supersedes what the session had seen. */
        private void sessionGoesOn(Write write) {
            BitSet before = write.sessionPast();
            if (before == null) {
                return;
            }
            BitSet forgotten = (BitSet) before.clone();
            forgotten.andNot(write.past());
            for (int i = forgotten.nextSetBit(0); i >= 0; i = forgotten.nextSetBit(i + 1)) {
                violated("I6", write + " does not supersede " + key.writes.get(i) + ", which its session had seen");
            }
        }

        /** I6, if reads repair before they answer: later strict reads show everything that an earlier one has shown. */
        private void readsAreMonotonic() {
            for (Answer later : key.answers) {
                BitSet removable = removableBefore(later);
                BitSet shown = new BitSet();
                for (Write value : later.values) {
                    shown.set(value.index);
                    shown.or(value.past());
                }
                for (Answer earlier : key.answers) {
                    boolean meet = later.isRead()
                            && earlier.isRead()
                            && earlier.returned <= later.invoked
                            && earlier.cluster == later.cluster
                            && earlier.r + later.r > history.replicas(later.cluster)
                            && nothingLostBetween(earlier, later);
                    for (Write value : meet ? earlier.values : List.<Write>of()) {
                        if (!shown.get(value.index)
                                && !removable.get(value.index)
                                && !blindWriteMayReplace(value, later)) {
                            violated("I6", value + " was read, but is missing later: " + earlier + ", " + later);
                        }
                    }
                }
            }
        }

        private boolean nothingLostBetween(Answer earlier, Answer later) {
            return !history.wasAnyRemoved(earlier.invoked, later.returned)
                    && key.destroyed.stream()
                            .noneMatch(loss -> loss.at() >= earlier.invoked && loss.at() <= later.returned);
        }

        /** I7 and I12: once all replicas are equal, each of them alone answers as all do together. */
        private void agreesWithTheLast(Answer answer, Answer last) {
            for (Write value : answer.values) {
                if (!last.values.contains(value)) {
                    boolean deleted = key.writes.stream()
                            .anyMatch(
                                    write -> write.isDelete() && write.outcome() == Outcome.OK && write.isAfter(value));
                    violated(deleted ? "I12" : "I7", value + " is at one replica only: " + answer + " after " + last);
                }
            }
            for (Write value : last.values) {
                if (!answer.values.contains(value)) {
                    violated("I7", value + " is not at every replica: " + answer + " after " + last);
                }
            }
        }

        /** I5; I12 for deletions; I6 for a client's own writes. */
        private void acknowledgedIsVisible(Answer answer) {
            BitSet removable = removableBefore(answer);
            BitSet shown = new BitSet();
            for (Write value : answer.values) {
                shown.set(value.index);
                shown.or(value.past());
            }
            for (Write write : key.writes) {
                boolean before = write.outcome() == Outcome.OK && write.returned() <= answer.invoked;
                boolean overlap = before && quorumsMeet(write, answer);
                if (!before || !(overlap || meetLocally(write, answer))) {
                    continue;
                }
                if (write.isDelete()) {
                    for (Write value : answer.values) {
                        if (write.supersedes(value)) {
                            violated("I12", value + " came back after " + write + ": " + answer);
                        }
                    }
                } else if (!shown.get(write.index)
                        && !removable.get(write.index)
                        && !blindWriteMayReplace(write, answer)) {
                    violated(overlap ? "I5" : "D3", write + " was acknowledged before, but is not shown: " + answer);
                    if (write.intent.client().equals(answer.client)) {
                        violated("I6", answer.client + " does not read its own " + write + ": " + answer);
                    }
                }
            }
        }

        /** Whether the read has asked an owner that must have the write, which was acknowledged before it began. */
        private boolean quorumsMeet(Write write, Answer read) {
            int replicas = history.replicas(read.cluster);
            int owners = ownersLeft(write, read.returned);
            return write.cluster == read.cluster
                    ? read.r + owners > replicas
                    : read.r > 0
                            && copiesLeft(write, read.returned) > 0
                            && history.wereClustersEqual(write.returned(), read.invoked);
        }

        /** I23. */
        private void earlierWritesAreGone(Write plain) {
            BitSet earlier = new BitSet();
            for (Write write : key.writes) {
                if (write != plain
                        && write.outcome() == Outcome.OK
                        && write.returned() <= plain.invoked
                        && majoritiesMeet(write, plain)) {
                    earlier.set(write.index);
                    if (plain.covered != null && !write.dotUnknown && !plain.covered.get(write.index)) {
                        violated("I23", plain + " overwrote, but its context does not cover " + write);
                    }
                }
            }
            for (Answer answer : key.answers) {
                boolean mustKnow = answer.isRead()
                        && plain.returned() <= answer.invoked
                        && (quorumsMeet(plain, answer) || meetLocally(plain, answer));
                for (Write value : mustKnow ? answer.values : List.<Write>of()) {
                    if (earlier.get(value.index)) {
                        violated("I23", value + " is still there after " + plain + " overwrote: " + answer);
                    }
                }
            }
        }

        /** Whether each majority that the plain write can have asked has a copy of the earlier one. */
        private boolean majoritiesMeet(Write earlier, Write plain) {
            if (earlier.cluster != plain.cluster) {
                return false;
            }
            if (plain.localQuorumIn.isEmpty()) {
                return 2 * ownersLeft(earlier, plain.returned()) > history.replicas(plain.cluster);
            }
            return plain.localQuorumIn.equals(earlier.localQuorumIn) && copiesLost(earlier, plain.returned()) == 0;
        }

        /** D3. It ignores the sizes of the two quorums, since these are what the nodes have to get right. */
        private boolean meetLocally(Write write, Answer answer) {
            return answer.cluster == write.cluster
                    && !answer.localQuorumIn.isEmpty()
                    && answer.localQuorumIn.equals(write.localQuorumIn)
                    && copiesLost(write, answer.returned) == 0;
        }

        /** How many of the W acknowledged copies are left, on any node. */
        private int copiesLeft(Write write, long now) {
            return write.required() - copiesLost(write, now);
        }

        /** How many of the copies acknowledged by owners are left: strict reads depend on these. */
        private int ownersLeft(Write write, long now) {
            return write.byOwners() - copiesLost(write, now);
        }

        /** A restored copy does not count as lost if the replicas it was restored from must include another one. */
        private int copiesLost(Write write, long now) {
            TreeSet<String> destroyed = new TreeSet<>();
            TreeSet<String> notMadeAgain = new TreeSet<>();
            for (History.Destroyed loss : history.losses(write)) {
                boolean itsCopy = loss.at() >= write.invoked
                        && loss.at() <= now
                        && (write.acknowledgedBy().contains(loss.node()) || inherited(write, loss))
                        && !loss.survivors().get(write.index);
                if (itsCopy) {
                    destroyed.add(loss.node());
                    // The replicas used for restoring are owners, which need not have what a fallback still keeps.
                    if (loss.consulted() + write.byOwners() <= history.replicas(write.cluster)) {
                        notMadeAgain.add(loss.node());
                    }
                }
            }
            // With W lost copies there is no guarantee: the replicas used for restoring one may have lost theirs.
            boolean allGone = destroyed.size() >= write.required();
            return (allGone ? destroyed : notMadeAgain).size();
        }

        /** Whether the lost copy came from a fallback that had acknowledged it and then delivered it. */
        private boolean inherited(Write write, History.Destroyed loss) {
            for (History.HandedOver move : key.handedOver) {
                if (move.to().equals(loss.node())
                        && move.at() >= write.invoked
                        && move.at() <= loss.at()
                        && write.acknowledgedBy().contains(move.from())) {
                    return true;
                }
            }
            return false;
        }

        /**
         * Without white box evidence, a write without a context may have replaced every write begun before it was settled.
         */
        private boolean blindWriteMayReplace(Write write, Answer answer) {
            for (Write blind : key.writes) {
                if (!blind.pastKnown()
                        && blind != write
                        && blind.outcome() != Outcome.NOTHING_WRITTEN
                        && blind.invoked <= answer.returned
                        && blind.settled() > write.invoked) {
                    return true;
                }
            }
            return false;
        }

        /** I1. */
        private void nothingIsLost(Answer last) {
            BitSet removable = removableBefore(last);
            BitSet found = new BitSet();
            BitSet foundAndBefore = new BitSet();
            for (Write value : last.values) {
                found.set(value.index);
                foundAndBefore.set(value.index);
                foundAndBefore.or(value.past());
            }
            BitSet effective = new BitSet();
            for (Write write : key.writes) {
                boolean acknowledged = write.outcome() == Outcome.OK && copiesLeft(write, Long.MAX_VALUE) > 0;
                if (acknowledged || foundAndBefore.get(write.index)) {
                    effective.set(write.index);
                }
            }
            if (last.values.isEmpty()
                    && !effective.isEmpty()
                    && key.writes.stream().noneMatch(Write::isDelete)) {
                // Each of two plain writes may have replaced the other, but not both at once.
                violated("I1", "lost: the key was written and never deleted, but is empty: " + last);
            }
            BitSet superseded = new BitSet();
            for (int i = effective.nextSetBit(0); i >= 0; i = effective.nextSetBit(i + 1)) {
                superseded.or(key.writes.get(i).past());
            }
            for (Write write : key.writes) {
                boolean expected = effective.get(write.index) && !superseded.get(write.index) && !write.isDelete();
                if (found.get(write.index)
                        && effective.stream().anyMatch(i -> key.writes.get(i).supersedes(write))) {
                    violated("I1", write + " was superseded, but is there at the end: " + last);
                }
                if (expected
                        && !found.get(write.index)
                        && !removable.get(write.index)
                        && !blindWriteMayReplace(write, last)) {
                    violated("I1", "lost: " + write + " was acknowledged and not superseded: " + last);
                }
            }
        }
    }
}
