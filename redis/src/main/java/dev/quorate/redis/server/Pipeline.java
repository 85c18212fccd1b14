package dev.quorate.redis.server;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.server.Budget;
import dev.quorate.gateway.steps.Caller;
import dev.quorate.gateway.steps.Outcome;
import dev.quorate.gateway.steps.Steps;
import dev.quorate.gateway.store.Key;
import dev.quorate.redis.commands.RefusalReplies;
import dev.quorate.redis.protocol.Protocol;
import dev.quorate.redis.protocol.Reply;
import dev.quorate.redis.steps.Job;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one connection that are not answered yet. It starts their tasks in order, and gives out their replies in order. Tasks on the same keys may run
 * together as long as the keys' queues keep their order; tasks on different keys only if the keys are independent. Confined to the loop.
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

    /** Stands for the outcome of a task that has not ended. */
    private static final Outcome<Reply> UNFINISHED = Outcome.refused(Steps.CALLER_GONE);

    /** In place of the number of tasks that use a key. */
    private static final int EXCLUSIVE = -1;

    /** @param requestBytes the memory of its request, which is free now */
    record Answer(Reply reply, Protocol protocol, long requestBytes) {}

    private static final class Entry {
        final long number;
        final Protocol protocol;
        final long requestBytes;
        Job job;
        List<Outcome<Reply>> outcomes;
        int started;
        int ended;
        long replyBytes;

        /** Once it is set, the tasks that have not started end with it. */
        @Nullable
        Refusal refusal;

        Entry(long number, Job job, Protocol protocol, long requestBytes) {
            this.number = number;
            this.job = job;
            this.protocol = protocol;
            this.requestBytes = requestBytes;
            this.outcomes = noOutcomes(job);
        }

        void beginAgainAs(Job divided) {
            job = divided;
            outcomes = noOutcomes(divided);
            started = 0;
        }

        private static List<Outcome<Reply>> noOutcomes(Job job) {
            return new ArrayList<>(Collections.nCopies(job.tasks(), UNFINISHED));
        }
    }

    private final Services services;
    private final Runnable wake;
    private final Deque<Entry> unanswered = new ArrayDeque<>();

    /** A job that is divided returns to its place here. */
    private final Queue<Entry> unstarted = new PriorityQueue<>(Comparator.comparingLong(entry -> entry.number));

    /** How many running tasks use each key. */
    private final Map<Key, Integer> uses = new HashMap<>();

    private long jobs;
    private int running;
    private int window = FIRST_WINDOW;

    /** Of the task that started last, while any runs. */
    private Set<Key> lastKeys = Set.of();

    private long lastJob;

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
        Entry entry = new Entry(++jobs, job, protocol, requestBytes);
        unanswered.add(entry);
        if (job.tasks() > 0) {
            unstarted.add(entry);
        }
    }

    /** @param mayStart false while the client does not read its replies; jobs that are refused end all the same */
    void startTasks(boolean mayStart, long socketBytes) {
        while (!unstarted.isEmpty()) {
            Entry entry = unstarted.element();
            if (entry.refusal != null) {
                entry.outcomes.set(entry.started++, Outcome.refused(entry.refusal));
                entry.ended++;
            } else if (mayStart && hasRoomFor(entry, socketBytes) && mayRunNow(entry)) {
                start(entry, entry.started++);
            } else {
                return;
            }
            if (entry.started == entry.outcomes.size()) {
                unstarted.remove();
            }
        }
    }

    /** Null unless the oldest job has ended. */
    @Nullable
    Answer nextAnswer() {
        Entry entry = unanswered.peek();
        if (entry == null || entry.ended < entry.outcomes.size()) {
            return null;
        }
        unanswered.remove();
        Reply reply;
        try {
            reply = entry.job.answer(entry.outcomes);
            requireRoom(entry, reply);
        } catch (Refusal refusal) {
            reply = abandoned ? RefusalReplies.of(refusal) : services.refuse(refusal);
        }
        heldBytes -= entry.replyBytes;
        services.replies().release(entry.replyBytes);
        return new Answer(reply, entry.protocol, entry.requestBytes);
    }

    /** Jobs that have begun run to their end. */
    void refuseUnstarted(Refusal refusal) {
        unstarted.stream().filter(entry -> entry.started == 0).forEach(entry -> entry.refusal = refusal);
    }

    /** The connection is broken. */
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
                : lackOfRoom(entry, moreBytes, entry.outcomes.stream().anyMatch(Outcome::changed));
        if (noRoom != null) {
            throw noRoom;
        }
    }

    private boolean mayRunNow(Entry entry) {
        if (running == 0) {
            return true;
        }
        if (running >= window) {
            return false;
        }
        Set<Key> keys = entry.job.keys(entry.started);
        if (keys.isEmpty() || lastKeys.isEmpty()) {
            return entry.number == lastJob;
        }
        if (!services.settings().independentKeys() && !keys.equals(lastKeys)) {
            return false;
        }
        boolean isExclusive = entry.job.isExclusive();
        for (Key key : keys) {
            int users = uses.getOrDefault(key, 0);
            if (users == EXCLUSIVE || (users > 0 && isExclusive)) {
                return false;
            }
        }
        return true;
    }

    private void start(Entry entry, int task) {
        Set<Key> keys = entry.job.keys(task);
        int use = entry.job.isExclusive() ? EXCLUSIVE : 1;
        count(keys, use);
        running++;
        services.counts().runningTasks++;
        lastKeys = keys;
        lastJob = entry.number;
        entry.job.start(task, new Caller<>() {
            @Override
            public boolean isGone() {
                return abandoned;
            }

            @Override
            public void ended(Outcome<Reply> outcome) {
                count(keys, -use);
                services.counts().runningTasks--;
                if (--running == 0) {
                    lastKeys = Set.of();
                }
                if (!divides(entry, outcome.refusal())) {
                    keep(entry, task, outcome);
                }
                wake.run();
            }
        });
    }

    private void count(Set<Key> keys, int change) {
        keys.forEach(key -> uses.merge(key, change, (users, more) -> users + more == 0 ? null : users + more));
    }

    /** Lets a job begin again key by key, if it may, and if no later one can have used its keys. */
    private boolean divides(Entry entry, @Nullable Refusal refusal) {
        boolean isTooLarge = refusal != null && refusal.kind() == Refusal.Kind.NO_TRANSACTION;
        boolean keepsItsPlace = isTooLarge && (entry.job.isExclusive() || entry.number == lastJob);
        Job divided = keepsItsPlace && !abandoned ? entry.job.divided() : null;
        if (divided != null) {
            entry.beginAgainAs(divided);
            unstarted.add(entry);
        }
        return divided != null;
    }

    private void keep(Entry entry, int task, Outcome<Reply> outcome) {
        Reply reply = outcome.answer();
        long bytes = reply == null ? 0 : reply.weightBytes();
        boolean small = bytes <= SMALL_REPLY_BYTES;
        window = small ? Math.min(WIDEST_WINDOW, window + 1) : FIRST_WINDOW;
        Refusal noRoom =
                entry.replyBytes + bytes <= SMALL_REPLY_BYTES ? null : lackOfRoom(entry, bytes, outcome.changed());
        Outcome<Reply> kept = noRoom == null ? outcome : Outcome.refused(noRoom);
        if (noRoom == null) {
            entry.replyBytes += bytes;
            heldBytes += bytes;
            services.replies().take(bytes);
        }
        entry.outcomes.set(task, kept);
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
