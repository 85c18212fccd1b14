package dev.quorate.redis.steps;

import dev.quorate.redis.commands.Plan;
import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import dev.quorate.redis.protocol.SizeLimit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs a plan as one unit for each of its keys. A bulk call can have 100,000 keys, so a unit is made only when its task starts. */
public final class PlanJob implements Job {
    /** The parts of a unit are applied without a break. */
    private static final int MOST_PARTS_OF_UNIT = SizeLimit.MOST_ARGUMENTS;

    /** No part follows another at this position. */
    private static final int END = 0;

    private final Steps steps;
    private final int database;
    private final Plan plan;

    /** Parts without a key join this key's unit, so that a transaction on one key stays one unit. */
    private final @Nullable Bytes firstKey;

    /** For each task, the position of its first part in the plan. */
    private final int[] firstPositions;

    /** For each part, the position of the next one of its task. */
    private final int[] nextPositions;

    private final int tasks;

    /** @throws Refusal if one key has too many parts */
    public PlanJob(Steps steps, int database, Plan plan) {
        this.steps = steps;
        this.database = database;
        this.plan = plan;
        int parts = plan.parts().size();
        Bytes first = null;
        for (int i = 0; first == null && i < parts; i++) {
            first = plan.parts().get(i).key();
        }
        firstKey = first;
        firstPositions = new int[parts];
        nextPositions = new int[parts];
        tasks = parts <= 1 ? parts : chainParts();
    }

    /** @return the number of tasks */
    private int chainParts() {
        Map<@Nullable Bytes, Integer> lastPositions = new HashMap<>();
        int[] counts = new int[nextPositions.length];
        for (int position = 0; position < nextPositions.length; position++) {
            Integer last = lastPositions.put(keyAt(position), position);
            if (last == null) {
                firstPositions[lastPositions.size() - 1] = position;
            } else {
                nextPositions[last] = position;
            }
            counts[position] = last == null ? 1 : counts[last] + 1;
            if (counts[position] > MOST_PARTS_OF_UNIT) {
                throw Refusal.limit(
                        "the uses of one key",
                        "the command or transaction uses one key at least " + counts[position]
                                + " times, more than the limit of " + MOST_PARTS_OF_UNIT);
            }
        }
        return lastPositions.size();
    }

    private @Nullable Bytes keyAt(int position) {
        Bytes own = plan.parts().get(position).key();
        return own == null ? firstKey : own;
    }

    @Override
    public int tasks() {
        return tasks;
    }

    @Override
    public @Nullable DatabaseKey key(int task) {
        Bytes name = keyAt(firstPositions[task]);
        return name == null ? null : new DatabaseKey(database, name);
    }

    @Override
    public void start(int task, Caller caller) {
        steps.submit(key(task), tasks == 1 ? plan.parts() : partsOf(task), caller);
    }

    private List<Plan.Part> partsOf(int task) {
        List<Plan.Part> parts = new ArrayList<>(1);
        int position = firstPositions[task];
        do {
            parts.add(plan.parts().get(position));
            position = nextPositions[position];
        } while (position != END);
        return parts;
    }

    @Override
    public Reply answer(List<Outcome> outcomes) {
        throwIfRefused(outcomes);
        Reply[] replies = new Reply[plan.parts().size()];
        for (int task = 0; task < tasks; task++) {
            int position = firstPositions[task];
            for (Reply reply : outcomes.get(task).replies()) {
                replies[position] = reply;
                position = nextPositions[position];
            }
        }
        return plan.answer().apply(Arrays.asList(replies));
    }

    /** A refusal says that nothing was written, so it may stand for the whole command only if that is true of all keys. */
    private static void throwIfRefused(List<Outcome> outcomes) {
        Refusal first = null;
        boolean changed = false;
        for (Outcome outcome : outcomes) {
            Refusal refusal = outcome.refusal();
            if (refusal != null && refusal.kind() == Refusal.Kind.OUTCOME_UNKNOWN) {
                throw refusal;
            }
            first = first == null ? refusal : first;
            changed |= outcome.changed();
        }
        if (first != null) {
            throw changed ? Outcome.partly(first) : first;
        }
    }
}
