package dev.quorate.cli.dynamodb;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.dynamodb.tables.Administration;
import dev.quorate.dynamodb.tables.ClusterView;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.Index;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The administration as the other commands of kvctl use it. Their calls block, so one thread of its own makes them, in their order. */
public final class NodeAdministration implements Administration, AutoCloseable {
    private static final int MAX_WAITING_CALLS = 256;

    /** A connection keeps the members, the level and the token with which it began. */
    private static final Duration MAX_CONNECTION_AGE = Duration.ofSeconds(2);

    private final Supplier<AdminConnection> connections;
    private final Semaphore places = new Semaphore(MAX_WAITING_CALLS);
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, task -> {
        Thread created = new Thread(task, "administration");
        created.setDaemon(true);
        return created;
    });

    /** Confined to the thread. */
    private @Nullable AdminConnection connection;

    /** @param connections is first called for the first change of a table, so a gateway that only serves items needs no port for administration */
    public NodeAdministration(Supplier<AdminConnection> connections) {
        this.connections = connections;
    }

    @Override
    public CompletableFuture<ClusterView> view() {
        return call(admin -> new ClusterView(admin.topology().getLevel(), BucketChanges.listAtReachable(admin)));
    }

    @Override
    public CompletableFuture<Bucket> createBucket(Bucket bucket) {
        return call(admin -> BucketChanges.create(admin, bucket));
    }

    @Override
    public CompletableFuture<?> dropBucket(Bucket bucket) {
        return drop(admin -> BucketChanges.drop(admin, bucket));
    }

    @Override
    public CompletableFuture<?> createIndex(String bucket, Index index) {
        return call(admin -> BucketChanges.createIndex(admin, bucket, index));
    }

    @Override
    public CompletableFuture<?> dropIndex(String bucket, Index index) {
        return drop(admin -> BucketChanges.dropIndex(admin, bucket, index));
    }

    @Override
    public void close() {
        // The timer of an open connection still runs, and closes it.
        thread.shutdown();
    }

    private CompletableFuture<Boolean> drop(Consumer<AdminConnection> change) {
        return call(admin -> {
            try {
                change.accept(admin);
            } catch (CommandFailure failure) {
                if (failure.exitCode() != ExitCode.NOT_FOUND) {
                    throw failure;
                }
            }
            return true;
        });
    }

    private <T> CompletableFuture<T> call(Function<AdminConnection, T> call) {
        if (!places.tryAcquire()) {
            return failedFuture(busy(MAX_WAITING_CALLS + " calls wait for the cluster's administration"));
        }
        try {
            return CompletableFuture.supplyAsync(() -> run(call), thread);
        } catch (RejectedExecutionException closed) {
            return failedFuture(busy("the gateway is stopping"));
        }
    }

    private static Refusal busy(String cause) {
        return new Refusal(Refusal.Kind.BUSY, "the administration", cause + "; nothing was changed. Try again");
    }

    private <T> T run(Function<AdminConnection, T> call) {
        places.release();
        try {
            return call.apply(connected());
        } catch (CommandFailure failure) {
            Refusal.Kind kind = switch (failure.exitCode()) {
                case DENIED -> Refusal.Kind.DENIED;
                case PRECONDITION, USAGE, NOT_FOUND -> Refusal.Kind.LIMIT;
                default -> Refusal.Kind.UNAVAILABLE;
            };
            String advice = failure.exitCode() == ExitCode.CANNOT_CONNECT
                    ? "; to change tables, the gateway must reach the nodes' admin addresses"
                    : "";
            throw new Refusal(kind, "the administration", failure.text().replaceAll("\\s*\n\\s*", "; ") + advice);
        }
    }

    private AdminConnection connected() {
        if (connection == null) {
            AdminConnection opened = connections.get();
            connection = opened;
            var unused = thread.schedule(
                    () -> {
                        connection = null;
                        opened.close();
                    },
                    MAX_CONNECTION_AGE.toNanos(),
                    TimeUnit.NANOSECONDS);
        }
        return connection;
    }
}
