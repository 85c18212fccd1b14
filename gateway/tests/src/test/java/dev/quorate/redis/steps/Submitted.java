package dev.quorate.redis.steps;

import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.VirtualLoop;
import dev.quorate.gateway.Waiter;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Steps;
import dev.quorate.redis.MemoryListings;
import dev.quorate.redis.Wire;
import dev.quorate.redis.commands.Command;
import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.commands.Plan;
import dev.quorate.redis.commands.RefusalReplies;
import dev.quorate.redis.protocol.Reply;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A command or transaction that a test has given to the steps, with all its tasks at once. */
final class Submitted {
    private final Job job;
    private final List<Waiter<Reply>> tasks;
    private int ended;
    private String reply;

    Submitted(Job job) {
        this.job = job;
        this.tasks = Stream.generate(() -> new Waiter<Reply>(outcome -> taskEnded()))
                .limit(job.tasks())
                .toList();
        IntStream.range(0, job.tasks()).forEach(task -> job.start(task, tasks.get(task)));
    }

    /** With independent keys, and a deadline of two seconds. */
    static Plans plansOver(MemoryStore store, VirtualLoop loop, long valueBytes) {
        return new Plans(
                new Steps<>(
                        store, KeyState::of, loop, loop, new SplittableRandom(1), Duration.ofSeconds(2), valueBytes),
                MemoryListings.BUCKETS,
                true);
    }

    /** Several commands, with semicolons between them, are a transaction. */
    static Plan plan(String line) {
        List<Plan> plans = Stream.of(line.split("; "))
                .map(Wire::request)
                .map(request -> Command.of(request).plan(request))
                .toList();
        return plans.size() == 1 ? plans.get(0) : Plan.transaction(plans);
    }

    /** Null until it has ended. */
    String reply() {
        return reply;
    }

    void disconnect() {
        tasks.forEach(task -> task.gone = true);
    }

    private void taskEnded() {
        if (++ended < tasks.size()) {
            return;
        }
        try {
            reply = Wire.shown(job.answer(tasks.stream().map(Waiter::outcome).toList()));
        } catch (Refusal refusal) {
            reply = Wire.shown(RefusalReplies.of(refusal));
        }
    }
}
