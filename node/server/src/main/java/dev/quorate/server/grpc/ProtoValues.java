package dev.quorate.server.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnsafeByteOperations;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Between core's plain values and protobuf's. Bytes need no copy on the way out, one on the way in. */
public final class ProtoValues {
    private ProtoValues() {}

    /** Shares the array: both sides are immutable. */
    public static ByteString wrap(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.backingArray(), bytes.offset(), bytes.length());
    }

    public static Bytes copyOf(ByteString bytes) {
        return Bytes.owning(bytes.toByteArray());
    }

    public static Timestamp timestamp(long epochMillis) {
        return Timestamp.newBuilder()
                .setSeconds(Math.floorDiv(epochMillis, 1000L))
                .setNanos((int) Math.floorMod(epochMillis, 1000L) * 1_000_000)
                .build();
    }

    public static Duration duration(long nanos) {
        return Duration.newBuilder()
                .setSeconds(nanos / 1_000_000_000)
                .setNanos((int) (nanos % 1_000_000_000))
                .build();
    }

    /** Null if it is absent. One that exceeds the range of the type stays far beyond every limit. */
    public static java.time.@Nullable Duration duration(boolean present, Duration message) {
        long seconds = Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, message.getSeconds()));
        return present ? java.time.Duration.ofSeconds(seconds, message.getNanos()) : null;
    }

    public static List<String> names(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::toString).toList();
    }

    public static List<Bytes> copies(List<ByteString> values) {
        return values.stream().map(ProtoValues::copyOf).toList();
    }
}
