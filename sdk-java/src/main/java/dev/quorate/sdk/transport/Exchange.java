package dev.quorate.sdk.transport;

import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.IncrementResponse;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryIndexResponse;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.TransactGetResponse;
import dev.quorate.proto.kv.v1.TransactWriteResponse;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.attempts.SendLimit;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of one operation at one node. Confined to the client's loop. A connection ends it by exactly one of the callbacks, unless
 * {@link NodeConnection#forget} comes first. The connection keeps its own marks in the object, so that it needs no envelope or map.
 */
public abstract class Exchange {
    /** The shape of {@link #request}. */
    public enum RequestKind {
        GET,
        PUT,
        DELETE,
        SCAN,
        INCREMENT,
        UPDATE_SET,
        CHANGES,
        QUERY,
        QUERY_INDEX,
        TRANSACT_WRITE,
        TRANSACT_GET;

        /** Whether its duration counts for the {@link NodeCost}. That of a page or a transaction would make the node look slow to gets and puts. */
        boolean isTimed() {
            return !isPage() && !isTransaction();
        }

        boolean isTransaction() {
            return this == TRANSACT_WRITE || this == TRANSACT_GET;
        }

        boolean isPage() {
            return this == QUERY || this == QUERY_INDEX || this == SCAN || this == CHANGES;
        }
    }

    /** Zero while it has not been sent on a stream. */
    long id;

    /** That it was sent on; null if there is none. */
    @Nullable
    PipelineStream stream;

    /** In the {@link SendLimit} of its stream; 0 if it does not count there. */
    long number;

    /** Of the requests in the message that carries it. */
    int messageBytes;

    long sentAtNanos;
    long sentAtBoot;
    /** Where it waits to be sent; null if it does not. */
    @Nullable
    Line<Exchange> line;

    /** In {@link #line}. */
    long place;

    @Nullable
    Runnable cancel;

    public abstract RequestKind kind();

    /** Called when the connection is about to send it: the request message of its {@link #kind}. */
    protected abstract MessageLite request();

    /** Of its key on the ring; 0 if unknown. */
    protected abstract long position();

    /** About that of its request. */
    protected abstract int size();

    /** Its weight in the {@link SendLimit}. Only a transaction has more than one. */
    protected int keys() {
        return 1;
    }

    /** Whether it is a page of a query that a stream may carry. */
    protected boolean isShortQuery() {
        return false;
    }

    /** Whether it must not wait for other calls, as those of a lease. */
    protected abstract boolean isUrgent();

    /** A page may wait at its node for long, so it does not count either. */
    final boolean bypassesLimit() {
        return isUrgent() || kind().isPage();
    }

    /** Of the whole operation, on the loop's clock. */
    protected abstract long startNanos();

    /** Of the whole operation too. */
    protected abstract long deadlineNanos();

    protected abstract void got(NodeConnection from, GetResponse response);

    protected abstract void put(NodeConnection from, PutResponse response);

    protected abstract void deleted(NodeConnection from, DeleteResponse response);

    protected abstract void scanned(NodeConnection from, ScanResponse response);

    protected abstract void changed(NodeConnection from, ChangesResponse response);

    protected abstract void queried(NodeConnection from, QueryResponse response);

    /** The pages of an index are read like those of any query, with the token as the place to resume after. */
    final void queried(NodeConnection from, QueryIndexResponse response) {
        queried(
                from,
                QueryResponse.newBuilder()
                        .addAllEntries(response.getEntriesList())
                        .setResumeAfter(response.getNextPageToken())
                        .setCount(response.getCount())
                        .build());
    }

    protected abstract void committed(NodeConnection from, TransactWriteResponse response);

    protected abstract void gotAtomically(NodeConnection from, TransactGetResponse response);

    protected abstract void incremented(NodeConnection from, IncrementResponse response);

    protected abstract void setUpdated(NodeConnection from, UpdateSetResponse response);

    /** It is leaving, and its {@link #request} is asked for next. */
    protected abstract void sent(long nowNanos);

    /** It is {@link NodeConnection#hold held}, and a pong has come or the connection has changed. */
    protected abstract void heard(long nowNanos);

    protected abstract void failed(NodeConnection from, Failure failure);

    /** Whether the request has left; only meaningful between {@code send} and its end. */
    public final boolean wasSent() {
        return sentAtNanos != 0;
    }

    /** Known when its {@link #request} is asked for. */
    public final int messageBytes() {
        return messageBytes;
    }

    final void markSent(long nowNanos, long boot) {
        line = null;
        sentAtNanos = nowNanos;
        sentAtBoot = boot;
        sent(nowNanos);
    }

    final void clearMarks() {
        id = 0;
        number = 0;
        stream = null;
        sentAtNanos = 0;
        sentAtBoot = 0;
        line = null;
        cancel = null;
    }
}
