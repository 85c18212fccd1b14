package dev.quorate.integration.bulk;

import static dev.quorate.integration.bulk.StoreCommands.PATIENT;
import static dev.quorate.integration.bulk.StoreCommands.succeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Item;
import dev.quorate.sdk.ItemValues;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.Transaction;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Transfers between the accounts of two buckets keep their total: in snapshots, and while the cluster grows and shrinks. */
@ExtendWith(NodeLogs.class)
final class BankIT {
    private static final int ACCOUNTS = 24;
    private static final int TELLERS = 6;
    private static final int TRANSFERS_PER_PHASE = 100;
    private static final List<String> SNAPSHOTS = List.of("monday", "tuesday");

    @TempDir
    private Path folder;

    private ClusterPlan plan() throws IOException {
        return ClusterPlan.of(3, Trial.SEED)
                .inThisJvm()
                .withSlots(16)
                .withSettings("snapshots: {store: '" + Files.createDirectories(folder.resolve("store")) + "'}\n");
    }

    @Test
    void aBankThatIsRestoredFromASnapshotHasItsTotal() throws Exception {
        try (Cluster lost = Cluster.start(folder.resolve("lost"), plan())) {
            try (Bank bank = new Bank(lost)) {
                for (String snapshot : SNAPSHOTS) {
                    bank.goOn();
                    succeeds(lost, "snapshot create " + snapshot + " --upload");
                }
                bank.goOn();
            }
            for (String snapshot : SNAPSHOTS) {
                try (Cluster fresh = Cluster.prepare(folder.resolve(snapshot), plan())) {
                    StoreCommands.startWaiting(fresh, lost);
                    succeeds(fresh, "cluster init --from-snapshot " + snapshot + PATIENT);
                    try (QuorateClient copy = lost.authorize(
                                    Starvation.patientClient().seeds(fresh.seeds()))
                            .build()) {
                        assertHasItsTotal(copy);
                    }
                }
            }
        }
    }

    @Test
    void aBankThatGrowsAndShrinksKeepsItsTotal() throws Exception {
        try (Cluster cluster = Cluster.start(folder.resolve("cluster"), plan());
                Bank bank = new Bank(cluster)) {
            Changes changes = new Changes("BankIT", cluster);
            bank.goOn();
            cluster.join(1);
            changes.make("a node joins", Patience.LIMIT, List.of());
            bank.goOn();
            changes.make("a founder leaves", Patience.LIMIT, List.of(Changes.leave(cluster.node(2))));
            bank.goOn();
        }
    }

    private static List<Item<String>> accountsOf(QuorateClient client) {
        return IntStream.range(0, ACCOUNTS)
                .mapToObj(number -> client.bucket(number % 2 == 0 ? "savings" : "loans", Codec.utf8())
                        .item("account" + number))
                .toList();
    }

    /** All accounts begin at 0. */
    private static void assertHasItsTotal(QuorateClient client) {
        List<Item<String>> accounts = accountsOf(client);
        ItemValues seen = Starvation.outlast(() -> client.transactGet(accounts, null));
        List<Long> balances = accounts.stream()
                .map(account -> Long.valueOf(seen.get(account).orElse("0")))
                .toList();
        assertThat(balances).anyMatch(balance -> balance != 0);
        assertThat(balances.stream().mapToLong(Long::longValue).sum())
                .as("the sum of %s", balances)
                .isZero();
    }

    /** Makes transfers until it is closed. */
    private static final class Bank implements AutoCloseable {
        private final QuorateClient client;
        private final ExecutorService threads = Executors.newFixedThreadPool(TELLERS);
        private final List<Future<?>> tellers = new ArrayList<>();
        private final AtomicLong transfers = new AtomicLong();
        private volatile boolean open = true;

        Bank(Cluster cluster) {
            cluster.createBucket("savings", "--type", "linearizable");
            cluster.createBucket("loans", "--type", "linearizable");
            client = cluster.client();
            for (int teller = 0; teller < TELLERS; teller++) {
                Random random = new Random(Trial.SEED + teller);
                tellers.add(threads.submit(() -> serve(random)));
            }
        }

        private void serve(Random random) {
            List<Item<String>> accounts = new ArrayList<>(accountsOf(client));
            while (open) {
                Collections.shuffle(accounts, random);
                long amount = random.nextInt(1_000_000);
                Transaction transfer = client.transaction()
                        .increment(accounts.get(0), -2 * amount)
                        .increment(accounts.get(1), amount)
                        .increment(accounts.get(2), amount);
                Starvation.outlast(transfer.requestId(Long.toString(random.nextLong()))::commit);
                transfers.incrementAndGet();
            }
        }

        void goOn() {
            long before = transfers.get();
            Polls.sparingly("more transfers")
                    .until(() -> transfers.get() >= before + TRANSFERS_PER_PHASE
                            || tellers.stream().anyMatch(Future::isDone));
            assertHasItsTotal(client);
        }

        @Override
        public void close() throws ExecutionException, InterruptedException {
            open = false;
            threads.shutdown();
            try (client) {
                for (Future<?> teller : tellers) {
                    teller.get();
                }
            }
        }
    }
}
