package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.IncrementResponse;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.TransactGetResponse;
import dev.quorate.proto.kv.v1.TransactWriteResponse;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.sdk.attempts.AttemptHistory;
import dev.quorate.sdk.attempts.AttemptWindows;
import dev.quorate.sdk.attempts.Attempts;
import dev.quorate.sdk.attempts.CallKind;
import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.attempts.RetryPolicy;
import dev.quorate.sdk.routing.BucketType;
import dev.quorate.sdk.routing.OwnerOrder;
import dev.quorate.sdk.routing.Ring;
import dev.quorate.sdk.transport.Exchange.RequestKind;
import dev.quorate.sdk.transport.NodeConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call of the program from admission to its end, over as many attempts as it takes. Built by the calling thread, which encodes keys
 * and values; from {@link #run} on it belongs to the client's loop.
 *
 * @param <A> what the call's future is completed with
 */
abstract class Call<A> implements Runnable {
    /** What the call waits for. */
    enum Stage {
        /** Nothing: it is not on the loop yet, or its turn has just come. */
        NEW,
        /** Earlier writes of the same key. */
        LANE,
        /** The request that its {@link WriteGroup} shares. */
        GROUP,
        /** The read that finds the expiry to keep. */
        EXPIRY,
        /** The first topology. */
        TOPOLOGY,
        /** The present topology; see {@link TopologyCheck}. */
        REFRESH,
        /** Its {@link Attempts}. */
        ATTEMPTS,
        DONE
    }

    final Engine engine;
    final CompletableFuture<A> result;
    final String bucket;
    final byte[] keyBytes;
    final ByteString key;
    final long startNanos;
    final long deadlineNanos;
    final CallDriver driver;
    final Attempts<Node> attempts;

    /** Is set when the call is submitted; null if no listener hears of it. */
    @Nullable
    RequestListener listener;

    Stage stage = Stage.NEW;
    int liveIndex = -1;

    /** What {@link Admission} has to be given back; 0 for a call that runs on the admission of another. */
    int admittedBytes;

    WriteLanes.@Nullable Lane lane;
    boolean leavesLane;

    /** In the lane's line, while the call waits there. */
    long laneTicket;

    /** Null unless it shares a request with other writes of its key. */
    @Nullable
    WriteGroup<?> group;

    /** Null for calls that use no lane. */
    final @Nullable LaneKey laneKey;

    /** The ring in which the bucket was last looked up. */
    private @Nullable Ring locatedIn;

    /** Null while the position is unknown. */
    private Ring.@Nullable BucketPlacement placement;

    private long position;
    private int owners;

    /** A node has sent or confirmed the topology while this call waited. */
    boolean topologyRefreshed;

    /** False while it waits for a topology that was requested before it came. */
    boolean precedesTopologyRequest;

    /** Null if the nodes check the bucket's type. Set before the call is submitted. */
    @Nullable
    TypeDemand demand;

    /** How long it waits before its first attempt. Set before it is submitted. */
    long pauseNanos;

    /** The attempts of the requests that its groups have sent in its place. */
    int sharedAttempts;

    private List<QuorateException.Attempt> failedAttempts = List.of();

    /** Negative until it is needed. */
    private int draw = -1;

    Call(Engine engine, String bucket, byte[] keyBytes, boolean usesLane, long startNanos, long deadlineNanos) {
        this.engine = engine;
        this.result = new CallFuture<>(engine);
        this.bucket = bucket;
        this.keyBytes = keyBytes;
        this.key = com.google.protobuf.UnsafeByteOperations.unsafeWrap(keyBytes);
        this.startNanos = startNanos;
        this.deadlineNanos = deadlineNanos;
        this.driver = new CallDriver(this);
        this.attempts = new Attempts<>(driver, engine.attemptLimits(), deadlineNanos);
        if (usesLane) {
            laneKey = new LaneKey(bucket, keyBytes);
            leavesLane = true;
        } else {
            laneKey = null;
        }
        locate(engine.ring());
    }

    abstract RequestKind kind();

    /** The message of an attempt that is leaving. */
    abstract MessageLite request(AttemptExchange leaving);

    /** Of the key and what is written. It never changes. */
    int requestBytes() {
        return keyBytes.length;
    }

    int keyCount() {
        return 1;
    }

    /** Whether it is a page that a stream may carry. */
    boolean isShortQuery() {
        return false;
    }

    /** As of the last {@link #locate}. */
    CallKind callKind() {
        return switch (kind()) {
            case GET, QUERY, QUERY_INDEX, TRANSACT_GET -> CallKind.READ;
            case TRANSACT_WRITE -> CallKind.TRANSACTION;
            case SCAN, CHANGES -> CallKind.LONG_READ;
            case PUT, DELETE, INCREMENT, UPDATE_SET -> CallKind.ofWrite(type());
        };
    }

    /** The group that this call begins with writes that wait behind it in the lane; null if it goes alone. */
    @Nullable
    WriteGroup<?> gather(WriteLanes.Lane waitingIn) {
        return null;
    }

    /** Whether only nodes of the client's datacenter may coordinate it. */
    boolean isLocalQuorum() {
        return false;
    }

    /** Ends a call that needs nothing but this ring, and returns whether it has. */
    boolean endsWith(Ring ring) {
        return false;
    }

    /** Why a cluster of this level must not get the call, although it serves others; null if it may. */
    @Nullable
    String missingFeature(int level) {
        return null;
    }

    /** Whether a topology that is out of date would cost more than a hop. */
    boolean needsPresentTopology() {
        return placement == null ? callKind().isWrite() || demand != null : unmetDemand() != null;
    }

    /** As of the last {@link #locate}. A bucket that the ring lacks gets the rules of siblings, which are the most careful ones. */
    final BucketType type() {
        return placement == null ? BucketType.SIBLINGS : placement.type();
    }

    /** For a write that is about to leave. A bucket that the ring lacks may take windows, and nodes ignore them in one of another type. */
    final void setWindow(dev.quorate.proto.kv.v1.WriteOptions.Builder options, AttemptExchange leaving) {
        boolean takesWindows = placement == null || type() == BucketType.LATEST || type() == BucketType.SET;
        NodeConnection connection = leaving.attempt.node().connection;
        long nodeMillis = takesWindows ? connection.nodeMillis(leaving) : 0;
        if (nodeMillis == 0) {
            options.clearWindow();
            return;
        }
        AttemptWindows.Window window =
                attempts.nextWindow(nodeMillis, connection.delayMillis() + transferMillis(leaving));
        options.getWindowBuilder().setAfterMillis(window.afterMillis()).setUntilMillis(window.untilMillis());
    }

    /** How long the message of this attempt may take on a slow line. */
    final long transferMillis(AttemptExchange leaving) {
        return AttemptWindows.transferMillis(
                leaving.messageBytes(),
                engine.requestBytes(),
                engine.cluster().nodes().count());
    }

    /** As of the last {@link #locate}. */
    final boolean hasSeparator() {
        return placement != null && placement.hasSeparator();
    }

    /** Null also for a bucket that the ring lacks: a node will say so. */
    final @Nullable TypeDemand unmetDemand() {
        return demand == null || placement == null || demand.isMetBy(placement.type()) ? null : demand;
    }

    /** What the call does once it is its turn. */
    void proceed() {
        if (pauseNanos > 0) {
            stage = Stage.ATTEMPTS;
            attempts.pauseUntil(startNanos + pauseNanos);
        } else {
            engine.dispatch(this);
        }
    }

    /** Whether the request listener hears of it. */
    boolean isObserved() {
        return true;
    }

    /**
     * The position on the ring, hashed by the calling thread if the topology was known by then, and again if the bucket has been dropped and
     * created with another id since. A call without a key has none.
     */
    @SuppressWarnings("ReferenceEquality") // a newer ring is another object
    final boolean locate(@Nullable Ring ring) {
        if (ring != null && ring != locatedIn && keyBytes.length > 0) {
            Ring.BucketPlacement placed = ring.bucket(bucket);
            if (placed != null) {
                if (placement == null || placement.id() != placed.id()) {
                    position = ring.position(placed, keyBytes);
                }
                owners = placed.owners();
            }
            placement = placed;
            locatedIn = ring;
        }
        return placement != null;
    }

    final long position() {
        return position;
    }

    final int draw() {
        if (draw < 0) {
            draw = OwnerOrder.draw(keyBytes);
        }
        return draw;
    }

    /** How many of the row at the position own the key. */
    final int owners() {
        return owners;
    }

    @Override
    public final void run() {
        engine.start(this);
    }

    protected void got(NodeConnection from, GetResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a get");
    }

    protected void put(NodeConnection from, PutResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a put");
    }

    protected void deleted(NodeConnection from, DeleteResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a delete");
    }

    protected void scanned(NodeConnection from, ScanResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a scan");
    }

    protected void changed(NodeConnection from, ChangesResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a page of changes");
    }

    protected void queried(NodeConnection from, QueryResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a query");
    }

    protected void committed(TransactWriteResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a transaction");
    }

    protected void gotAtomically(TransactGetResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as an atomic read");
    }

    protected void incremented(NodeConnection from, IncrementResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as an increment");
    }

    protected void setUpdated(NodeConnection from, UpdateSetResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a change of a set");
    }

    final List<QuorateException.Attempt> failedAttempts() {
        return failedAttempts;
    }

    final void addAttempt(QuorateException.Attempt attempt) {
        if (failedAttempts.isEmpty()) {
            failedAttempts = new ArrayList<>(2);
        }
        failedAttempts.add(attempt);
    }

    final AttemptHistory<Node> history() {
        return attempts.history();
    }

    /** Whether the outcome would be unknown if the call ended now. */
    final boolean mayHaveBeenApplied() {
        return attempts.mayHaveBeenApplied() || (group != null && group.mayHaveBeenApplied());
    }

    /** A failure that did not come to this call alone. */
    final void addFailure(Failure failure) {
        addFailureAt(null, false, failure);
    }

    /** As {@link #addFailure}, and the call avoids that node. */
    final void addFailureAt(@Nullable Node node, boolean wasConnected, Failure failure) {
        attempts.hindered(node, wasConnected, failure);
        addAttempt(new QuorateException.Attempt(failure.node(), failure.address(), failure.text(), false));
    }

    /** The failure of a call for which nothing is left to try. */
    final QuorateException failure() {
        Failure decisive = history().decisiveFailure();
        QuorateException.Reason reason =
                decisive == null ? QuorateException.Reason.CONNECT_FAILED : QuorateException.reasonOf(decisive);
        return new QuorateException(
                reason,
                decisive == null || reason == QuorateException.Reason.CONNECT_FAILED
                        ? "no node could be reached"
                        : decisive.text(),
                RetryPolicy.mayPass(reason.name()),
                history().isUncertain(),
                failedAttempts,
                decisive == null ? Map.of() : decisive.details(),
                decisive == null ? null : decisive.cause());
    }

    /** The failure of a call that the client itself does not send, or not again. */
    final QuorateException refusal(QuorateException.Reason reason, String text) {
        return new QuorateException(reason, text, false, history().isUncertain(), failedAttempts, Map.of(), null);
    }

    /** The attempts that the call has made there, open ones included. */
    final int triesAt(Node at) {
        return history().attemptsAt(at);
    }

    RequestListener.Operation operation() {
        return switch (kind()) {
            case GET, QUERY, QUERY_INDEX, TRANSACT_GET -> RequestListener.Operation.GET;
            case PUT, INCREMENT, UPDATE_SET, TRANSACT_WRITE -> RequestListener.Operation.PUT;
            case DELETE -> RequestListener.Operation.DELETE;
            // A new constant would break the exhaustive switches in existing listeners.
            case SCAN, CHANGES ->
                throw new IllegalStateException("a page of a scan or a watch is not reported to the listener");
        };
    }
}
