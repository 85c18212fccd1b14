package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quorate.sdk.routing.BucketType;
import dev.quorate.sdk.routing.Ring;
import dev.quorate.sdk.transport.ClientLoop;
import dev.quorate.sdk.transport.ClientTime;
import dev.quorate.sdk.transport.Failure;
import dev.quorate.sdk.transport.NodeConnection;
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
 * The inside of a client: starts calls, and carries out what {@link RetryPolicy} decides. Confined to the client's loop,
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
    private final SlowAttempts slowAttempts;

    private final long requestIdHigh;
    private final AtomicLong requestIdLow;
    private final Set<String> warnings = ConcurrentHashMap.newKeySet();

    private final StartOrder startOrder = new StartOrder();
    private volatile boolean closed;
    private long requests;
    private long retries;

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
        expiry = new CallExpiry(cluster, settings.seeds(), observer);
        slowAttempts =
                new SlowAttempts(this, cluster, budget, settings.timeouts().attempt());
        topologyCheck = new TopologyCheck(cluster.fetcher(), this::dispatch);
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
                boolean unknown = call.mayHaveBeenApplied();
                if (call.node != null) {
                    call.node.connection.forget(call);
                }
                fail(call, clientClosed(unknown));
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
        String missingLevel = TopologyCheck.missingLevel(call, known);
        if (missingLevel != null && call.topologyRefreshed) {
            fail(call, call.refusal(QuorateException.Reason.NOT_BUILT, missingLevel));
            return;
        }
        Node node = cluster.choice().next(call);
        TypeDemand unmet = call.unmetDemand();
        if (unmet != null && call.topologyRefreshed) {
            fail(call, unmet.refusal(call.bucket, call.type()));
        } else if (node != null && !call.topologyRefreshed && (missingLevel != null || call.needsPresentTopology())) {
            topologyCheck.refreshFor(call, node);
        } else if (node != null) {
            send(call, node);
        } else {
            if (call.mostTelling == null || call.mostTelling.kind() == Failure.Kind.NOT_CONNECTED) {
                cluster.nodes().strangers().forEach(call::addFailure);
                cluster.gateways().tooFarFor(call).forEach(call::addFailure);
            }
            fail(call, call.failure());
        }
    }

    /** Makes the call's next attempt. */
    void send(Call<?> call, Node node) {
        countAttempt(call);
        if (call.windows != null) {
            call.windows.close();
        }
        if (call.node != null) {
            call.addTried(call.node);
        }
        queue(call, node);
    }

    private void countAttempt(Call<?> call) {
        if (call.attemptsMade++ > 0) {
            retries++;
        }
    }

    /** Hands the present attempt to this node. */
    void queue(Call<?> call, Node node) {
        call.stage = Call.Stage.NODE;
        call.node = node;
        call.hedgeUnapplied = false;
        call.followsHedge = call.hedged;
        call.attemptStartNanos = loop.nanos();
        long patienceNanos = slowAttempts.patienceNanos(call);
        if (!node.isConnected()) {
            // An address that drops packets must not use up a short deadline.
            patienceNanos = Math.min(patienceNanos, (call.deadlineNanos - call.attemptStartNanos) / 2);
        }
        call.overdueAtNanos = call.attemptStartNanos + patienceNanos;
        cluster.gateways().leaveIfUnfit(node, call.attemptStartNanos);
        node.connection.send(call);
    }

    /** Makes a second attempt beside the open one. */
    void hedge(Call<?> call, Node node, long nowNanos) {
        countAttempt(call);
        call.addTried(node);
        call.hedged = true;
        call.hedgeSpent = true;
        call.followsHedge = false;
        Hedge hedge = new Hedge(call, node, nowNanos);
        call.hedge = hedge;
        node.connection.send(hedge);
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

    private boolean end(Call<?> call) {
        if (call.stage == Call.Stage.DONE) {
            return false;
        }
        boolean inLane = call.stage != Call.Stage.LANE;
        if (!inLane && call.lane != null) {
            lanes.withdraw(call.lane, call.laneTicket);
        }
        if (call.hedged) {
            // The attempt that has lost is still open.
            if (call.stage == Call.Stage.NODE && call.node != null) {
                call.node.connection.forget(call);
            }
            withdrawHedge(call);
        }
        call.stage = Call.Stage.DONE;
        live.remove(call);
        if (call.leavesLane && inLane && call.lane != null) {
            lanes.leave(call.lane);
        }
        admission.release(call);
        return true;
    }

    private static void withdrawHedge(Call<?> call) {
        Hedge hedge = call.hedge;
        call.hedge = null;
        if (hedge != null) {
            hedge.node.connection.forget(hedge);
        }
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

    // ---- Failures ----

    void attemptFailed(Call<?> call, Failure failure) {
        if (lostToItsHedge(call, failure)) {
            noteUnapplied(call, failure);
        } else {
            note(call, call.node, failure);
        }
        if (call.hedge != null && call.hedge.wasSent()) {
            // The failure may be the hedge's doing: a compare-and-set is refused if its twin was applied.
            call.stage = Call.Stage.HEDGE;
            call.undecided = failure;
        } else {
            withdrawHedge(call);
            goOnAfter(call, failure);
        }
    }

    void hedgeFailed(Call<?> call, Node node, Failure failure) {
        call.hedge = null;
        call.hedgeSpent = !RetryPolicy.isRedirect(failure) || cluster.gateways().contains(node.connection);
        boolean possiblyApplied = false;
        if (RetryPolicy.isUnappliedRepetition(failure)) {
            call.hedgeUnapplied = true;
            noteUnapplied(call, failure);
        } else {
            possiblyApplied = note(call, node, failure);
        }
        Failure ofOther = call.undecided;
        if (call.stage == Call.Stage.HEDGE && ofOther != null) {
            Failure deciding = possiblyApplied ? failure : ofOther;
            call.remember(deciding);
            goOnAfter(call, deciding);
        }
    }

    /** A coordinator that has seen the hedge takes the first attempt for a repetition too, and leaves it unapplied in the same way. */
    private static boolean lostToItsHedge(Call<?> call, Failure failure) {
        return call instanceof WriteCall<?> write
                && write.mayRenewRequestId()
                && RetryPolicy.isUnappliedRepetition(failure);
    }

    private void noteUnapplied(Call<?> call, Failure failure) {
        observer.attemptFailed(
                call, new QuorateException.Attempt(failure.node(), failure.address(), failure.text(), false));
    }

    /** Records a failed attempt, and returns whether it may have been applied. */
    private boolean note(Call<?> call, @Nullable Node node, Failure failure) {
        call.remember(failure);
        boolean possiblyApplied = call.isWrite() && RetryPolicy.possiblyApplied(failure);
        observer.attemptFailed(
                call, new QuorateException.Attempt(failure.node(), failure.address(), failure.text(), possiblyApplied));
        if (possiblyApplied && call.uncertain == null) {
            call.uncertain = failure;
            call.pinnedBoot = failure.target().boot();
            // Only an owner coordinates what it is sent; from any other node the write went on to a coordinator
            // we do not know.
            call.pinnedNode = node != null && cluster.choice().isOwner(call, node) ? node : null;
        }
        if (node != null && failure.kind() == Failure.Kind.ANSWERED) {
            if (RetryPolicy.mayPass(RetryPolicy.reason(failure))) {
                node.connection.cost().refused();
            }
            cluster.gateways().refused(node, failure);
        } else if (node != null && !cluster.gateways().grantRetry(call, node)) {
            call.addUnreached(node);
        }
        return possiblyApplied;
    }

    /** No attempt is open any more, and this failure decides what follows. */
    private void goOnAfter(Call<?> call, Failure failure) {
        if (call.type() == BucketType.LINEARIZABLE
                && !call.hedged
                && call.possiblyAppliedAttempts() == 1
                && RetryPolicy.reason(failure) == QuorateException.Reason.PRECONDITION_FAILED) {
            // A node refuses a retry only if it has refused an earlier attempt. Of several, another may have succeeded.
            call.uncertain = null;
        }
        if (lostToItsHedge(call, failure) && call instanceof WriteCall<?> write) {
            // Neither attempt was applied. Only a first attempt gets a clear answer to its condition.
            write.renewRequestId();
            call.mostTelling = null;
            dispatch(call);
            return;
        }
        if (call.windows != null
                && call.windows.failed(
                        RetryPolicy.possiblyApplied(failure),
                        failure.details(),
                        loop.nanos() - call.attemptStartNanos)) {
            carryOut(call, failure, RetryPolicy.Decision.REDIRECT);
            return;
        }
        if (isRedirected(call, failure)) {
            call.redirected = true;
            carryOut(call, failure, RetryPolicy.Decision.REDIRECT);
            return;
        }
        if (failure.kind() == Failure.Kind.ANSWERED) {
            call.answeredAttempts++;
            if (cluster.choice().triedAll(call)) {
                call.unreached = List.of(); // the next round asks all nodes again, after the delay
            }
        }
        if (dropsRefusedContext(call, failure)) {
            dispatch(call);
        } else {
            decide(call, failure);
        }
    }

    /** Whether the next attempt is immediate and free. That is bounded: once for each owner, or else once in the call. */
    private boolean isRedirected(Call<?> call, Failure failure) {
        if (!RetryPolicy.isRedirect(failure) || (call.uncertain != null && !call.allowsDuplicates())) {
            return false;
        }
        Node next = cluster.choice().next(call);
        if (next == null) {
            return false;
        }
        if (cluster.gateways().contains(next.connection)) {
            return !call.redirected;
        }
        return call.triesAt(next) == 0 && (!call.redirected || cluster.choice().isOwner(call, next));
    }

    private void decide(Call<?> call, Failure failure) {
        RetryPolicy.Decision decision = RetryPolicy.decide(
                new RetryPolicy.Situation(
                        call.isWrite(),
                        call.allowsDuplicates(),
                        call.uncertain != null,
                        call.answeredAttempts,
                        call.persistent ? Integer.MAX_VALUE : settings.limits().attempts()),
                failure);
        carryOut(call, failure, decision);
    }

    private void carryOut(Call<?> call, Failure failure, RetryPolicy.Decision decision) {
        long nowNanos = loop.nanos();
        long delayNanos = Math.max(decision.delayNanos(), cluster.gateways().pauseNanos(call, failure));
        boolean inTime = nowNanos + delayNanos < call.deadlineNanos;
        if (decision.next() == RetryPolicy.Next.FAIL
                || !inTime
                || (decision.costsBudget() && !budget.tryRetryAfter(failure.kind()))) {
            fail(call, call.failure());
            return;
        }
        call.resumesAtSameBoot = decision.next() == RetryPolicy.Next.SAME_BOOT;
        if (delayNanos > 0) {
            call.stage = Call.Stage.DELAY;
            call.resumeAtNanos = nowNanos + delayNanos;
        } else {
            resume(call);
        }
    }

    private void resume(Call<?> call) {
        if (call.resumesAtSameBoot) {
            sendToSameBoot(call);
        } else {
            dispatch(call);
        }
    }

    private void sendToSameBoot(Call<?> call) {
        Node node = call.pinnedNode;
        boolean sameNode =
                node != null && call.uncertain != null && node.connection.node().equals(call.uncertain.node());
        if (node == null || node.connection.state() == NodeConnection.State.CLOSED) {
            fail(call, call.failure());
        } else if (node.connection.state() != NodeConnection.State.READY) {
            call.stage = Call.Stage.RECONNECT;
            node.awaitingReturn.add(call);
            node.connection.connect();
        } else if (sameNode && node.connection.boot() == call.pinnedBoot) {
            send(call, node);
        } else {
            observer.attemptFailed(
                    call,
                    new QuorateException.Attempt(
                            node.idOrGreeted(),
                            node.connection.address(),
                            sameNode
                                    ? "restarted since, and no longer knows the request"
                                    : node.connection.node() + " answers there now, and does not know the request",
                            false));
            fail(call, call.failure());
        }
    }

    // A remembered context can outlive what it names, for example when a node came back with older data. Nothing
    // was written then; the write goes on without a context, like the client's first write of the key.
    private boolean dropsRefusedContext(Call<?> call, Failure failure) {
        return failure.kind() == Failure.Kind.ANSWERED
                && RetryPolicy.reason(failure) == QuorateException.Reason.CONTEXT_INVALID
                && call.uncertain == null
                && call instanceof WriteCall<?> write
                && write.dropCarriedContext();
    }

    // ---- Time ----

    private void tick(Call<?> call, long nowNanos) {
        if (nowNanos - call.deadlineNanos >= 0) {
            fail(call, expiry.expire(call, nowNanos));
        } else if (call.stage == Call.Stage.DELAY && nowNanos - call.resumeAtNanos >= 0) {
            resume(call);
        } else if (call.stage == Call.Stage.NODE || call.stage == Call.Stage.HEDGE) {
            slowAttempts.look(call, nowNanos);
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
    public void nodeReturned(List<Call<?>> waiting) {
        waiting.forEach(this::sendToSameBoot);
    }

    @Override
    public void gatewayIsFar(Node gateway) {
        for (Call<?> call : live.copy()) {
            if (call.isLocalQuorum() && call.hedge != null && call.hedge.node == gateway && !call.hedge.wasSent()) {
                withdrawHedge(call);
            }
            if (call.stage == Call.Stage.NODE && call.node == gateway && call.isLocalQuorum() && !call.wasSent()) {
                gateway.connection.forget(call);
                dispatch(call);
            }
        }
    }

    @Override
    public void nodeDidNotReturn(List<Call<?>> waiting, Failure failure) {
        for (Call<?> call : waiting) {
            observer.attemptFailed(
                    call, new QuorateException.Attempt(failure.node(), failure.address(), failure.text(), false));
            fail(call, call.failure());
        }
    }
}
