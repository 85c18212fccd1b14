package dev.quorate.redis.steps;

import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What became of a unit, or of a scan.
 *
 * @param replies one for each operation; none after a refusal
 * @param changed whether it has certainly written
 */
public record Outcome(List<Reply> replies, @Nullable Refusal refusal, boolean changed) {
    public static Outcome of(Reply reply) {
        return new Outcome(List.of(reply), null, false);
    }

    public static Outcome of(Refusal refusal) {
        return new Outcome(List.of(), refusal, false);
    }

    public long weightBytes() {
        long sum = 0;
        for (Reply reply : replies) {
            sum += reply.weightBytes();
        }
        return sum;
    }

    /** The reply of a command on several keys, of which this refusal has stopped some while others were written. */
    static Refusal partly(Refusal refusal) {
        return new Refusal(
                Refusal.Kind.OUTCOME_UNKNOWN,
                refusal.subject(),
                "the command was applied to only some of its keys. For another one: " + refusal.getMessage());
    }
}
