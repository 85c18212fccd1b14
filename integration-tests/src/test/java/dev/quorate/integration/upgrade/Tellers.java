package dev.quorate.integration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Item;
import dev.quorate.sdk.ItemValues;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** Makes transfers between shared accounts without a pause, and books each acknowledged one. All accounts begin at 0. */
final class Tellers implements AutoCloseable {
    private static final int ACCOUNTS = 24;
    private static final int TELLERS = 4;
    private static final int MIN_TRANSFERS_PER_PHASE = 50;

    private final QuorateClient client;
    private final List<Item<String>> accounts;
    private final ExecutorService threads = Executors.newFixedThreadPool(TELLERS);
    private final List<Future<?>> tellers = new ArrayList<>();
    private final AtomicLongArray booked = new AtomicLongArray(ACCOUNTS);
    private final AtomicLong transfers = new AtomicLong();
    private volatile boolean open = true;

    Tellers(Cluster cluster, String bucket) {
        client = cluster.client();
        accounts = IntStream.range(0, ACCOUNTS)
                .mapToObj(number -> client.bucket(bucket, Codec.utf8()).item("account" + number))
                .toList();
        for (int teller = 0; teller < TELLERS; teller++) {
            Random random = new Random(Trial.SEED + teller);
            tellers.add(threads.submit(() -> serve(random)));
        }
    }

    private void serve(Random random) {
        while (open) {
            int from = random.nextInt(ACCOUNTS);
            int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
            long amount = 1 + random.nextInt(1_000_000);
            Transaction transfer =
                    client.transaction().increment(accounts.get(from), -amount).increment(accounts.get(to), amount);
            Starvation.outlast(transfer.requestId(Long.toString(random.nextLong()))::commit);
            booked.addAndGet(from, -amount);
            booked.addAndGet(to, amount);
            transfers.incrementAndGet();
        }
    }

    /** Waits for more transfers, and checks the total while they go on. */
    void goOn() throws ExecutionException, InterruptedException {
        long before = transfers.get();
        Polls.sparingly("more transfers")
                .until(() -> transfers.get() >= before + MIN_TRANSFERS_PER_PHASE
                        || tellers.stream().anyMatch(Future::isDone));
        for (Future<?> teller : tellers) {
            if (teller.isDone()) {
                teller.get();
            }
        }
        List<Long> balances = balances();
        assertThat(balances.stream().mapToLong(Long::longValue).sum())
                .as("the sum of %s", balances)
                .isZero();
    }

    /** Ends the transfers. A total of 0 would also hold if one of them were lost or applied twice. */
    void assertEachTransferCountsOnce() throws ExecutionException, InterruptedException {
        open = false;
        for (Future<?> teller : tellers) {
            teller.get();
        }
        assertThat(balances())
                .as("the balances after %d transfers", transfers.get())
                .isEqualTo(IntStream.range(0, ACCOUNTS).mapToObj(booked::get).toList());
    }

    private List<Long> balances() {
        ItemValues seen = Starvation.outlast(() -> client.transactGet(accounts, null));
        return accounts.stream()
                .map(account -> Long.valueOf(seen.get(account).orElse("0")))
                .toList();
    }

    @Override
    public void close() {
        open = false;
        threads.shutdownNow();
        client.close();
    }
}
