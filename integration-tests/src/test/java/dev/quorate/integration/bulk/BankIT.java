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
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.upgrade.AbandonedTransfers;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Item;
import dev.quorate.sdk.ItemValues;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.Transaction;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Transfers between the accounts of two buckets keep their total: in snapshots and backups, and while the cluster grows and shrinks. */
@ExtendWith(NodeLogs.class)
final class BankIT {
    private static final int ACCOUNTS = 24;
    private static final int TELLERS = 6;
    private static final int TRANSFERS_PER_PHASE = 100;
    private static final List<String> SNAPSHOTS = List.of("monday", "tuesday");

    /** {@code -Dbank.backups=20} makes a longer series. */
    private static final int BACKUPS = Integer.getInteger("bank.backups", 2);

    private static final int BACKUPS_OF_A_CHAIN = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Pattern PAUSE = Pattern.compile("paused for at most (\\d+) ms");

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

    /** Only savings has a feed of its own, so each increment scans loans. */
    @Test
    void backupsAndIncrementsUnderLoadHaveTheTotalAndFailNoTransfer() throws Exception {
        try (Cluster cluster = Cluster.start(folder.resolve("cluster"), plan())) {
            Backups backups = new Backups(cluster);
            QuorateClient plain = cluster.authorize(
                            QuorateClient.builder().seeds(cluster.seeds()).requestTimeout(TIMEOUT))
                    .build();
            try (Bank bank = new Bank(cluster, plain, Transaction::commit)) {
                succeeds(cluster, "bucket set savings --changes 1h");
                for (int number = 0; number < BACKUPS; number++) {
                    bank.goOn();
                    backups.make(number % BACKUPS_OF_A_CHAIN != 0);
                }
                Ended export =
                        StoreCommands.kvctl(cluster, "export " + folder.resolve("torn") + " --bucket loans --rate 4");
                assertThat(export.exitCode()).as("%s", export).isEqualTo(9);
            }
            System.out.printf("BankIT: the pauses of %d backups took %s ms%n", BACKUPS, backups.pauseMillis);
            assertThat(succeeds(cluster, "export --bucket loans").out()).contains("account1");
            assertThat(StoreCommands.kvctl(cluster, "watch --bucket loans --until-complete")
                            .err())
                    .contains("CHANGES_OFF");
            backups.assertEachHasTheTotal();
        }
    }

    @Test
    void soDoThoseAfterTheKillOfACoordinatorAndWhileItIsDown() throws Exception {
        try (Cluster cluster = Cluster.start(folder.resolve("cluster"), plan().inThisJvmExcept(3))) {
            Backups backups = new Backups(cluster);
            try (Bank bank = new Bank(cluster)) {
                succeeds(cluster, "bucket set savings --changes 1h");
                bank.goOn();
                backups.make(false);
                AbandonedTransfers.byKilling(cluster.node(3), cluster, "savings");
                backups.make(true);
                bank.goOn();
                backups.make(false);
            }
            backups.assertEachHasTheTotal();
        }
    }

    /** The backups of one bank, each with those that it builds on. */
    private final class Backups {
        private final Cluster cluster;
        private final List<String> chains = new ArrayList<>();
        private final List<Long> pauseMillis = new ArrayList<>();

        Backups(Cluster cluster) {
            this.cluster = cluster;
        }

        void make(boolean increment) {
            int number = chains.size();
            Ended made = succeeds(
                    cluster, "backup create " + place(number) + (increment ? " --since " + place(number - 1) : ""));
            PAUSE.matcher(made.err()).results().forEach(pause -> pauseMillis.add(Long.valueOf(pause.group(1))));
            chains.add((increment ? chains.get(number - 1) + " " : "") + place(number));
        }

        private Path place(int number) {
            return folder.resolve("backup" + number);
        }

        void assertEachHasTheTotal() {
            for (int number = 0; number < chains.size(); number++) {
                List<Long> balances = new ArrayList<>();
                for (String bucket : List.of("savings", "loans")) {
                    String copy = bucket + number;
                    succeeds(cluster, "backup restore " + chains.get(number) + " --bucket " + bucket + " --as " + copy);
                    succeeds(cluster, "scan --bucket " + copy)
                            .out()
                            .lines()
                            .forEach(line -> balances.add(Long.valueOf(line.substring(line.indexOf('\t') + 1))));
                }
                assertSumIsZero(balances);
            }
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
        assertSumIsZero(accounts.stream()
                .map(account -> Long.valueOf(seen.get(account).orElse("0")))
                .toList());
    }

    private static void assertSumIsZero(List<Long> balances) {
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

        /** It repeats the transfers that a busy machine has failed. */
        Bank(Cluster cluster) {
            this(cluster, cluster.client(), transfer -> Starvation.outlast(transfer::commit));
        }

        Bank(Cluster cluster, QuorateClient client, Consumer<Transaction> commit) {
            cluster.createBucket("savings", "--type", "linearizable");
            cluster.createBucket("loans", "--type", "linearizable");
            this.client = client;
            for (int teller = 0; teller < TELLERS; teller++) {
                Random random = new Random(Trial.SEED + teller);
                tellers.add(threads.submit(() -> serve(random, commit)));
            }
        }

        private void serve(Random random, Consumer<Transaction> commit) {
            List<Item<String>> accounts = new ArrayList<>(accountsOf(client));
            while (open) {
                Collections.shuffle(accounts, random);
                long amount = random.nextInt(1_000_000);
                Transaction transfer = client.transaction()
                        .increment(accounts.get(0), -2 * amount)
                        .increment(accounts.get(1), amount)
                        .increment(accounts.get(2), amount);
                commit.accept(transfer.requestId(Long.toString(random.nextLong())));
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
