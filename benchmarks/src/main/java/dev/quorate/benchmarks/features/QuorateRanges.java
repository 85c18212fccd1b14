package dev.quorate.benchmarks.features;

import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.FailedCall;
import dev.quorate.benchmarks.load.KeyGroups;
import dev.quorate.benchmarks.load.PatientTarget;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.RangeTarget;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.WriteCall;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.QueryOptions;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.sdk.Watch;
import dev.quorate.sdk.WatchOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Creates the buckets of {@code bench ranges}, and reaches them through one client of the Java SDK. */
final class QuorateRanges implements RangeTarget, AutoCloseable {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final PipelineTarget client;
    private final Map<Space, PipelineTarget> buckets = new EnumMap<>(Space.class);

    QuorateRanges(RunningCluster cluster, TypeName type, Duration timeout, byte[] value) throws InterruptedException {
        for (Space space : Space.values()) {
            List<String> create = new ArrayList<>(List.of("bucket", "create", nameOf(space), "--type", type.name()));
            // A query may miss a sloppy write, which would count as a wrong answer.
            create.addAll(List.of("--write-mode", "strict"));
            create.addAll(
                    switch (space) {
                        case SORTED -> List.of("--separator", KeyGroups.SEPARATOR);
                        case WATCHED -> List.of("--changes", "1d");
                        case SMALL, LARGE -> List.<String>of();
                    });
            cluster.administer(create.toArray(String[]::new));
        }
        client = PipelineTarget.plain(cluster.access(), timeout, value, false).writing(WriteCall.of(type));
    }

    @Override
    public Target writer(Space space) {
        return target(space);
    }

    @Override
    public List<String> query(String prefix, int limit, boolean reverse) {
        QueryOptions options = QueryOptions.DEFAULT.withLimit(limit).withReverse(reverse);
        return call(() -> bucket(Space.SORTED).query(prefix, options).stream()
                .map(ScanEntry::key)
                .toList());
    }

    @Override
    public long count(String prefix) {
        String partitionKey = prefix.substring(0, prefix.length() - KeyGroups.SEPARATOR.length());
        return call(() -> bucket(Space.SORTED).partition(partitionKey).count());
    }

    @Override
    public List<String> scan(String prefix) {
        return call(
                () -> bucket(Space.SMALL).scan().stream().map(ScanEntry::key).toList());
    }

    @Override
    public Subscription watch(String prefix, Consumer<String> changedKeys, Consumer<String> failures) {
        Watch<byte[]> watch = bucket(Space.WATCHED).watch(WatchOptions.DEFAULT.withPrefix(prefix));
        // A watch begins with its first page.
        call(watch::next);
        Thread consumer = new Thread(() -> follow(watch, changedKeys, failures), "bench-watch");
        consumer.setDaemon(true);
        consumer.start();
        return consumer::interrupt;
    }

    private static void follow(Watch<byte[]> watch, Consumer<String> changedKeys, Consumer<String> failures) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                watch.next().entries().forEach(entry -> changedKeys.accept(entry.key()));
            } catch (QuorateException failure) {
                if (failure.reason() == QuorateException.Reason.INTERRUPTED) {
                    return;
                }
                failures.accept(failure.reason().name());
                if (!PatientTarget.mayPass(failure.reason().name())) {
                    return;
                }
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        }
    }

    private static <T> T call(Supplier<T> call) {
        try {
            return call.get();
        } catch (QuorateException failure) {
            throw new FailedCall(failure.reason().name(), failure);
        }
    }

    private Bucket<byte[]> bucket(Space space) {
        return target(space).bucket();
    }

    private PipelineTarget target(Space space) {
        return buckets.computeIfAbsent(space, absent -> client.in(nameOf(absent)));
    }

    private static String nameOf(Space space) {
        return space.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void close() {
        client.close();
    }
}
