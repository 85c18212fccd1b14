package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A call on several keys. Any node coordinates it, and an owner of its first key saves some messages. */
abstract class TransactionCall<A> extends Call<A> {
    private final List<? extends MessageLite> parts;
    private int bytes;

    /** @param parts the actions or items */
    TransactionCall(
            Engine engine,
            String firstBucket,
            ByteString firstKey,
            List<? extends MessageLite> parts,
            @Nullable Duration timeout,
            long startNanos) {
        super(
                engine,
                firstBucket,
                firstKey.toByteArray(),
                false,
                startNanos,
                engine.deadlineNanos(startNanos, timeout));
        this.parts = parts;
    }

    /** A call that cannot be sent gives a failed future. */
    final CompletableFuture<A> submit(boolean wait) {
        try {
            for (int index = 0; index < parts.size(); index++) {
                long upToHere = (long) bytes + CodedOutputStream.computeMessageSize(1, parts.get(index));
                Sizes.checkTransaction(index, upToHere);
                bytes = (int) upToHere;
            }
        } catch (QuorateException tooLarge) {
            return CompletableFuture.failedFuture(tooLarge);
        }
        engine.submit(this, bytes, wait);
        return result;
    }

    @Override
    final int requestBytes() {
        return bytes;
    }

    @Override
    final int keyCount() {
        return parts.size();
    }
}
