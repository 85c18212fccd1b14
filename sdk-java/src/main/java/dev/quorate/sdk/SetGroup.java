package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Adds to one set, or removals from it, with equal options, whose items travel in one request. The two never mix, since an add wins over a removal in the same request. */
final class SetGroup extends WriteGroup<SetCall<?>> {
    // Well below what a set holds, so that a request is rarely refused only because it is shared.
    private static final int MAX_ITEMS = 256;
    private static final int MAX_BYTES = 64 << 10;

    private boolean oneByOne;

    private SetGroup(SetCall<?> first, WriteLanes.Lane lane) {
        super(first, lane);
    }

    /** Null if the change goes alone. */
    static @Nullable SetGroup gather(SetCall<?> first, WriteLanes.Lane lane) {
        SetGroup group = null;
        int items = first.items().size();
        int bytes = first.itemBytes();
        while (lane.nextCall() instanceof SetCall<?> next && first.combinesWith(next)) {
            items += next.items().size();
            bytes += next.itemBytes();
            if (items > MAX_ITEMS || bytes > MAX_BYTES) {
                break;
            }
            group = group == null ? new SetGroup(first, lane) : group;
            group.take(next);
        }
        return group;
    }

    @Override
    void send() {
        SetCall<?> first = calls.getFirst();
        List<SetCall<?>> carried = oneByOne ? List.of(first) : List.copyOf(calls);
        Set<ByteString> items = new LinkedHashSet<>();
        long deadlineNanos = first.deadlineNanos;
        for (SetCall<?> change : carried) {
            items.addAll(change.items());
            deadlineNanos = change.deadlineNanos - deadlineNanos > 0 ? change.deadlineNanos : deadlineNanos;
        }
        share(
                first.withItems(items, deadlineNanos),
                carried,
                report -> carried.forEach(change -> engine.succeed(change, report)));
    }

    /** A lasting refusal may be about one item, or about the sum, as when the set is nearly full. A temporary one has had its retries, and holds for all. */
    @Override
    void refused(List<SetCall<?>> carried, QuorateException refusal) {
        if (carried.size() == 1 || refusal.retryable()) {
            failAll(carried, refusal);
        } else {
            oneByOne = true;
        }
    }

    /** The items of an expired change stay in the request, because all attempts of one request id must have the same content. */
    @Override
    boolean mayStillApply(long nowNanos) {
        return hasTimeLeft(nowNanos);
    }
}
