package dev.quorate.redis.server;

import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.protocol.Protocol;
import dev.quorate.redis.protocol.Reply;
import dev.quorate.redis.steps.Caller;
import dev.quorate.redis.steps.DatabaseKey;
import dev.quorate.redis.steps.Job;
import dev.quorate.redis.steps.Outcome;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one connection that are not answered yet. It starts their tasks in order, and gives out their replies in order. Tasks on one key may always run
 * together, since the key's queue keeps their order; tasks on different keys only if the keys are independent. Confined to the loop.
 */
final class Pipeline {
    static final int MOST_UNSENT_BYTES = 16 << 20;
    static final int MOST_JOBS = 1024;

    /** The most tasks in flight. */
    static final int WIDEST_WINDOW = MOST_JOBS;

    /** Replies up to this size need no room in the budget, so that slow readers cannot stop everybody's small commands. */
    private static final int SMALL_REPLY_BYTES = MOST_UNSENT_BYTES / MOST_JOBS;

    /** The size of a reply is known only when it is there. So the tasks in flight begin with this number, and grow while their replies are small. */
    private static final int FIRST_WINDOW = 16;

    /** @param requestBytes the memory of its request, which is free now */
    record Answer(Reply reply, Protocol protocol, long requestBytes) {}

    private static final class Entry {
        final Job job;
        final Protocol protocol;
        final long requestBytes;
        final Outcome[] outcomes;
        int started;
        int ended;
        long replyBytes;

        /** Once it is set, the tasks that have not started end with it. */
        @Nullable
        Refusal refusal;

        Entry(Job job, Protocol protocol, long requestBytes) {
            this.job = job;
            this.protocol = protocol;
            this.requestBytes = requestBytes;
            this.outcomes = new Outcome[job.tasks()];
        }
    }

    private final Services services;
    private final Runnable wake;
    private final Deque<Entry> unanswered = new ArrayDeque<>();
    private final Deque<Entry> unstarted = new ArrayDeque<>();
    private int running;
    private int window = FIRST_WINDOW;

    /** Of the task that started last. */
    private @Nullable DatabaseKey runningKey;

    private long heldBytes;
    private boolean abandoned;

    /** @param wake is run when a task has ended, and must only schedule its work */
    Pipeline(Services services, Runnable wake) {
        this.services = services;
        this.wake = wake;
    }

    int size() {
        return unanswered.size();
    }

    void add(Job job, Protocol protocol, long requestBytes) {
        Entry entry = new Entry(job, protocol, requestBytes);
        unanswered.add(entry);
        if (job.tasks() > 0) {
            unstarted.add(entry);
        }
    }

    /** @param mayStart false while the client does not read its replies; jobs that are refused end all the same */
    void startTasks(boolean mayStart, long socketBytes) {
        while (!unstarted.isEmpty()) {
            Entry entry = unstarted.getFirst();
            if (entry.refusal != null) {
                entry.outcomes[entry.started++] = Outcome.of(entry.refusal);
                entry.ended++;
            } else if (mayStart && hasRoomFor(entry, socketBytes) && mayRunNow(entry.job.key(entry.started))) {
                start(entry, entry.started++);
            } else {
                return;
            }
            if (entry.started == entry.outcomes.length) {
                unstarted.remove();
            }
        }
    }

    /** Null unless the oldest job has ended. */
    @Nullable
    Answer nextAnswer() {
        Entry entry = unanswered.peek();
        if (entry == null || entry.ended < entry.outcomes.length) {
            return null;
        }
        unanswered.remove();
        Reply reply;
        try {
            reply = entry.job.answer(Arrays.asList(entry.outcomes));
            requireRoom(entry, reply);
        } catch (Refusal refusal) {
            reply = abandoned ? refusal.reply() : services.refusals().record(refusal);
        }
        heldBytes -= entry.replyBytes;
        services.replies().release(entry.replyBytes);
        return new Answer(reply, entry.protocol, entry.requestBytes);
    }

    /** Jobs that have begun run to their end. */
    void refuseUnstarted(Refusal refusal) {
        unstarted.stream().filter(entry -> entry.started == 0).forEach(entry -> entry.refusal = refusal);
    }

    /** The connection is closed. */
    void abandon(Refusal refusal) {
        abandoned = true;
        unstarted.forEach(entry -> entry.refusal = refusal);
    }

    /**
     * The oldest job must go on whatever it holds, since nothing can be sent before it has ended. A small reply is never refused, so the other jobs start only
     * while the budget could take one for each task that runs in any connection.
     */
    private boolean hasRoomFor(Entry entry, long socketBytes) {
        return entry == unanswered.peek()
                || (socketBytes + heldBytes < MOST_UNSENT_BYTES
                        && services.replies().hasRoom((services.counts().runningTasks + 1) * SMALL_REPLY_BYTES));
    }

    /** For the part of a reply that no task has brought, such as the argument of ECHO. */
    private void requireRoom(Entry entry, Reply reply) {
        long moreBytes = reply.weightBytes() - entry.replyBytes;
        Refusal noRoom = moreBytes <= SMALL_REPLY_BYTES
                ? null
                : lackOfRoom(entry, moreBytes, Arrays.stream(entry.outcomes).anyMatch(Outcome::changed));
        if (noRoom != null) {
            throw noRoom;
        }
    }

    private boolean mayRunNow(@Nullable DatabaseKey key) {
        if (running == 0) {
            return true;
        }
        return running < window
                && key != null
                && runningKey != null
                && (services.settings().independentKeys() || key.equals(runningKey));
    }

    private void start(Entry entry, int task) {
        running++;
        services.counts().runningTasks++;
        runningKey = entry.job.key(task);
        entry.job.start(task, new Caller() {
            @Override
            public boolean isGone() {
                return abandoned;
            }

            @Override
            public void ended(Outcome outcome) {
                running--;
                services.counts().runningTasks--;
                keep(entry, task, outcome);
                wake.run();
            }
        });
    }

    private void keep(Entry entry, int task, Outcome outcome) {
        long bytes = outcome.weightBytes();
        boolean small = bytes <= SMALL_REPLY_BYTES;
        window = small ? Math.min(WIDEST_WINDOW, window + 1) : FIRST_WINDOW;
        Refusal noRoom =
                entry.replyBytes + bytes <= SMALL_REPLY_BYTES ? null : lackOfRoom(entry, bytes, outcome.changed());
        Outcome kept = noRoom == null ? outcome : Outcome.of(noRoom);
        if (noRoom == null) {
            entry.replyBytes += bytes;
            heldBytes += bytes;
            services.replies().take(bytes);
        }
        entry.outcomes[task] = kept;
        entry.ended++;
        if (entry.refusal == null) {
            entry.refusal = kept.refusal();
        }
    }

    private @Nullable Refusal lackOfRoom(Entry entry, long moreBytes, boolean changed) {
        Budget budget = services.replies();
        long bytes = entry.replyBytes + moreBytes;
        long limitBytes = budget.limitBytes() / 2;
        if (bytes <= limitBytes && budget.hasRoom(moreBytes)) {
            return null;
        }
        String text = bytes > limitBytes
                ? "the reply takes at least " + bytes + " bytes, more than the limit of " + limitBytes
                : "the reply takes " + bytes + " bytes, and unsent replies hold " + budget.usedBytes()
                        + " of the gateway's " + budget.limitBytes();
        if (changed) {
            return new Refusal(Refusal.Kind.OUTCOME_UNKNOWN, "memory for replies", "a key was written, but " + text);
        }
        Refusal.Kind kind = bytes > limitBytes ? Refusal.Kind.LIMIT : Refusal.Kind.BUSY;
        return new Refusal(kind, "memory for replies", text + "; nothing was written");
    }
}
