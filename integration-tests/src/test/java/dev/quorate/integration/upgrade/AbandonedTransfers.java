package dev.quorate.integration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.cluster.Replicas;
import dev.quorate.integration.load.Starvation;
import dev.quorate.proto.admin.v1.InspectKeyResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.TransactWriteResponse;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.Patience;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Transfers whose coordinator was killed with its locks. They use plain stubs, since an SDK would finish them at another node. Each has a pair of
 * accounts that nothing else touches, so the locks stay until {@link #assertSettled}, which must follow within five minutes.
 */
public final class AbandonedTransfers {
    private static final int PAIRS = 16;

    /** A kill may fall between all transfers. */
    private static final int MAX_KILLS = 8;

    private final Cluster cluster;
    private final String bucket;
    private final List<Pair> pairs;
    private volatile boolean killing;

    /** Each transfer moves 1, and is named by its number. */
    private record Pair(String from, String to, AtomicLong acknowledged) {}

    private AbandonedTransfers(Cluster cluster, String bucket, String prefix) {
        this.cluster = cluster;
        this.bucket = bucket;
        this.pairs = IntStream.range(0, PAIRS)
                .mapToObj(number -> new Pair(prefix + " from" + number, prefix + " to" + number, new AtomicLong()))
                .toList();
    }

    /** Leaves the coordinator dead, and at least one key locked at both other nodes. */
    public static AbandonedTransfers byKilling(ClusterNode coordinator, Cluster cluster, String bucket)
            throws IOException, InterruptedException, ExecutionException {
        for (int kill = 1; ; kill++) {
            AbandonedTransfers transfers = new AbandonedTransfers(cluster, bucket, coordinator.id() + "." + kill);
            transfers.runUntilTheKillOf(coordinator);
            if (transfers.hasALock()) {
                return transfers;
            }
            assertThat(kill)
                    .as("kills of %s that left no lock", coordinator.id())
                    .isLessThan(MAX_KILLS);
            coordinator.start();
            cluster.awaitReady();
        }
    }

    private void runUntilTheKillOf(ClusterNode coordinator) throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(PAIRS);
        List<Future<?>> senders = new ArrayList<>();
        try {
            pairs.forEach(pair -> senders.add(threads.submit(() -> transferWhileAlive(coordinator, pair))));
            Polls.sparingly("transfers at " + coordinator.id())
                    .until(() -> pairs.stream().allMatch(pair -> pair.acknowledged.get() >= 2)
                            || senders.stream().anyMatch(Future::isDone));
        } finally {
            killing = true;
            coordinator.kill();
            threads.shutdown();
        }
        for (Future<?> sender : senders) {
            sender.get();
        }
        Polls.sparingly("the other nodes miss " + coordinator.id())
                .until(() -> living().allMatch(node ->
                        node.unreachableBecause(coordinator.id()).isPresent()));
    }

    private void transferWhileAlive(ClusterNode coordinator, Pair pair) {
        while (coordinator.alive()) {
            try {
                sendNext(coordinator, pair);
                pair.acknowledged.incrementAndGet();
            } catch (StatusRuntimeException failed) {
                if (!Starvation.explains(failed)) {
                    if (!killing) {
                        throw failed;
                    }
                    return;
                }
            }
        }
    }

    /** Until it is acknowledged, this repeats the same request. */
    private TransactWriteResponse sendNext(ClusterNode node, Pair pair) {
        TransactWriteRequest request = TransactWriteRequest.newBuilder()
                .addActions(increment(pair.from, -1))
                .addActions(increment(pair.to, 1))
                .setRequestId(ByteString.copyFromUtf8(pair.to + " " + pair.acknowledged.get()))
                .build();
        return node.askClientPort(channel -> KvServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Patience.LIMIT)
                .transactWrite(request));
    }

    private TransactWriteRequest.Action.Builder increment(String account, long amount) {
        return TransactWriteRequest.Action.newBuilder()
                .setBucket(bucket)
                .setKey(ByteString.copyFromUtf8(account))
                .setIncrement(amount);
    }

    /** Whether a majority of the owners of some account stores an intent. Asking frees no key. */
    boolean hasALock() {
        ClusterNode asked = living().findFirst().orElseThrow();
        return pairs.stream()
                .flatMap(pair -> Stream.of(pair.from, pair.to))
                .map(account -> Starvation.outlast(() -> Replicas.inspect(asked, bucket, account)))
                .anyMatch(found -> found.getReplicasList().stream()
                                .filter(InspectKeyResponse.Replica::hasIntent)
                                .count()
                        >= 2);
    }

    /** A reader meets the locks of every other pair first, and the repeated request those of the rest. Either way, the last transfer then counts once. */
    void assertSettled() {
        List<ClusterNode> nodes = living().toList();
        try (QuorateClient client = cluster.client()) {
            Bucket<String> accounts = client.bucket(bucket, Codec.utf8());
            for (int number = 0; number < PAIRS; number++) {
                Pair pair = pairs.get(number);
                long acknowledged = pair.acknowledged.get();
                if (number % 2 == 0) {
                    assertThat(moved(accounts, pair)).as(pair.to).isBetween(acknowledged, acknowledged + 1);
                }
                ClusterNode node = nodes.get(number / 2 % nodes.size());
                Starvation.outlast(() -> sendNext(node, pair));
                assertThat(moved(accounts, pair))
                        .as("%s after the repetition at %s", pair.to, node.id())
                        .isEqualTo(acknowledged + 1);
            }
        }
    }

    private static long moved(Bucket<String> accounts, Pair pair) {
        long received =
                Long.parseLong(Starvation.outlast(() -> accounts.get(pair.to)).value());
        assertThat(Starvation.outlast(() -> accounts.get(pair.from)).value())
                .as(pair.from)
                .isEqualTo(Long.toString(-received));
        return received;
    }

    private Stream<ClusterNode> living() {
        return cluster.nodes().stream().filter(ClusterNode::alive);
    }
}
