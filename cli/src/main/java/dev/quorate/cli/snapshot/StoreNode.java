package dev.quorate.cli.snapshot;

import dev.quorate.cli.cluster.StoreProblems;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Secrets;
import dev.quorate.proto.admin.v1.AwaitStoreJobRequest;
import dev.quorate.proto.admin.v1.AwaitStoreJobResponse;
import dev.quorate.proto.admin.v1.RenewStoreRequest;
import dev.quorate.proto.admin.v1.ReserveStoreRequest;
import dev.quorate.proto.admin.v1.SnapshotStoreServiceGrpc.SnapshotStoreServiceBlockingStub;
import dev.quorate.proto.admin.v1.StartStoreJobRequest;
import dev.quorate.proto.admin.v1.StartStoreJobResponse;
import dev.quorate.proto.admin.v1.StoreJobResult;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One command's calls to the store service of one member. Any thread may call, and each failure is a {@link CommandFailure}. */
final class StoreNode {
    private static final Duration BETWEEN_RENEWALS = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** The node may have to delete a large part first. */
    private static final Duration ANSWER_LIMIT = Duration.ofMinutes(1);

    /** A job of hours outlasts a few broken connections in a row. */
    private static final int MOST_ATTEMPTS = 5;

    private final Endpoint endpoint;
    private final Duration timeout;
    private final String command;
    private final Thread renewals = new Thread(this::keepRenewing, "renewals");
    private @Nullable ClusterConnection connection;
    private volatile boolean used;
    private volatile AwaitStoreJobResponse progress = AwaitStoreJobResponse.getDefaultInstance();

    StoreNode(Endpoint endpoint, Duration timeout, String command) {
        this.endpoint = endpoint;
        this.timeout = timeout;
        this.command = command;
        renewals.setDaemon(true);
    }

    static String newId() {
        return Secrets.randomHex(new SecureRandom(), 8);
    }

    /** False while another command has the node. After a success, it keeps the reservation until {@link #release}. */
    boolean reserve() {
        boolean reserved = call(stub -> stub.reserveStore(
                        ReserveStoreRequest.newBuilder().setCommand(command).build()))
                .getReserved();
        if (reserved && !renewals.isAlive()) {
            used = true;
            renewals.start();
        }
        return reserved;
    }

    private void keepRenewing() {
        while (true) {
            try {
                Thread.sleep(BETWEEN_RENEWALS.toMillis());
                var unused = call(stub -> stub.renewStore(
                        RenewStoreRequest.newBuilder().setCommand(command).build()));
            } catch (CommandFailure silent) {
                // The node's next job reports that.
            } catch (InterruptedException released) {
                return;
            }
        }
    }

    StoreJobResult run(StartStoreJobRequest.Builder job) throws InterruptedException {
        StartStoreJobRequest start =
                job.clone().setId(newId()).setCommand(command).build();
        progress = AwaitStoreJobResponse.getDefaultInstance();
        StartStoreJobResponse started = call(stub -> stub.startStoreJob(start));
        if (started.hasProblem()) {
            throw StoreProblems.failure(started.getProblem());
        }
        used = true;
        while (!progress.hasResult()) {
            progress =
                    await(AwaitStoreJobRequest.newBuilder().setId(start.getId()).build());
            if (progress.hasProblem()) {
                throw StoreProblems.failure(progress.getProblem());
            }
        }
        return progress.getResult();
    }

    private AwaitStoreJobResponse await(AwaitStoreJobRequest request) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return call(stub -> stub.awaitStoreJob(request));
            } catch (CommandFailure failure) {
                if (attempt == MOST_ATTEMPTS) {
                    throw failure;
                }
                Thread.sleep(PAUSE.toMillis() * attempt);
            }
        }
    }

    /** Of the latest job. */
    AwaitStoreJobResponse progress() {
        return progress;
    }

    /** Cancels the command's jobs, has the local part deleted, and disconnects. */
    boolean release() throws InterruptedException {
        renewals.interrupt();
        renewals.join();
        try {
            if (used) {
                var unused = call(stub -> stub.reserveStore(ReserveStoreRequest.newBuilder()
                        .setCommand(command)
                        .setRelease(true)
                        .build()));
            }
            return used;
        } finally {
            disconnect();
        }
    }

    private synchronized <T> T call(Function<SnapshotStoreServiceBlockingStub, T> call) {
        if (connection == null) {
            connection = new ClusterConnection(List.of(endpoint), timeout);
        }
        Duration limit = Collections.max(List.of(timeout, ANSWER_LIMIT));
        try {
            return connection.call(
                    ClusterConnection.Effect.READS,
                    stubs -> call.apply(stubs.snapshotStore().withDeadlineAfter(limit)));
        } catch (CommandFailure failure) {
            // A channel that has failed would refuse the next call without trying.
            disconnect();
            throw failure.exitCode() == ExitCode.CANNOT_CONNECT
                    ? new CommandFailure(
                            ExitCode.UNAVAILABLE,
                            failure.text(),
                            "check that the node runs, and that kvctl reaches its admin address",
                            failure)
                    : failure;
        }
    }

    private synchronized void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
