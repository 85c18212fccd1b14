package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.sdk.transport.Exchange.RequestKind;
import dev.quorate.sdk.transport.NodeConnection;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change of a set. It waits in the key's lane, so that a removal does not overtake the add before it. */
final class SetCall<T> extends MutationCall<Report> {
    private final UpdateSetRequest items;

    SetCall(
            Engine engine,
            ValueShape<T> shape,
            byte[] key,
            Collection<T> add,
            Collection<T> remove,
            WriteOptions options,
            long startNanos) {
        super(engine, shape.bucket(), key, options, options.carryContext(), startNanos);
        items = UpdateSetRequest.newBuilder()
                .addAllAdd(encoded(shape, add))
                .addAllRemove(encoded(shape, remove))
                .build();
        Sizes.checkWrite(key, itemBytes(), null);
    }

    private SetCall(SetCall<?> like, UpdateSetRequest items, long deadlineNanos) {
        super(like.engine, like.bucket, like.keyBytes, like.options, false, like.startNanos, deadlineNanos);
        this.items = items;
    }

    /** A new call that does the same with these items, for a caller that holds the key's lane. */
    SetCall<T> withItems(Collection<ByteString> others, long deadlineNanos) {
        UpdateSetRequest.Builder change = UpdateSetRequest.newBuilder();
        return new SetCall<>(
                this, (onlyAdds() ? change.addAllAdd(others) : change.addAllRemove(others)).build(), deadlineNanos);
    }

    /** Of a call that only adds or only removes. */
    List<ByteString> items() {
        return onlyAdds() ? items.getAddList() : items.getRemoveList();
    }

    boolean combinesWith(SetCall<?> next) {
        return (onlyAdds() ? next.onlyAdds() : onlyRemoves() && next.onlyRemoves()) && options.equals(next.options);
    }

    private boolean onlyAdds() {
        return items.getRemoveCount() == 0;
    }

    private boolean onlyRemoves() {
        return items.getAddCount() == 0 && !onlyAdds();
    }

    @Override
    @Nullable
    WriteGroup<?> gather(WriteLanes.Lane waitingIn) {
        return SetGroup.gather(this, waitingIn);
    }

    private static <T> List<ByteString> encoded(ValueShape<T> shape, Collection<T> items) {
        return items.stream()
                .map(item -> ByteString.copyFrom(shape.encode(requireNonNull(item, "an item"))))
                .toList();
    }

    int itemBytes() {
        return items.getSerializedSize();
    }

    @Override
    int requestBytes() {
        return keyBytes.length + itemBytes();
    }

    @Override
    public RequestKind kind() {
        return RequestKind.UPDATE_SET;
    }

    @Override
    MessageLite request(AttemptExchange leaving) {
        var attempt = optionsOfAttempt();
        setWindow(attempt, leaving);
        return items.toBuilder()
                .setBucket(bucket)
                .setKey(key)
                .setOptions(attempt)
                .build();
    }

    @Override
    protected void setUpdated(NodeConnection from, UpdateSetResponse response) {
        engine.succeed(this, Versioned.reportOf(response.getReport()));
    }
}
