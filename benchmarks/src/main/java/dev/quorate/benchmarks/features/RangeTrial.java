package dev.quorate.benchmarks.features;

import dev.quorate.benchmarks.features.TransactionStore.Kind;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.PatientTarget;
import dev.quorate.benchmarks.load.RangeTarget;
import dev.quorate.benchmarks.load.RangeTarget.Space;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Target.Operation;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Writes the keys of the cases to one store, and takes the turns of that store. */
final class RangeTrial {
    static final int PAGE_KEYS = 20;
    static final int SMALL_BUCKET_KEYS = 200;

    /** Each step leaves a deleted key, so a fast store would otherwise soon have many more than a slow one. */
    static final int MAX_QUEUE_STEPS = 100;

    /** Of the partitions that give a page, which therefore ends before they do. */
    private static final int LIVE_KEYS = 100;

    /** The same for all stores. */
    record Plan(int keys, boolean reverse, Duration turn, Duration timeout) {}

    private final Kind kind;
    private final RangeTarget target;
    private final ServerProcesses servers;
    private final Plan plan;
    private final RangeKeys shortPartition;
    private final RangeKeys longPartition;
    private final RangeKeys trimmedPartition;
    private final RangeKeys oldQueue;
    private final RangeKeys smallBucket;
    private final AtomicLong oldQueueEnd;
    private long groups;

    RangeTrial(Kind kind, RangeTarget target, ServerProcesses servers, Plan plan) {
        this.kind = kind;
        this.target = target;
        this.servers = servers;
        this.plan = plan;
        shortPartition = newGroup(plan.reverse);
        longPartition = newGroup(plan.reverse);
        trimmedPartition = newGroup(plan.reverse);
        oldQueue = newGroup(plan.reverse);
        smallBucket = newGroup(false);
        oldQueueEnd = new AtomicLong(plan.keys);
    }

    Kind kind() {
        return kind;
    }

    /** Writes the keys that these cases need. */
    void fill(Set<RangeCase> cases) throws InterruptedException {
        Target sorted = target.writer(Space.SORTED);
        if (cases.contains(RangeCase.page)) {
            Loads.fill(shortPartition.in(sorted), LIVE_KEYS);
        }
        if (cases.contains(RangeCase.query) || cases.contains(RangeCase.count)) {
            Loads.fill(longPartition.in(sorted), plan.keys);
        }
        if (cases.contains(RangeCase.scan)) {
            Loads.fill(smallBucket.in(target.writer(Space.SMALL)), SMALL_BUCKET_KEYS);
            Loads.fill(newGroup(false).in(target.writer(Space.LARGE)), plan.keys);
        }
        if (cases.contains(RangeCase.deleted)) {
            fillBehindDeleted(trimmedPartition.in(sorted), LIVE_KEYS);
        }
        if (cases.contains(RangeCase.queue)) {
            fillBehindDeleted(oldQueue.in(sorted), 0);
        }
    }

    private void fillBehindDeleted(Target partition, int liveKeys) throws InterruptedException {
        Loads.fill(partition, (long) plan.keys + liveKeys);
        try (PatientTarget patient = new PatientTarget(partition)) {
            Map<String, Long> failures = Loads.once(Operation.DELETE, patient, 0, plan.keys);
            if (!failures.isEmpty()) {
                throw new CommandFailure(
                        ExitCode.UNAVAILABLE,
                        "not all keys could be deleted: " + failures,
                        "raise --timeout, or measure on an idle machine");
            }
        }
    }

    RangeCost take(RangeCase each) throws InterruptedException {
        RangeCalls calls = new RangeCalls("the case " + each + " (" + kind.text() + ")", servers);
        return switch (each) {
            case page -> queries(calls, shortPartition, 0, PAGE_KEYS, PAGE_KEYS);
            case deleted -> queries(calls, trimmedPartition, plan.keys, PAGE_KEYS, PAGE_KEYS);
            case fresh -> steps(calls, newGroup(plan.reverse), new AtomicLong());
            case queue -> steps(calls, oldQueue, oldQueueEnd);
            case query -> queries(calls, longPartition, 0, plan.keys, Integer.MAX_VALUE);
            case count ->
                calls.repeat(
                        plan.turn,
                        Integer.MAX_VALUE,
                        () -> calls.expect(calls.answer(() -> target.count(longPartition.prefix())), plan.keys));
            case scan -> scans(calls);
            case event, idle -> {
                try (RangeWatches watches = new RangeWatches(target, newGroup(false), calls, plan.timeout)) {
                    yield each == RangeCase.event ? watches.event() : watches.idle();
                }
            }
        };
    }

    private RangeCost queries(RangeCalls calls, RangeKeys partition, int first, int count, int limit)
            throws InterruptedException {
        List<String> expected = partition.from(first, count);
        return calls.repeat(plan.turn, Integer.MAX_VALUE, () -> calls.expect(query(calls, partition, limit), expected));
    }

    /** A step puts a key at the end, reads the first key, and deletes it. */
    private RangeCost steps(RangeCalls calls, RangeKeys queue, AtomicLong end) throws InterruptedException {
        Target sorted = target.writer(Space.SORTED);
        return calls.repeat(plan.turn, MAX_QUEUE_STEPS, () -> {
            long position = end.getAndIncrement();
            calls.write(sorted, Operation.PUT, queue.at(position));
            calls.expect(query(calls, queue, 1), queue.from(position, 1));
            calls.write(sorted, Operation.DELETE, queue.at(position));
        });
    }

    private RangeCost scans(RangeCalls calls) throws InterruptedException {
        List<String> expected = smallBucket.from(0, SMALL_BUCKET_KEYS);
        return calls.repeat(plan.turn, Integer.MAX_VALUE, () -> {
            List<String> found = calls.answer(() -> target.scan(smallBucket.prefix()));
            calls.expect(found.stream().sorted().toList(), expected);
        });
    }

    private List<String> query(RangeCalls calls, RangeKeys partition, int limit) throws InterruptedException {
        return calls.answer(() -> target.query(partition.prefix(), limit, plan.reverse));
    }

    private RangeKeys newGroup(boolean reverse) {
        return new RangeKeys(groups++, reverse);
    }
}
