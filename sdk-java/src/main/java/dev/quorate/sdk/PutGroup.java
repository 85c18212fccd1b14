package dev.quorate.sdk;

import dev.quorate.sdk.routing.BucketType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Plain puts of one key with equal options, of which only the last is sent. They overlap in time, so it is a valid order that each was replaced by the next at
 * once. A key that many threads write then costs one round trip for all that wait.
 */
final class PutGroup extends WriteGroup<WriteCall<?>> {
    /** Bounds the time for which the loop completes the calls of one answer. */
    private static final int MAX_PUTS = 1024;

    /** What the skipped puts return. The context of the last put would let their callers replace a value that they have not seen. */
    private final Context before;

    private PutGroup(WriteCall<?> first, WriteLanes.Lane lane) {
        super(first, lane);
        before = Context.of(lane.context());
    }

    /** Null if the put goes alone. */
    static @Nullable PutGroup gather(WriteCall<?> first, WriteLanes.Lane lane) {
        // Each answer for a linearizable key has a version of its own, and a node may refuse the value of a counter or
        // a set.
        if (lane.context().isEmpty()
                || !first.locate(first.engine.ring())
                || first.type() == BucketType.LINEARIZABLE
                || first.type() == BucketType.COUNTER
                || first.type() == BucketType.SET
                || first.type() == BucketType.UNKNOWN) {
            return null;
        }
        PutGroup group = null;
        WriteCall<?> last = first;
        while (lane.nextCall() instanceof WriteCall<?> next
                && last.isReplacedBy(next)
                && (group == null || group.calls.size() < MAX_PUTS)) {
            group = group == null ? new PutGroup(first, lane) : group;
            group.take(next);
            last = next;
        }
        return group;
    }

    @Override
    void send() {
        send(calls.getLast(), List.copyOf(calls));
    }

    private <T> void send(WriteCall<T> last, List<WriteCall<?>> carried) {
        share(last.againAfter(0), carried, written -> {
            carried.subList(0, carried.size() - 1).forEach(put -> put.skipped(before, written));
            engine.succeed(last, written);
        });
    }

    /** The refusal may be about the last value alone, such as its size. */
    @Override
    void refused(List<WriteCall<?>> carried, QuorateException refusal) {
        engine.fail(carried.get(carried.size() - 1), refusal);
    }

    /** The request has the deadline of the only put whose value it carries. */
    @Override
    boolean mayStillApply(long nowNanos) {
        return false;
    }
}
