package dev.quorate.redis.steps;

import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.commands.Plan;
import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/** The operations of one command, transaction or script on one key. They are applied together or not at all. */
record Unit(List<Plan.Part> parts, Caller caller, long arrivalNanos) {
    static final int LARGEST_REPLY_BYTES = 16 << 20;

    boolean hasScript() {
        for (Plan.Part part : parts) {
            if (part.isScript()) {
                return true;
            }
        }
        return false;
    }

    /** @param draft must be dropped if the outcome is a refusal */
    Outcome applyTo(KeyState draft, Deadline deadline) {
        List<Reply> replies = new ArrayList<>(parts.size());
        long weightBytes = 0;
        try {
            for (Plan.Part part : parts) {
                if (part.isScript()) {
                    deadline.requireTimeForScript();
                }
                Reply reply = part.operation().replyTo(draft);
                replies.add(reply);
                weightBytes += reply.weightBytes();
                if (weightBytes > LARGEST_REPLY_BYTES) {
                    throw Refusal.limit(
                            "the size of a reply",
                            "the replies for one key take at least " + weightBytes + " bytes, more than the limit of "
                                    + LARGEST_REPLY_BYTES);
                }
            }
        } catch (RuntimeException refusedOrDefect) {
            return Outcome.of(Refusals.of(refusedOrDefect));
        }
        // A bulk call keeps an outcome for each key, and the copy of a short list is half as large.
        return new Outcome(List.copyOf(replies), null, draft.changed());
    }
}
