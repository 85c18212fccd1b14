package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Decimal;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.simulation.check.TransactionCall;
import dev.quorate.simulation.check.TransactionCall.Access;
import dev.quorate.simulation.check.TransactionCall.AccessFault;
import dev.quorate.simulation.check.TransactionCall.Change;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Draws the conditions of one transaction, both as its request names them and as its history judges them. */
final class DrawnTransaction {
    private final SimRandom random;
    private final boolean withOptions;
    private final int earlierWrites;
    private final List<Access> accesses = new ArrayList<>();
    private final List<KeyCondition> conditions = new ArrayList<>();

    /** @param earlierWrites of the history, each of which has a bit in its values */
    DrawnTransaction(SimRandom random, boolean withOptions, int earlierWrites) {
        this.random = random;
        this.withOptions = withOptions;
        this.earlierWrites = earlierWrites;
    }

    /** @param read null unless the condition may name its version or value */
    void add(Access plain, @Nullable ClientAnswer read) {
        boolean checks = plain.change() == Change.NONE;
        KeyCondition condition = KeyCondition.NONE;
        long value = TransactionCall.ANY;
        if (read != null && (checks || random.chance(0.7))) {
            value = TransactionClients.valueIn(read.siblings());
            condition = value != 0 && takesOption()
                    ? KeyCondition.ofValue(Decimal.text(value))
                    : new KeyCondition(read.version());
        } else if (checks || random.chance(0.15)) {
            condition = random.pick(List.of(KeyCondition.ABSENT, KeyCondition.PRESENT));
            value = condition.equals(KeyCondition.ABSENT) ? 0 : TransactionCall.PRESENT;
        }
        boolean increments = plain.change() == Change.INCREMENT;
        long least = increments && takesOption() ? anyEarlierBit() : 0;
        long most = increments && takesOption() ? least + anyEarlierBit() : Long.MAX_VALUE;
        conditions.add(condition);
        accesses.add(new Access(
                plain.key(),
                value,
                least,
                most,
                plain.change(),
                plain.life(),
                plain.change() == Change.PUT && takesOption()));
    }

    private boolean takesOption() {
        return withOptions && random.chance(0.3);
    }

    private long anyEarlierBit() {
        return 1L << random.nextInt(earlierWrites + 1);
    }

    List<Access> accesses() {
        return accesses;
    }

    /** @param amount of an increment */
    KeyAction action(int index, String bucket, Bytes key, @Nullable ClientWrite write, long amount) {
        Access access = accesses.get(index);
        KeyCondition bounded = conditions
                .get(index)
                .within(
                        access.least() == 0 ? Long.MIN_VALUE : access.least() + amount,
                        access.most() == Long.MAX_VALUE ? Long.MAX_VALUE : access.most() + amount);
        return new KeyAction(bucket, key, bounded, write, access.keepsLife());
    }

    /** By the index of the action. */
    static SortedMap<Integer, AccessFault> objectionsIn(Failure failure) {
        SortedMap<Integer, AccessFault> objections = new TreeMap<>();
        for (String group : Objects.requireNonNull(failure.details().get(ClientTransaction.FAILED))
                .split(" ", -1)) {
            String[] parts = group.split("[:,]", -1);
            AccessFault why = switch (parts[0]) {
                case "at_least" -> AccessFault.TOO_LOW;
                case "at_most" -> AccessFault.TOO_HIGH;
                default -> AccessFault.CONDITION;
            };
            Stream.of(parts).skip(1).forEach(index -> objections.put(Integer.valueOf(index), why));
        }
        return objections;
    }
}
