package dev.quorate.server.grpc.kv;

import com.google.rpc.Status;
import dev.quorate.core.NodeCore;
import dev.quorate.core.Router;
import dev.quorate.core.Shard;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Permissions;
import dev.quorate.core.operation.Result;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.server.access.Credential;
import dev.quorate.server.access.Denial;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.calls.Admission;
import dev.quorate.server.grpc.calls.ClientConnection;
import dev.quorate.server.grpc.monitoring.HotKeys;
import dev.quorate.server.grpc.monitoring.SlowRequests;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Passes clients' operations of all kinds of calls to core: with rights, admission, latency, and a status for each failure. */
public final class ClientOperations {
    /** Receives the outcome: exactly one call, on the loop, perhaps before the operation's method returns. */
    interface Recipient<A> {
        void answered(A answer);

        void failed(Status status);
    }

    private final Router router;
    private final Shard shard;
    private final HotKeys hotKeys;
    private final SlowRequests slowRequests;
    private final ServerContext context;
    private final Admission admission;
    private final @Nullable ClientConnection client;
    private final @Nullable Credential credential;
    private final boolean repeated;
    private final @Nullable String traceparent;
    private final boolean ofStream;
    private final Metrics.Histogram getNanos;
    private final Metrics.Histogram writeNanos;
    private final Metrics.Histogram scanNanos;
    private final Metrics.Counter failures;
    private final Metrics.Counter unavailable;
    private final Metrics.Counter overloaded;

    public ClientOperations(
            ServerContext context, NodeCore core, Admission admission, HotKeys hotKeys, SlowRequests slowRequests) {
        Metrics metrics = context.metrics();
        this.hotKeys = hotKeys;
        this.slowRequests = slowRequests;
        this.router = core.router(context.loop().index());
        this.shard = core.shards().get(context.loop().index());
        this.context = context;
        this.admission = admission;
        this.client = null;
        this.credential = null;
        this.repeated = false;
        this.traceparent = null;
        this.ofStream = false;
        this.getNanos = metrics.histogram("client_get_nanos", "Duration of clients' reads");
        this.writeNanos = metrics.histogram("client_write_nanos", "Duration of clients' writes");
        this.scanNanos = metrics.histogram("client_scan_nanos", "Duration of pages of scans");
        this.failures = metrics.counter("client_failures_total", "Failed client operations");
        this.unavailable =
                metrics.counter("client_unavailable_total", "Operations failed: too few replicas answered in time");
        this.overloaded = Admission.overloaded(metrics);
    }

    private ClientOperations(
            ClientOperations all,
            ClientConnection client,
            Credential credential,
            boolean repeated,
            @Nullable String traceparent,
            boolean ofStream) {
        this.hotKeys = all.hotKeys;
        this.slowRequests = all.slowRequests;
        this.router = all.router;
        this.shard = all.shard;
        this.context = all.context;
        this.admission = all.admission;
        this.client = client;
        this.credential = credential;
        this.repeated = repeated;
        this.traceparent = traceparent;
        this.ofStream = ofStream;
        this.getNanos = all.getNanos;
        this.writeNanos = all.writeNanos;
        this.scanNanos = all.scanNanos;
        this.failures = all.failures;
        this.unavailable = all.unavailable;
        this.overloaded = all.overloaded;
    }

    /** For a call that also starts operations later. Call before the service's method returns. */
    ClientOperations ofCaller() {
        return new ClientOperations(
                this,
                admission.caller(),
                admission.credential(),
                admission.isRepeated(),
                admission.traceparent(),
                true);
    }

    ClientOperations of(ClientConnection from, Credential shown) {
        return new ClientOperations(this, from, shown, false, null, true);
    }

    ClientOperations ofUnaryCall(ClientConnection from, Credential shown, @Nullable String trace) {
        return new ClientOperations(this, from, shown, false, trace, false);
    }

    ClientConnection client() {
        ClientConnection known = client;
        return known == null ? admission.caller() : known;
    }

    private Credential credential() {
        Credential known = credential;
        return known == null ? admission.credential() : known;
    }

    /** @param timeout null for the default */
    void get(Result<ClientGet> request, @Nullable Duration timeout, long size, Recipient<ClientAnswer> caller) {
        request.match(
                get -> passes(credential().objectionTo(get), caller)
                        && run(
                                "get",
                                get.bucket(),
                                get.key(),
                                getNanos,
                                from -> router.get(get, timeout, from::owedBytes),
                                timeout,
                                size,
                                caller),
                failure -> refuse(failure, caller));
    }

    /** @param timeout null for the default */
    void write(Result<ClientWrite> request, @Nullable Duration timeout, long size, Recipient<ClientAnswer> caller) {
        boolean again = client == null ? admission.isRepeated() : repeated;
        (again ? request.match(KvCodec::repeated, Result::<ClientWrite>failed) : request)
                .match(
                        write -> passes(credential().objectionTo(write), caller)
                                && run(
                                        write.value() == null ? "delete" : "put",
                                        write.bucket(),
                                        write.key(),
                                        writeNanos,
                                        from -> router.write(write, timeout),
                                        timeout,
                                        size,
                                        caller),
                        failure -> refuse(failure, caller));
    }

    /** @param timeout null for the default */
    void scan(
            Result<ClientScan> request,
            @Nullable Duration timeout,
            long size,
            Recipient<ClientScan.ScanAnswer> caller) {
        request.match(
                scan -> passes(credential().objectionTo(scan), caller)
                        && run("scan", "", null, scanNanos, from -> router.scan(scan, timeout), timeout, size, caller),
                failure -> refuse(failure, caller));
    }

    /** Admits a call of many operations; returns null, or why it is refused. */
    @Nullable
    Failure hold(long size) {
        Failure refused = admission.hold(size);
        if (refused != null) {
            overloaded.increment();
            failures.increment();
        }
        return refused;
    }

    /** The end of a call that {@link #hold} admitted. */
    void letGo(long size) {
        context.capacity().holdForMulti(-size);
    }

    /** The time left for an operation that has waited before its start. */
    Duration left(@Nullable Duration timeout, long arrivedNanos) {
        return (timeout == null ? shard.defaultTimeout() : timeout)
                .minusNanos(context.clock().nanos() - arrivedNanos);
    }

    /** 0 to 100. */
    int load() {
        return shard.load();
    }

    private boolean passes(@Nullable Denial denial, Recipient<?> caller) {
        if (denial != null) {
            failures.increment();
            caller.failed(StatusMapping.of(denial));
        }
        return denial == null;
    }

    private boolean refuse(Failure failure, Recipient<?> caller) {
        if (failure.kind() == Failure.Kind.OVERLOADED) {
            overloaded.increment();
        }
        failures.increment();
        caller.failed(StatusMapping.of(failure));
        return false;
    }

    /** @param key null for a scan */
    private <A> boolean run(
            String name,
            String bucket,
            @Nullable Bytes key,
            Metrics.Histogram latency,
            Function<ClientConnection, CompletionStage<Result<A>>> operation,
            @Nullable Duration timeout,
            long size,
            Recipient<A> caller) {
        if (timeout != null && (timeout.isNegative() || timeout.isZero())) {
            return refuse(Failure.of(Failure.Kind.DEADLINE).with("cause", "the request arrived too late"), caller);
        }

        if (key != null) {
            hotKeys.note(bucket, key, latency == writeNanos);
        }
        String trace = client == null ? admission.traceparent() : traceparent;
        ClientConnection from = client();
        Failure refused = admission.objectionTo(from);
        if (refused != null) {
            return refuse(refused, caller);
        }
        Credential shown = credential();

        from.began(ofStream);
        context.capacity().hold(size);
        long startNanos = context.clock().nanos();
        CompletionStage<Result<A>> stage;
        long heldBefore = context.capacity().heldBytes();
        try {
            stage = operation.apply(from);
        } catch (RuntimeException thrown) {
            ended(latency, startNanos, size, null);
            from.ended(ofStream);
            failures.increment();
            caller.failed(context.defects().report(name, thrown));
            return false;
        }
        // The local value, which core keeps until the other replicas have answered.
        long read = Math.max(0, context.capacity().heldBytes() - heldBefore);
        from.read(read);
        var unused = stage.whenComplete((result, thrown) -> {
            long nanos = ended(latency, startNanos, size, result);
            from.read(-read);
            from.ended(ofStream);
            if (result instanceof Result.Answered<A> answered) {
                from.answered(bytesOf(answered.answer()));
            } else if (result instanceof Result.Failed<A> failed
                    && failed.failure().valueBytes() > 0) {
                // Else a client whose reads are all refused for their size would never be slowed down.
                from.answered(failed.failure().valueBytes());
            }
            try {
                if (slowRequests.isSlow(nanos) && key != null && result != null) {
                    slowRequests.log(name, bucket, key, nanos, result, trace);
                }
                tell(name, result, thrown, shown, caller);
            } catch (RuntimeException defect) {
                // The stage would hide it, and the client would wait for its deadline.
                caller.failed(context.defects().report(name, defect));
            }
            from.beginWaiting(call -> context.defects().confine("waiting call", call, () -> {}));
        });
        return true;
    }

    private <A> void tell(
            String name,
            @Nullable Result<A> result,
            @Nullable Throwable thrown,
            Credential shown,
            Recipient<A> caller) {
        if (result instanceof Result.Answered<A> answered) {
            caller.answered(answered.answer());
        } else if (result instanceof Result.Failed<A> failed) {
            switch (failed.failure().kind()) {
                case QUORUM_NOT_MET, NOT_ENOUGH_REPLICAS_ALIVE, DEADLINE -> unavailable.increment();
                default -> {}
            }
            refuse(Permissions.shownTo(shown.user(), failed.failure().without(Failure.REPLICA_TIMES)), caller);
        } else {
            failures.increment();
            caller.failed(
                    context.defects().report(name, thrown == null ? new IllegalStateException("no result") : thrown));
        }
    }

    /** Returns the duration. */
    private long ended(Metrics.Histogram latency, long startNanos, long size, @Nullable Result<?> result) {
        long nanos = context.clock().nanos() - startNanos;
        latency.record(nanos);
        if (result instanceof Result.Failed<?> failed && failed.failure().kind() == Failure.Kind.OVERLOADED) {
            context.capacity().punctuality().refused();
        } else if (latency != scanNanos) {
            context.capacity().punctuality().answeredAfter(nanos);
        }
        context.capacity().hold(-size);
        return nanos;
    }

    private static long bytesOf(Object answer) {
        if (answer instanceof ClientScan.ScanAnswer page) {
            return page.keys().stream().mapToLong(ClientScan.ScannedKey::bytes).sum();
        }
        return ((ClientAnswer) answer).valueBytes();
    }
}
