package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quorate.sdk.attempts.Attempts;
import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.attempts.RetryBudget;
import dev.quorate.sdk.routing.Ring;
import dev.quorate.sdk.transport.ClientLoop;
import dev.quorate.sdk.transport.ClientTime;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The inside of a client: starts and ends calls, and hands them to their {@link Attempts} when lane and ring allow. Confined to the client's loop,
 * except what stands under "any thread".
 */
final class Engine implements Cluster.Listener {
    private final ClientSettings settings;
    private final ClientLoop loop;
    private final Admission admission;
    private final Cluster cluster;
    private final TopologyCheck topologyCheck;
    private final WriteLanes lanes;
    private final RetryBudget budget;
    private final CallObserver observer;
    private final LiveCalls live;
    private final CallExpiry expiry;
    private final Attempts.Limits attemptLimits;

    private final long requestIdHigh;
    private final AtomicLong requestIdLow;
    private final Set<String> warnings = ConcurrentHashMap.newKeySet();

    private final StartOrder startOrder = new StartOrder();
    private volatile boolean closed;
    private long requests;
    private long retries;
    private int startingBatches;

    Engine(ClientSettings settings) {
        this.settings = settings;
        SecureRandom random = new SecureRandom();
        requestIdHigh = random.nextLong();
        requestIdLow = new AtomicLong(random.nextLong());
        loop = new ClientLoop("quorate-client", settings.time());
        admission =
                new Admission(settings.limits().inFlight(), settings.limits().inFlightBytes());
        lanes = new WriteLanes(
                loop, settings.limits().carriedContexts(), settings.limits().carriedContextBytes());
        budget = new RetryBudget(settings.limits().retryReserve());
        cluster = new Cluster(settings, loop, this);
        observer = new CallObserver(settings.listener());
        live = new LiveCalls(loop, this::tick);
        expiry = new CallExpiry(cluster, settings.seeds());
        attemptLimits = new Attempts.Limits(
                budget,
                settings.timeouts().attempt().toNanos(),
                settings.limits().attempts());
        topologyCheck = new TopologyCheck(cluster, this::dispatch);
        // Waits, since this loads most of gRPC: in the first call, that would take time from its deadline.
        try {
            CompletableFuture.runAsync(cluster::begin, loop).join();
        } catch (CompletionException failed) {
            loop.endWhen(() -> true);
            throw failed;
        }
    }

    // ---- Any thread ----

    @Nullable
    Ring ring() {
        return cluster.ring();
    }

    Attempts.Limits attemptLimits() {
        return attemptLimits;
    }

    Admission admission() {
        return admission;
    }

    StartOrder startOrder() {
        return startOrder;
    }

    ClientTime time() {
        return loop.time();
    }

    long nanos() {
        return loop.nanos();
    }

    long deadlineNanos(long startNanos, @Nullable Duration timeout) {
        return startNanos + timeoutNanos(timeout);
    }

    long timeoutNanos(@Nullable Duration timeout) {
        if (timeout != null) {
            return timeout.toNanos();
        }
        return (ring() == null
                        ? settings.timeouts().first()
                        : settings.timeouts().request())
                .toNanos();
    }

    /** Sixteen bytes: a secret per client and a counter, so no two writes of the world share them. */
    ByteString newRequestId() {
        ByteBuffer id = ByteBuffer.allocate(16).putLong(requestIdHigh).putLong(requestIdLow.getAndIncrement());
        return UnsafeByteOperations.unsafeWrap(id.array());
    }

    /** Starts the call if the client's bounds allow it, else its future has failed; {@code wait} as in {@link Admission#admit}. */
    void submit(Call<?> call, int keyAndValueBytes, boolean wait) {
        if (admission.admit(call, keyAndValueBytes, wait)) {
            submitAdmitted(call, call.isObserved() ? listenerForCall() : null);
        }
    }

    /** Starts a call that runs on the admission of another. */
    void submitAdmitted(Call<?> call, @Nullable RequestListener listener) {
        call.listener = listener;
        try {
            loop.execute(call);
        } catch (RejectedExecutionException closedLoop) {
            admission.release(call);
            call.result.completeExceptionally(clientClosed(false));
        }
    }

    @Nullable
    RequestListener listenerForCall() {
        return observer.listenerForCall();
    }

    List<String> owners(String bucket, byte[] key) {
        return cluster.owners(bucket, key);
    }

    /** @param warning a constant, since the client remembers each one */
    void warnOnce(String warning) {
        if (warnings.add(warning)) {
            LoggerFactory.getLogger(QuorateClient.class).warn(warning);
        }
    }

    /** Throws {@link RejectedExecutionException} once the client is closed. */
    void schedule(Runnable task, long delayNanos) {
        loop.schedule(task, delayNanos);
    }

    /** Completes on the loop after the delay, or fails then if the client has been closed. */
    CompletableFuture<Boolean> after(long delayNanos) {
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        // The loop's own timers end with it, and would leave the future open for ever.
        time().scheduleOffLoop(
                        () -> {
                            try {
                                loop.execute(() -> due.complete(true));
                            } catch (RejectedExecutionException closedLoop) {
                                due.completeExceptionally(clientClosed(false));
                            }
                        },
                        delayNanos);
        return due;
    }

    boolean isLoopThread() {
        return loop.isCurrentThread();
    }

    /** Where the program's code keeps the loop, as a line of a stack trace. */
    String whatTheLoopDoes() {
        for (StackTraceElement frame : loop.stackTrace()) {
            String name = frame.getClassName();
            if (!name.startsWith("java.")
                    && !name.startsWith("jdk.")
                    && !name.startsWith("sun.")
                    && !name.startsWith("io.grpc.")
                    && !name.startsWith("dev.quorate.sdk.transport.")) {
                return frame.toString();
            }
        }
        return "something of its own";
    }

    /** Ends every call, every connection and the thread. */
    void close() {
        if (closed) {
            return;
        }
        closed = true;
        loop.execute(() -> {
            for (Call<?> call = live.last(); call != null; call = live.last()) {
                fail(call, clientClosed(call.mayHaveBeenApplied()));
            }
            cluster.close();
            loop.endWhen(cluster.nodes()::isTerminated);
        });
        boolean ended = loop.awaitEnd();
        cluster.nodes().endNameLookups();
        if (!ended) {
            throw new IllegalStateException("the client ends only when its thread does, which is still at "
                    + whatTheLoopDoes() + "; a callback or listener blocks it");
        }
    }

    private static QuorateException clientClosed(boolean outcomeUnknown) {
        return new QuorateException(
                QuorateException.Reason.CLIENT_CLOSED,
                "the client was closed",
                false,
                outcomeUnknown,
                List.of(),
                Map.of(),
                null);
    }

    /** That the loop has started, as of some recent moment. */
    long requests() {
        return requests;
    }

    /** Figures that are kept on the loop are read as of some recent moment. */
    ClientCounters counters() {
        return new ClientCounters(
                requests,
                retries,
                budget.refused(),
                admission.refused(),
                lanes.contexts(),
                lanes.evictions(),
                cluster.connectionsLost());
    }

    // ---- Calls ----

    void start(Call<?> call) {
        if (closed) {
            admission.release(call);
            call.result.completeExceptionally(clientClosed(false));
            return;
        }
        requests++;
        budget.requestStarted();
        live.add(call);
        if (call.laneKey != null) {
            call.stage = Call.Stage.LANE;
            WriteLanes.Lane lane = lanes.lane(call.laneKey);
            call.lane = lane;
            call.laneTicket = lanes.enter(lane, new LaneTurn(call, lane));
        } else {
            call.proceed();
        }
    }

    /** Starts the request of a {@link WriteGroup}, whose calls have been admitted and counted. */
    void startShared(Call<?> shared) {
        live.add(shared);
        dispatch(shared);
    }

    /** The next writer of the key gets its turn. */
    void leave(WriteLanes.Lane lane) {
        lanes.leave(lane);
    }

    /** Runs the task after what the loop is doing now, unless the client is closed by then. */
    void soon(Runnable task) {
        loop.execute(() -> {
            if (!closed) {
                task.run();
            }
        });
    }

    CallObserver observer() {
        return observer;
    }

    Cluster cluster() {
        return cluster;
    }

    /** Of all calls that have not ended. The largest number while a batch has calls still to come, which will share the line too. */
    long requestBytes() {
        return startingBatches > 0 ? Long.MAX_VALUE : live.requestBytes();
    }

    /** Runs on the calling thread what submits the writes of a batch. Its first ones may leave before the later ones are encoded. */
    void startBatch(Runnable submitAll) {
        countStartingBatches(1);
        try {
            submitAll.run();
        } finally {
            countStartingBatches(-1);
        }
    }

    private void countStartingBatches(int change) {
        try {
            loop.execute(() -> startingBatches += change);
        } catch (RejectedExecutionException closedLoop) {
            // No call leaves any more.
        }
    }

    void countRetry() {
        retries++;
    }

    void dispatch(Call<?> call) {
        Ring known = cluster.ring();
        if (known == null) {
            call.stage = Call.Stage.TOPOLOGY;
            cluster.bootstrap();
            return;
        }
        if (call.endsWith(known)) {
            return;
        }
        String objection = call.isLocalQuorum() ? cluster.objectionToLocalQuorum() : null;
        if (objection != null) {
            fail(call, call.refusal(QuorateException.Reason.QUORUM_INVALID, objection));
            return;
        }
        String missingLevel = TopologyCheck.missingLevel(known, call);
        if (missingLevel != null && call.topologyRefreshed) {
            fail(call, call.refusal(QuorateException.Reason.NOT_BUILT, missingLevel));
            return;
        }
        long nowNanos = loop.nanos();
        Node node = call.attempts.chooseNode(nowNanos);
        TypeDemand unmet = call.unmetDemand();
        if (unmet != null && call.topologyRefreshed) {
            fail(call, unmet.refusal(call.bucket, call.type()));
        } else if (node != null && !call.topologyRefreshed && (missingLevel != null || call.needsPresentTopology())) {
            topologyCheck.refreshFor(call, node);
        } else if (node != null) {
            call.stage = Call.Stage.ATTEMPTS;
            call.attempts.send(node, nowNanos);
        } else {
            Failure told = call.history().decisiveFailure();
            if (told == null || told.kind() == Failure.Kind.NOT_CONNECTED) {
                cluster.nodes().strangers().forEach(call::addFailure);
                cluster.gateways().tooFarFor(call).forEach(call::addFailure);
            }
            fail(call, call.failure());
        }
    }

    <A> void succeed(Call<A> call, A answer) {
        if (end(call)) {
            observer.ended(call, null);
            call.result.complete(answer);
        }
    }

    void fail(Call<?> call, QuorateException failure) {
        if (end(call)) {
            observer.ended(call, failure);
            call.result.completeExceptionally(failure);
        }
    }

    /** Ends the attempts of a read whose result nobody takes any more. Any thread may call it. */
    void cancel(Call<?> read) {
        try {
            loop.execute(() -> {
                if (read.stage == Call.Stage.ATTEMPTS && end(read)) {
                    read.result.cancel(false);
                }
            });
        } catch (RejectedExecutionException closedLoop) {
            // Closing the client has ended the call.
        }
    }

    private boolean end(Call<?> call) {
        if (call.stage == Call.Stage.DONE) {
            return false;
        }
        boolean inLane = call.stage != Call.Stage.LANE;
        if (!inLane && call.lane != null) {
            lanes.withdraw(call.lane, call.laneTicket);
        }
        call.driver.cancel();
        call.stage = Call.Stage.DONE;
        live.remove(call);
        if (call.leavesLane && inLane && call.lane != null) {
            lanes.leave(call.lane);
        }
        admission.release(call);
        return true;
    }

    /** Gives the lane to a call that keeps it, with its admission, until {@link #release}. */
    void grant(LaneCall call) {
        call.leavesLane = false;
        int admittedBytes = call.admittedBytes;
        call.admittedBytes = 0; // so that the end of the waiting is not the end of the admission
        WriteLanes.Lane lane = call.lane;
        if (lane == null) {
            throw new IllegalStateException("a lane was granted that was never entered");
        }
        succeed(call, lane);
        call.admittedBytes = admittedBytes;
    }

    /** The end of what {@link #grant} began. From any thread. */
    void release(LaneCall call) {
        try {
            loop.execute(() -> {
                if (call.lane != null) {
                    lanes.leave(call.lane);
                }
                admission.release(call);
            });
        } catch (RejectedExecutionException closedLoop) {
            admission.release(call); // lanes have ended with the loop
        }
    }

    // ---- Time ----

    private void tick(Call<?> call, long nowNanos) {
        if (nowNanos - call.deadlineNanos >= 0) {
            fail(call, expiry.expire(call, nowNanos));
        } else if (call.stage == Call.Stage.ATTEMPTS) {
            call.attempts.tick(nowNanos);
        } else if (call.stage == Call.Stage.REFRESH) {
            topologyCheck.tick(call, nowNanos);
        } else if (call.stage == Call.Stage.TOPOLOGY && nowNanos - call.startNanos >= call.deadlineNanos - nowNanos) {
            cluster.makeDoWithSeeds();
        }
    }

    // ---- News of the cluster ----

    @Override
    public void topologyKnown() {
        for (Call<?> call : live.copy()) {
            if (call.stage == Call.Stage.TOPOLOGY) {
                dispatch(call);
            }
        }
    }

    @Override
    public void topologyUnavailable(List<Failure> seedFailures) {
        for (Call<?> call : live.copy()) {
            if (call.stage == Call.Stage.TOPOLOGY) {
                seedFailures.forEach(call::addFailure);
                fail(call, call.failure());
            }
        }
    }

    @Override
    public void gatewayIsFar(Node gateway) {
        for (Call<?> call : live.copy()) {
            if (call.isLocalQuorum()) {
                call.attempts.ruledOut(gateway);
            }
        }
    }
}
