package dev.quorate.sdk;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes that have waited one behind the other in the lane of their key, and share a request. Each keeps its own admission, deadline and listener. The group holds
 * the lane until all have ended. Confined to the client's loop.
 *
 * @param <C> the kind of its calls
 */
abstract class WriteGroup<C extends Call<?>> {
    final Engine engine;
    final WriteLanes.Lane lane;

    /** In the order of the lane. Some may have expired. */
    final Deque<C> calls = new ArrayDeque<>();

    /** The request under way; null between two of them. */
    private @Nullable Call<?> shared;

    WriteGroup(C first, WriteLanes.Lane lane) {
        this.engine = first.engine;
        this.lane = lane;
        join(first);
    }

    /** Takes the call whose turn would be next. */
    final void take(C next) {
        lane.skipNext();
        join(next);
    }

    private void join(C call) {
        call.stage = Call.Stage.GROUP;
        call.leavesLane = false;
        calls.add(call);
    }

    /** Sends a request for calls that are left, or frees the lane. */
    final void sendNext() {
        calls.removeIf(call -> call.stage == Call.Stage.DONE);
        if (calls.isEmpty()) {
            engine.leave(lane);
        } else {
            send();
        }
    }

    /** Calls {@link #share} once. There is at least one call, and none has ended. */
    abstract void send();

    /** Decides what becomes of these calls, after their request has failed and nothing was written. Those that it does not end go on. */
    abstract void refused(List<C> carried, QuorateException refusal);

    /** Whether the request may yet write what a call that expires now has asked for. */
    abstract boolean mayStillApply(long nowNanos);

    final boolean mayHaveBeenApplied() {
        return shared != null && shared.mayHaveBeenApplied();
    }

    final boolean hasTimeLeft(long nowNanos) {
        return shared != null && shared.deadlineNanos - nowNanos > 0;
    }

    /** Sends the request in place of these calls. Its success has to end them all. */
    final <A> void share(Call<A> request, List<C> carried, Consumer<A> succeeded) {
        shared = request;
        carried.forEach(call -> call.group = this);
        request.lane = lane;
        request.listener = new RequestListener() {
            @Override
            public void attemptFailed(Request ignored, QuorateException.Attempt attempt) {
                for (C call : carried) {
                    if (call.stage == Call.Stage.GROUP) {
                        engine.observer().attemptFailed(call, attempt);
                    }
                }
            }
        };
        var unused = request.result.whenComplete((answer, failure) -> {
            shared = null;
            for (C call : carried) {
                call.group = null;
                call.sharedAttempts += request.history().attempts();
            }
            if (failure == null) {
                succeeded.accept(answer);
            } else if (((QuorateException) failure).outcomeUnknown()) {
                failAll(carried, (QuorateException) failure);
            } else {
                refused(carried, (QuorateException) failure);
            }
            // Not at once: a thousand that are refused in turn would nest a thousand deep.
            engine.soon(this::sendNext);
        });
        engine.startShared(request);
    }

    final void failAll(List<C> carried, QuorateException failure) {
        carried.forEach(call -> engine.fail(call, failure.copy()));
    }
}
