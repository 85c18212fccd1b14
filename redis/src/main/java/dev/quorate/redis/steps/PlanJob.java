package dev.quorate.redis.steps;

import dev.quorate.redis.commands.Plan;
import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs a plan as one unit for each of its keys. */
public final class PlanJob implements Job {
    /** @param positions of its parts in the plan */
    private record Share(@Nullable DatabaseKey key, List<Integer> positions) {}

    private final Steps steps;
    private final Plan plan;
    private final List<Share> shares = new ArrayList<>(1);

    public PlanJob(Steps steps, int database, Plan plan) {
        this.steps = steps;
        this.plan = plan;
        // Parts without a key join the first key's unit, so that a transaction on one key stays one unit.
        Bytes first = null;
        for (int i = 0; first == null && i < plan.parts().size(); i++) {
            first = plan.parts().get(i).key();
        }
        Map<@Nullable Bytes, Share> byKey = new HashMap<>();
        for (int position = 0; position < plan.parts().size(); position++) {
            Bytes own = plan.parts().get(position).key();
            Bytes name = own == null ? first : own;
            Share share = byKey.get(name);
            if (share == null) {
                share = new Share(name == null ? null : new DatabaseKey(database, name), new ArrayList<>(1));
                byKey.put(name, share);
                shares.add(share);
            }
            share.positions().add(position);
        }
    }

    @Override
    public int tasks() {
        return shares.size();
    }

    @Override
    public @Nullable DatabaseKey key(int task) {
        return shares.get(task).key();
    }

    @Override
    public void start(int task, Caller caller) {
        Share share = shares.get(task);
        List<Plan.Part> parts = shares.size() == 1
                ? plan.parts()
                : share.positions().stream().map(plan.parts()::get).toList();
        steps.submit(share.key(), parts, caller);
    }

    @Override
    public Reply answer(List<Outcome> outcomes) {
        throwIfRefused(outcomes);
        Reply[] replies = new Reply[plan.parts().size()];
        for (int task = 0; task < shares.size(); task++) {
            List<Integer> positions = shares.get(task).positions();
            for (int i = 0; i < positions.size(); i++) {
                replies[positions.get(i)] = outcomes.get(task).replies().get(i);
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
