package dev.quorate.benchmarks.faults;

import dev.quorate.benchmarks.load.ClientAccess;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.proto.kv.v1.GetRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Clients that ask for {@link BigAnswers} and never read one. They retry refused requests, and connect again when a node disconnects them. */
final class IdleReaders implements AutoCloseable {
    /** gRPC's default window grows to 8 MiB, so this process would buffer answers that the readers do not read. */
    private static final int WINDOW_BYTES = 64 << 10;

    private static final long PAUSE_MILLIS = 1000;

    private final List<Reader> readers = new ArrayList<>();
    private final ScheduledExecutorService timer = Loads.timer("bench-idle-readers");

    /** @param connections to each node */
    IdleReaders(ClientAccess nodes, int connections, int getsOfEach) {
        for (String node : nodes.addresses()) {
            for (int i = 0; i < connections; i++) {
                readers.add(new Reader(nodes.channel(node), getsOfEach));
            }
        }
        readers.forEach(reader -> timer.execute(reader::connect));
    }

    @Override
    public void close() {
        timer.shutdownNow();
        readers.forEach(reader -> reader.channel.shutdownNow());
    }

    private final class Reader {
        private final int gets;
        private final ManagedChannel channel;
        private volatile boolean wasConnected;

        Reader(NettyChannelBuilder node, int gets) {
            this.gets = gets;
            this.channel = node.flowControlWindow(WINDOW_BYTES).directExecutor().build();
        }

        private void connect() {
            for (int i = 0; i < gets; i++) {
                ask();
            }
            wasConnected = false;
            watch();
        }

        /** A call that reads nothing gets no signal when its connection breaks; the channel does. */
        private void watch() {
            ConnectivityState state = channel.getState(true);
            if (state != ConnectivityState.READY && wasConnected) {
                later(this::connect);
                return;
            }
            wasConnected = state == ConnectivityState.READY;
            channel.notifyWhenStateChanged(state, this::watch);
        }

        private void ask() {
            ClientCall<GetRequest, Integer> call = channel.newCall(BigAnswers.UNREAD, CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            later(Reader.this::ask);
                        }
                    },
                    new Metadata());
            call.sendMessage(BigAnswers.GET);
            call.halfClose();
        }

        private void later(Runnable task) {
            if (!timer.isShutdown()) {
                var unused = timer.schedule(task, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }
}
