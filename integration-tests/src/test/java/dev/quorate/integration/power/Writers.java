package dev.quorate.integration.power;

import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.sdk.QuorateClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Threads that write through a {@link Ledger} until they are closed. They go on after failed writes, since every cut fails some. */
final class Writers implements AutoCloseable {
    private static final int THREADS = 12;
    private static final long PAUSE_AFTER_FAILURE_MILLIS = 50;

    private final Ledger ledger;
    private final QuorateClient client;
    private final List<FutureTask<Void>> threads = new ArrayList<>();
    private volatile boolean closed;

    Writers(Cluster cluster, Ledger ledger, Random seeds) {
        this.ledger = ledger;
        client = cluster.patientBuilder().maxAttempts(1).build();
        for (int number = 0; number < THREADS; number++) {
            Random random = new Random(seeds.nextLong());
            FutureTask<Void> writer = new FutureTask<>(() -> write(random));
            threads.add(writer);
            new Thread(writer, "writer-" + number).start();
        }
    }

    private Void write(Random random) throws InterruptedException {
        while (!closed) {
            if (!ledger.writeOne(client, random)) {
                Thread.sleep(PAUSE_AFTER_FAILURE_MILLIS);
            }
        }
        return null;
    }

    /** Waits until so many more writes of each type are acknowledged. */
    void awaitWritesOfEachType(int more) {
        int goal = ledger.writesOfEachType() + more;
        await(more + " writes of each type")
                .until(() ->
                        ledger.writesOfEachType() >= goal || threads.stream().anyMatch(FutureTask::isDone));
    }

    /** Throws what has ended a thread. */
    @Override
    public void close() throws InterruptedException, ExecutionException {
        closed = true;
        client.close();
        for (FutureTask<Void> thread : threads) {
            thread.get();
        }
    }
}
