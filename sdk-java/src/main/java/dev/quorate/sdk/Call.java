package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.sdk.routing.BucketType;
import dev.quorate.sdk.routing.OwnerOrder;
import dev.quorate.sdk.routing.Ring;
import dev.quorate.sdk.transport.AttemptWindows;
import dev.quorate.sdk.transport.Exchange;
import dev.quorate.sdk.transport.Failure;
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
abstract class Call<A> extends Exchange implements Runnable {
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
        /** A node's answer, or the connection to it. */
        NODE,
        /** The answer to its {@link Hedge}, after the other attempt has failed. */
        HEDGE,
        /** The coordinator's return, to see whether it is still at the same boot. */
        RECONNECT,
        /** The delay before another attempt. */
        DELAY,
        DONE
    }

    private static final int MAX_ROUNDS = 8;

    final Engine engine;
    final CompletableFuture<A> result;
    final String bucket;
    final byte[] keyBytes;
    final ByteString key;
    final long startNanos;
    final long deadlineNanos;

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

    @Nullable
    Node node;

    long attemptStartNanos;

    /** Null unless a second attempt is open. */
    @Nullable
    Hedge hedge;

    /** Null until an attempt has had a window. */
    @Nullable
    AttemptWindows windows;

    /** Whether it has ever had two attempts open. */
    boolean hedged;

    /** Whether the attempt at {@link #node} is newer than its last hedge. */
    boolean followsHedge;

    /** Whether it has had its one hedge. That does not count if an owner has redirected it. */
    boolean hedgeSpent;

    /** Whether the hedge of the present attempt has found another version, so that only this attempt can tell the outcome. */
    boolean hedgeUnapplied;

    /** Times that all nodes have been tried in vain. */
    int rounds;

    /** When to look for a node that may be quicker. */
    long overdueAtNanos;

    /** Tried again until its deadline, not only a few times: it is one step of a longer work. Set before it is submitted. */
    boolean persistent;

    /** Null if the nodes check the bucket's type. Set before the call is submitted. */
    @Nullable
    TypeDemand demand;

    /** How long it waits before its first attempt. Set before it is submitted. */
    long pauseNanos;

    /** What the call's fate is to be decided for, while the hedge is open. */
    @Nullable
    Failure undecided;

    long resumeAtNanos;
    boolean resumesAtSameBoot;
    int attemptsMade;
    int answeredAttempts;
    /** Whether it has had a free attempt after a refusal. */
    boolean redirected;

    List<QuorateException.Attempt> attempts = List.of();

    /** The node of each attempt, except that at {@link #node}. */
    private List<Node> tried = List.of();

    /** The nodes that the call does not use for now, because they could not be reached or lost its attempt. */
    List<Node> unreached = List.of();

    /** Negative until it is needed. */
    private int draw = -1;

    /** How often the call has connected to a gateway again. */
    int gatewayReconnects;

    /** The failure to report when the call ends in failure with nothing possibly applied. */
    @Nullable
    Failure mostTelling;

    /** The first failure after which a write may have been applied. */
    @Nullable
    Failure uncertain;

    @Nullable
    Node pinnedNode;

    long pinnedBoot;

    Call(Engine engine, String bucket, byte[] keyBytes, boolean usesLane, long startNanos, long deadlineNanos) {
        this.engine = engine;
        this.result = new CallFuture<>(engine);
        this.bucket = bucket;
        this.keyBytes = keyBytes;
        this.key = com.google.protobuf.UnsafeByteOperations.unsafeWrap(keyBytes);
        this.startNanos = startNanos;
        this.deadlineNanos = deadlineNanos;
        if (usesLane) {
            laneKey = new LaneKey(bucket, keyBytes);
            leavesLane = true;
        } else {
            laneKey = null;
        }
        locate(engine.ring());
    }

    @Override
    protected abstract MessageLite request();

    abstract boolean isWrite();

    abstract boolean allowsDuplicates();

    /** Whether a second attempt can do no harm while the first is still open, whichever is applied first. */
    boolean mayBeHedged() {
        return !isWrite();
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

    /** The option or method of this call that needs {@link #featureLevel}; null if there is none. */
    @Nullable
    String feature() {
        return null;
    }

    int featureLevel() {
        return TopologyCheck.LIFECYCLE_LEVEL;
    }

    /** Ends a call that needs nothing but this ring, and returns whether it has. */
    boolean endsWith(Ring ring) {
        return false;
    }

    /** Whether a topology that is out of date would cost more than a hop. */
    boolean needsPresentTopology() {
        return placement == null ? isWrite() || demand != null : unmetDemand() != null;
    }

    /** As of the last {@link #locate}. A bucket that the ring lacks gets the rules of siblings, which are the most careful ones. */
    final BucketType type() {
        return placement == null ? BucketType.SIBLINGS : placement.type();
    }

    /** For a write that is about to leave. A bucket that the ring lacks may take windows, and nodes ignore them in one of another type. */
    final void setWindow(dev.quorate.proto.kv.v1.WriteOptions.Builder options) {
        boolean takesWindows = placement == null || type() == BucketType.LATEST || type() == BucketType.SET;
        long nodeMillis = node != null && takesWindows ? node.connection.nodeMillis(this) : 0;
        if (node == null || nodeMillis == 0) {
            options.clearWindow();
            return;
        }
        windows = windows == null ? new AttemptWindows() : windows;
        AttemptWindows.Window window = windows.next(nodeMillis, node.connection.backlogMillis());
        options.getWindowBuilder().setAfterMillis(window.afterMillis()).setUntilMillis(window.untilMillis());
    }

    /** As of the last {@link #locate}. */
    final boolean hasSeparator() {
        return placement != null && placement.hasSeparator();
    }

    /** Null also for a bucket that the ring lacks: a node will say so. */
    final @Nullable TypeDemand unmetDemand() {
        return demand == null || placement == null || demand.isMetBy(placement.type()) ? null : demand;
    }

    final void doublePatience() {
        rounds = Math.min(MAX_ROUNDS, rounds + 1);
    }

    /** As patient with nodes as an earlier call for the same purpose had become. */
    final void goOnAfter(Call<?> earlier) {
        rounds = earlier.rounds;
        answeredAttempts = earlier.answeredAttempts;
    }

    /** What the call does once it is its turn. */
    void proceed() {
        if (pauseNanos > 0) {
            stage = Stage.DELAY;
            resumeAtNanos = startNanos + pauseNanos;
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

    @Override
    protected final long position() {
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

    @Override
    protected final long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    protected final void failed(NodeConnection from, Failure failure) {
        engine.attemptFailed(this, failure);
    }

    @Override
    protected void got(NodeConnection from, GetResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a get");
    }

    @Override
    protected void put(NodeConnection from, PutResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a put");
    }

    @Override
    protected void deleted(NodeConnection from, DeleteResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a delete");
    }

    @Override
    protected void scanned(NodeConnection from, ScanResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a scan");
    }

    @Override
    protected void changed(NodeConnection from, ChangesResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a page of changes");
    }

    @Override
    protected void queried(NodeConnection from, QueryResponse response) {
        throw new IllegalStateException("a " + kind() + " was answered as a query");
    }

    final void addAttempt(QuorateException.Attempt attempt) {
        if (attempts.isEmpty()) {
            attempts = new ArrayList<>(2);
        }
        attempts.add(attempt);
    }

    final int possiblyAppliedAttempts() {
        int count = 0;
        for (QuorateException.Attempt attempt : attempts) {
            if (attempt.possiblyApplied()) {
                count++;
            }
        }
        return count;
    }

    /** For a request that is about to leave: how many other attempts may have been applied, or still may be. */
    final int attemptsInDoubt() {
        boolean twoOpen = hedge != null && hedge.wasSent() && wasSent();
        return possiblyAppliedAttempts() + (twoOpen ? 1 : 0);
    }

    /** Whether a node has an attempt that it has not answered. */
    final boolean isUnanswered() {
        return wasSent() || (hedge != null && hedge.wasSent());
    }

    /** Whether the outcome would be unknown if the call ended now. */
    final boolean mayHaveBeenApplied() {
        return isWrite() && (uncertain != null || isUnanswered() || (group != null && group.mayHaveBeenApplied()));
    }

    /** What a node said matters more than that another could not be reached. */
    final void remember(Failure failure) {
        if (mostTelling == null || weight(failure) >= weight(mostTelling)) {
            mostTelling = failure;
        }
    }

    private static int weight(Failure failure) {
        return switch (failure.kind()) {
            case NOT_CONNECTED -> RetryPolicy.isDenial(failure) ? 2 : 0;
            case WRONG_CLUSTER -> 1;
            case LOST, SILENT, ANSWERED -> 2;
        };
    }

    /** A failure that did not come to this call alone. */
    final void addFailure(Failure failure) {
        remember(failure);
        addAttempt(new QuorateException.Attempt(failure.node(), failure.address(), failure.text(), false));
    }

    /** What decides the reason of the call's failure: that a write may have been applied, or else what tells most. */
    final @Nullable Failure decisiveFailure() {
        return uncertain != null ? uncertain : mostTelling;
    }

    /** The failure of a call for which nothing is left to try. */
    final QuorateException failure() {
        Failure decisive = decisiveFailure();
        QuorateException.Reason reason =
                decisive == null ? QuorateException.Reason.CONNECT_FAILED : RetryPolicy.reason(decisive);
        return new QuorateException(
                reason,
                decisive == null || reason == QuorateException.Reason.CONNECT_FAILED
                        ? "no node could be reached"
                        : decisive.text(),
                RetryPolicy.mayPass(reason),
                uncertain != null,
                attempts,
                decisive == null ? Map.of() : decisive.details(),
                decisive == null ? null : decisive.cause());
    }

    /** The failure of a call that the client itself does not send, or not again. */
    final QuorateException refusal(QuorateException.Reason reason, String text) {
        return new QuorateException(reason, text, false, uncertain != null, attempts, Map.of(), null);
    }

    final void addTried(Node at) {
        if (tried.isEmpty()) {
            tried = new ArrayList<>(3);
        }
        tried.add(at);
    }

    /** The attempts that the call has made there, open ones included. */
    final int triesAt(Node at) {
        int count = at == node ? 1 : 0;
        for (int i = 0; i < tried.size(); i++) {
            count += tried.get(i) == at ? 1 : 0;
        }
        return count;
    }

    final void addUnreached(Node failed) {
        if (unreached.isEmpty()) {
            unreached = new ArrayList<>(3);
        }
        unreached.add(failed);
    }

    RequestListener.Operation operation() {
        return switch (kind()) {
            case GET, QUERY -> RequestListener.Operation.GET;
            case PUT, INCREMENT, UPDATE_SET -> RequestListener.Operation.PUT;
            case DELETE -> RequestListener.Operation.DELETE;
            // A new constant would break the exhaustive switches in existing listeners.
            case SCAN, CHANGES ->
                throw new IllegalStateException("a page of a scan or a watch is not reported to the listener");
        };
    }
}
