package dev.quorate.benchmarks.features;

import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;

/** Three running nodes whose first keys are written. It draws the keys of each write, and does not close its client. */
final class TransactionStore {
    /** A report gives the ratios of each to those after it. */
    enum Kind {
        THIS_BUILD("this build"),
        OTHER_BUILD("the other"),
        ETCD("etcd");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    private final Kind kind;
    private final Target plain;
    private final BiConsumer<List<byte[]>, Target.Completion> transaction;
    private final ServerProcesses servers;
    private final long writtenKeys;
    private final AtomicLong nextNewKey;

    TransactionStore(
            Kind kind,
            Target plain,
            BiConsumer<List<byte[]>, Target.Completion> transaction,
            ServerProcesses servers,
            long writtenKeys) {
        this.kind = kind;
        this.plain = plain;
        this.transaction = transaction;
        this.servers = servers;
        this.writtenKeys = writtenKeys;
        this.nextNewKey = new AtomicLong(writtenKeys);
    }

    Kind kind() {
        return kind;
    }

    ServerProcesses servers() {
        return servers;
    }

    /** Makes one write of this load for each operation, whatever key the operation names. */
    Target targetOf(TransactionLoad load) {
        return new Target() {
            @Override
            public void start(Operation operation, byte[] ignored, Completion completion) {
                List<byte[]> keys = draw(load).mapToObj(BenchKey::of).toList();
                if (load.size() == 1) {
                    plain.start(Operation.PUT, keys.get(0), completion);
                } else {
                    transaction.accept(keys, completion);
                }
            }

            @Override
            public void close() {}
        };
    }

    private LongStream draw(TransactionLoad load) {
        if (load.newKeys()) {
            long first = nextNewKey.getAndAdd(load.size());
            return LongStream.range(first, first + load.size());
        }
        return load.size() == 1
                ? LongStream.of(ThreadLocalRandom.current().nextLong(writtenKeys))
                : ThreadLocalRandom.current().longs(0, writtenKeys).distinct().limit(load.size());
    }
}
