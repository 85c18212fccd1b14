package dev.quorate.benchmarks.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.benchmarks.load.KeyGroups;
import dev.quorate.benchmarks.load.Target;
import java.util.List;
import java.util.stream.LongStream;

/** The keys of one partition key, by their position in the direction of the queries. In reverse, position 0 is the highest key. */
record RangeKeys(long group, boolean reverse) {
    String prefix() {
        return new String(new KeyGroups(group, 1).prefix(BenchKey.of(0)), UTF_8);
    }

    byte[] at(long position) {
        return new KeyGroups(group, 1).key(BenchKey.of(reverse ? KeyGroups.MOST - 1 - position : position));
    }

    List<String> from(long first, int count) {
        return LongStream.range(first, first + count)
                .mapToObj(position -> new String(at(position), UTF_8))
                .toList();
    }

    /** Takes the number of each {@link BenchKey} for a position. Does not close its target. */
    Target in(Target bucket) {
        return new Target() {
            @Override
            public void start(Operation operation, byte[] key, Completion completion) {
                bucket.start(operation, at(BenchKey.numberOf(key)), completion);
            }

            @Override
            public void close() {}
        };
    }
}
