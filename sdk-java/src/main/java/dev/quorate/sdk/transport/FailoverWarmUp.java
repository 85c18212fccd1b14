package dev.quorate.sdk.transport;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import dev.quorate.sdk.attempts.AttemptHistory;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads the code that a lost connection and a refusal need. Otherwise the client's loop would load dozens of classes at the first one, while the calls to all
 * other nodes wait for it. It opens no connection, and may run on any thread.
 */
public final class FailoverWarmUp {
    private static final String NETTY = "io.grpc.netty.shaded.io.netty.";

    /** Most are internal to gRPC, so other versions may lack them. To renew the list, kill a node under a client that runs with -Xlog:class+load. */
    static final List<String> CLASSES = List.of(
            AttemptHistory.class.getName(),
            "io.grpc.SynchronizationContext",
            "io.grpc.internal.DelayedStream",
            "io.grpc.internal.ExponentialBackoffPolicy",
            "io.grpc.internal.FailingClientStream",
            "io.grpc.internal.FailingClientTransport",
            "io.grpc.internal.InternalSubchannel",
            "io.grpc.internal.ManagedChannelImpl$LbHelperImpl$1LoadBalancerRefreshNameResolution",
            "io.grpc.internal.SimpleDisconnectError",
            "io.grpc.netty.shaded.io.grpc.netty.NettyClientHandler",
            NETTY + "channel.AbstractChannel",
            NETTY + "channel.socket.ChannelInputShutdownReadComplete",
            NETTY + "handler.codec.http2.DefaultHttp2Connection",
            NETTY + "handler.codec.http2.Http2ConnectionHandler",
            NETTY + "util.collection.IntObjectHashMap");

    private FailoverWarmUp() {}

    public static void run() {
        Failures.ofStream(Status.UNAVAILABLE.withCause(new IOException()), new Metadata(), "", "", 0);
        Failures.answered(refusal(), "", "", 0);
        CLASSES.forEach(FailoverWarmUp::loadWithNested);
    }

    /** Its details need protobuf's descriptors, which take far longer to build than all the rest. */
    private static com.google.rpc.Status refusal() {
        return com.google.rpc.Status.newBuilder()
                .addDetails(
                        Any.pack(ErrorInfo.newBuilder().putMetadata("node", "").build()))
                .addDetails(Any.pack(RetryInfo.getDefaultInstance()))
                .build();
    }

    /** Returns whether the class exists. */
    static boolean loadWithNested(String name) {
        Class<?>[] members = loadMembersOf(name);
        if (members == null) {
            return false;
        }
        for (Class<?> member : members) {
            loadWithNested(member.getName());
        }
        // Reflection does not list anonymous classes, but the compiler numbers them.
        int anonymous = 1;
        while (loadWithNested(name + "$" + anonymous)) {
            anonymous++;
        }
        return true;
    }

    private static Class<?> @Nullable [] loadMembersOf(String name) {
        try {
            // Without initialising it, which could deadlock with the loop's doing so.
            return Class.forName(name, false, FailoverWarmUp.class.getClassLoader())
                    .getDeclaredClasses();
        } catch (ClassNotFoundException | LinkageError absent) {
            return null;
        }
    }
}
