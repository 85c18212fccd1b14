package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.sdk.QuorateException.Reason;
import dev.quorate.sdk.routing.Ring;
import dev.quorate.sdk.transport.Exchange.RequestKind;
import java.util.List;
import java.util.Map;

/** Waits for a topology that has the separator of a bucket. It is never sent, since the first topology or the present one settles it. */
final class SeparatorCall extends Call<Byte> {
    SeparatorCall(Engine engine, String bucket, long startNanos, long deadlineNanos) {
        super(engine, bucket, new byte[0], false, startNanos, deadlineNanos);
    }

    @Override
    boolean endsWith(Ring ring) {
        Ring.BucketPlacement known = ring.bucket(bucket);
        if (known != null && known.hasSeparator()) {
            engine.succeed(this, (byte) known.separator());
            return true;
        }
        if (topologyRefreshed) {
            engine.fail(
                    this,
                    known == null
                            ? refused(Reason.BUCKET_NOT_FOUND, "does not exist, or this user has no right in it")
                            : refused(Reason.WRONG_BUCKET_TYPE, "has no separator, so it has no partition keys"));
        }
        return topologyRefreshed;
    }

    private QuorateException refused(Reason reason, String problem) {
        String text = "bucket " + bucket + " " + problem
                + "; nothing was sent; create a bucket with 'kvctl bucket create NAME --separator /'";
        return new QuorateException(reason, text, false, false, List.of(), Map.of("bucket", bucket), null);
    }

    /** The bucket was probably created since. */
    @Override
    boolean needsPresentTopology() {
        return true;
    }

    @Override
    public RequestKind kind() {
        return RequestKind.QUERY;
    }

    @Override
    boolean isObserved() {
        return false;
    }

    @Override
    MessageLite request(AttemptExchange leaving) {
        throw new IllegalStateException("the search for a separator has no request");
    }
}
